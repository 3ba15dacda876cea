// Looks up what a sensor has sent before, so that its pauses survive a restart, and follow a script
// from one Pi to another.
//
// A channel is one kind of reading from one sensor. A reading is `restored` if its Pi loaded it
// from disk after a restart, in which case its age is unknown.

import { findInterval } from "#base/readings/pauses";
import type { Reading } from "#base/readings/reading";
import type { KnownValue } from "#firmware-bridge/sensors/sensor";
import type { NodeContext } from "#mesh/node-context";
import { officeDevices, pushedPis } from "../devices/devices.ts";
import { matchesSettings } from "../devices/settings-hash.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import { readingsIn } from "../devices/stored-readings.ts";
import { sampleTable } from "../devices/tables.ts";
import { unreachedMs } from "../nodes/contact.ts";

/** Returns the latest value of a channel on any Pi, or undefined if no Pi has one. */
export function lastSent(
  { replica, clock, self }: NodeContext,
  { sensor, kind }: Pick<Reading, "sensor" | "kind">,
): KnownValue | undefined {
  const id = deviceOfSensor(sensor);
  // Look on the device's own Pi, and on every other Pi to which the script has sent readings.
  const pis = [officeDevices(replica).get(id)?.pi ?? self, ...(pushedPis(replica).get(id) ?? [])];

  const candidates = pis.flatMap((pi): KnownValue[] => {
    const row = sampleTable.row(replica, pi, sensor);
    const reading = row && readingsIn(row.entry).find((stored) => stored.kind === kind);
    if (row === undefined || reading === undefined || !matchesSettings(replica, reading)) return [];

    // If that Pi has restarted or failed since, the script isn't to blame for the pause.
    if (reading.restored === 1 || unreachedMs(replica, self, clock.monotonicMs(), pi) > 0)
      return [reading];

    // The value already had an age when its row was written, and the row arrived here at `heardMs`.
    const storedMs = row.heardMs - reading.ageMs;

    // Filters can hold back repeats, so assume that those were on time unless the value is stale.
    const intervalMs = reading.pauses && findInterval(reading.pauses);
    if (intervalMs === undefined || reading.everyMs === 0)
      return [{ ...reading, takenMs: storedMs }];
    return [{ ...reading, takenMs: Math.max(storedMs, clock.monotonicMs() - intervalMs) }];
  });

  // A value of unknown age sorts last.
  const timeOf = ({ takenMs = Number.MIN_SAFE_INTEGER }: KnownValue) => takenMs;
  return candidates.sort((left, right) => timeOf(right) - timeOf(left))[0];
}

/** Returns the values that a device sent to this Pi before its driver was last closed. */
export function findOwnValues({ replica, self }: NodeContext, id: string): readonly KnownValue[] {
  return sampleTable
    .entriesIn(replica.state(self))
    .filter(({ entry }) => deviceOfSensor(sampleTable.keyOf(entry.key) ?? "") === id)
    .flatMap(({ entry }) => readingsIn(entry))
    .filter((reading) => reading.pauses !== undefined && matchesSettings(replica, reading));
}
