// A thermostat's mode is deleted together with the last device that it controls. Otherwise, the
// mode would remain where no one can see it, and would start a heater that is added months later.
//
// Calling `thermostatTable.change(key)` without a value builds a change that deletes the mode.

import type { Change } from "#base/change";
import type { Replica } from "#mesh/protocol/replica/replica";
import { predictDevices } from "../../devices/changes.ts";
import { deviceTable } from "../../devices/tables.ts";
import { piTable } from "../../nodes/tables.ts";
import { type Equipment, equipmentByRoom, groupEquipment, resolveMode } from "./equipment.ts";
import { thermostatTable } from "./tables.ts";

/**
 * Returns the deletions of the modes that these changes leave without a device. The device may have
 * been deleted, moved or given another use. A mode that the same request sets is stored instead.
 *
 * A mode can still be left behind, for example if two Pis each delete one of a room's two heaters.
 * Such a mode is deleted when its room gets a device that it would start.
 */
export function changesToDeleteUnusedModes(changes: readonly Change[], replica: Replica): Change[] {
  const predicted = predictEquipment(changes, replica);
  const present = equipmentByRoom(replica);
  // It is the very same map if the changes affect no device and no Pi.
  if (predicted === present) return [];

  return [...new Set([...present.keys(), ...predicted.keys()])].flatMap((room) => {
    const key = { room, field: "mode" } as const;
    const before = present.get(room);
    const after = predicted.get(room);
    // The room loses its last device. Write a deletion even if we know of no mode, because another
    // Pi may be setting one right now.
    if (after === undefined) return thermostatTable.change(key);

    // Delete the mode if the change of devices alone would turn the thermostat on or off. For
    // example, a stored "heat" counts as "off" in a room that only has a cooler, but would start a
    // new heater.
    const mode = thermostatTable.get(replica, key);
    const wasOff = before === undefined || resolveMode(mode, before) === "off";
    const isOff = resolveMode(mode, after) === "off";
    return wasOff === isOff ? [] : thermostatTable.change(key);
  });
}

/** Returns the heaters and coolers that each room will have once these changes are stored. */
export function predictEquipment(
  changes: readonly Change[],
  replica: Replica,
): ReadonlyMap<string, Equipment> {
  const written = deviceTable.writtenBy(changes);
  const piRooms = new Map(piTable.writtenBy(changes).map(({ key, value }) => [key, value?.room]));
  if (written.length === 0 && piRooms.size === 0) return equipmentByRoom(replica);

  // A device that has no room of its own moves with its Pi.
  const placed = [...predictDevices(changes, replica).values()].map((device) => {
    const room = device.room ?? piRooms.get(device.pi);
    return room === undefined ? device : { ...device, room };
  });
  return groupEquipment(replica, placed);
}
