// Finds the rooms that new entries affect, so that integrations can update just those rooms.

import type { FeatureContext } from "#feature/feature";
import type { Entry } from "#mesh/protocol/replica/entry";
import { actuatorTable } from "../devices/actuators/tables.ts";
import { officeDevices } from "../devices/devices.ts";
import { roomOfReading } from "../devices/sample-index.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import { readingsIn } from "../devices/stored-readings.ts";
import { nodeRoom } from "../nodes/node-views.ts";

/**
 * Returns the keys of the rooms with an urgent change, such as motion or a switched lamp. Slowly
 * changing values are ignored. Returns "unknown" if an urgent entry is neither a reading nor the
 * state of an actuator, because any room may then have changed.
 */
export function urgentlyChangedRooms(
  context: FeatureContext,
  entries: readonly Entry[],
): ReadonlySet<string> | "unknown" {
  const rooms = new Set<string>();
  for (const entry of entries) {
    // `lists` names the dashboard's live lists that the entry affects. A "routine" change can wait.
    const { lists, urgency } = context.mesh.tables.changeOf([entry]);
    if (lists.size === 0 || urgency === "routine") continue;

    const changed = roomsOfEntry(entry, context);
    if (changed.length === 0) return "unknown";
    for (const room of changed) rooms.add(room);
  }
  return rooms;
}

/** Returns the rooms of an entry's readings or actuator. Any other entry has none. */
export function roomsOfEntry(entry: Entry, { replica }: FeatureContext): readonly string[] {
  const devices = officeDevices(replica);
  const actuator = devices.get(actuatorTable.keyOf(entry.key) ?? "");
  if (actuator?.role === "actuator") {
    // `for_rooms` lists the rooms that share a boiler or a pump.
    return [actuator.room ?? nodeRoom(replica, actuator.pi), ...(actuator.config.for_rooms ?? [])];
  }

  return readingsIn(entry).map((reading) =>
    roomOfReading(reading, devices.get(deviceOfSensor(reading.sensor))),
  );
}
