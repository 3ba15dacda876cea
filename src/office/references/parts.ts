// Finds the parts that end together with a device or a room.

import type { Change } from "#base/change";
import type { FeatureContext } from "#feature/feature";
import type { Part } from "#feature/reference";
import { endedDevices } from "../devices/changes.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { endedRooms } from "../rooms/room-lifecycle.ts";
import { listParts } from "./declared.ts";

/** Returns the parts of the devices and rooms that these changes remove. */
export function listEndedParts(changes: readonly Change[], context: FeatureContext): Part[] {
  const devices = new Set<unknown>(endedDevices(changes, context.replica));
  const rooms = new Set<unknown>(endedRooms(changes, context.use(roomsFeature)));
  if (devices.size === 0 && rooms.size === 0) return [];

  return listParts(context).filter(({ device, room }) => devices.has(device) || rooms.has(room));
}
