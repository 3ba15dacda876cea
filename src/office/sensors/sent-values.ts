// Looks up what a script or a board has sent before. Its rhythm, which is how often it usually
// sends, can thereby survive a restart, and follow it from one Pi to another.
//
// A channel is one kind of reading from one sensor. A reading is `restored` if its Pi loaded it
// from disk after a restart, in which case its age is unknown.

import type { Reading } from "#base/readings/reading";
import type { Previous } from "#base/readings/validity";
import type { SensorDeps } from "#firmware-bridge/sensors/sensor";
import type { NodeContext } from "#mesh/node-context";
import { officeDevices, pushedPis } from "../devices/devices.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import { readingsIn } from "../devices/stored-readings.ts";
import { sampleTable } from "../devices/tables.ts";

/**
 * Returns the latest value of a channel on any Pi, or undefined if no Pi has one. In the result,
 * `pauseMs` is the time since that value arrived.
 */
export function lastSent(
  { replica, clock, self }: NodeContext,
  { sensor, kind }: Pick<Reading, "sensor" | "kind">,
): Previous | undefined {
  const id = deviceOfSensor(sensor);
  // Look on the device's own Pi, and on every other Pi to which the script has sent readings.
  const pis = [officeDevices(replica).get(id)?.pi ?? self, ...(pushedPis(replica).get(id) ?? [])];

  const candidates = pis.flatMap((pi): Previous[] => {
    const row = sampleTable.row(replica, pi, sensor);
    const reading = row && readingsIn(row.entry).find((stored) => stored.kind === kind);
    if (row === undefined || reading?.sending === undefined) return [];

    // `sending` consists of the rhythm and `overdueMs`, which isn't needed here.
    const { overdueMs: _, ...rhythm } = reading.sending;
    // The value already had an age when its row was written, and the row arrived here at `heardMs`.
    const ageMs = clock.monotonicMs() - row.heardMs + reading.ageMs;
    return [{ value: reading.value, rhythm, pauseMs: reading.restored === 1 ? undefined : ageMs }];
  });

  // A value of unknown age sorts last.
  const ageOf = ({ pauseMs = Number.MAX_VALUE }: Previous) => pauseMs;
  return candidates.sort((left, right) => ageOf(left) - ageOf(right))[0];
}

/**
 * Returns the channels of a device on which this Pi expected regular values before it restarted.
 * `overdueMs` is how long a channel may be silent before that is a problem.
 */
export function awaitedValues(
  { replica, self }: NodeContext,
  id: string,
): NonNullable<SensorDeps["awaited"]> {
  const rows = sampleTable.entriesIn(replica.state(self));
  const deviceRows = rows.filter(
    ({ entry }) => deviceOfSensor(sampleTable.keyOf(entry.key) ?? "") === id,
  );

  return deviceRows
    .flatMap(({ entry }) => readingsIn(entry))
    .flatMap(({ sensor, kind, sending, restored }) => {
      const overdueMs = restored === 1 ? sending?.overdueMs : undefined;
      return overdueMs === undefined ? [] : { sensor, kind, overdueMs };
    });
}
