// Repeats a sensor's latest reading when it begins to count for a room, because the sensor was moved
// there or is no longer ruled out. The room shows that reading at once, but the history only records
// new readings, and a script may not send the next one for hours.

import type { NodeContext } from "#mesh/node-context";
import { failureRow, isWirelessSensor, officeDevices } from "../devices/devices.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import { readingsIn, type StoredReading, storedReading } from "../devices/stored-readings.ts";
import { sampleTable } from "../devices/tables.ts";

/**
 * Returns a repeat that keeps the reading's age, and becomes stale at the same moment. Returns
 * undefined if the reading mustn't be repeated.
 */
export function repeatReading(
  context: NodeContext,
  reading: StoredReading,
): StoredReading | undefined {
  const { ageMs, heldMs = 0, overdueMs, stillMs, changedMs, versions } = reading;
  // A reading stays valid for two of its intervals (see `freshMs`).
  const everyMs = Math.ceil(reading.everyMs - ageMs / 2);
  if (everyMs <= 0 || reading.restored === 1 || !isOnlySource(context, reading)) return undefined;

  const repeat = { ...reading, ageMs: 0, everyMs, simulated: reading.simulated === 1 };
  return {
    ...storedReading(context, repeat, stillMs),
    heldMs: heldMs + ageMs,
    overdueMs: overdueMs && Math.max(0, overdueMs - ageMs),
    changedMs,
    versions,
  };
}

/** Whether a sensor works, and no other Pi has a reading that a repeat could displace. */
function isOnlySource({ replica, self }: NodeContext, { sensor, kind }: StoredReading): boolean {
  const id = deviceOfSensor(sensor);
  const device = officeDevices(replica).get(id);
  // Actuators and wireless sensors are repeated by their own publishers.
  if (device?.role !== "sensor" || isWirelessSensor(device)) return false;
  if (failureRow(replica, self, id) !== undefined) return false;

  return [...replica.origins()].every(({ origin }) => {
    const row = origin === self ? undefined : sampleTable.row(replica, origin, sensor);
    return row === undefined || readingsIn(row.entry).every((other) => other.kind !== kind);
  });
}
