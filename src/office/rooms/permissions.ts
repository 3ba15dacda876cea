// The permissions of visitors and API tokens for changes in a room.

import type { Rights } from "#feature/caller";
import { permission, type Requester } from "#feature/permission";
import type { Replica } from "#mesh/protocol/replica/replica";
import { reachesPlace } from "../settings/shared/token-place.ts";
import { isVisitorTarget } from "../settings/shared/visitor-targets.ts";
import { configuredRoomsTable, roomTable, targetTable } from "./tables.ts";
import { thermostatTable } from "./targets/tables.ts";

/** Whether a caller has the role "use", and is not limited to another room or floor. */
export function mayUseRoom(requester: Requester, room: string, replica: Replica): boolean {
  return requester.role === "use" && reachesRoom(requester, room, replica);
}

/** Whether the caller's rights cover a room, either directly or through its floor or building. */
export function reachesRoom(rights: Rights, room: string, replica: Replica): boolean {
  if (reachesPlace(rights, { room })) return true;
  return placesOf(replica, room).some((place) => reachesPlace(rights, { ...place, room }));
}

/**
 * Each callback returns whether a requester may make a change to its table. An undefined `value`
 * would delete the row, which neither visitors nor these tokens may do.
 */
export const roomPermissions = [
  // A token can set any target. A visitor is limited to certain kinds and ranges
  // (`isVisitorTarget`).
  permission(targetTable, ({ key, value }, requester, replica) => {
    if (value === undefined || !mayUseRoom(requester, key.room, replica)) return false;
    return requester.kind === "token" || isVisitorTarget(key.kind, value.value);
  }),

  // Visitors can't change a thermostat's settings, because those are permanent, and a visitor's
  // change must end at midnight. A token can change all of them except `hours` and
  // `standby_offset`.
  permission(thermostatTable, ({ key, value }, requester, replica) => {
    if (value === undefined || key.field === "hours" || key.field === "standby_offset")
      return false;
    return requester.kind === "token" && mayUseRoom(requester, key.room, replica);
  }),
];

/**
 * Returns the floor and building that an administrator gave a room. Otherwise, it returns those
 * from each Pi's configuration file that mentions the room.
 */
function placesOf(replica: Replica, room: string) {
  const stored = roomTable.get(replica, room);
  if (stored !== undefined) return [stored];

  const configured = configuredRoomsTable.rows(replica).flatMap(({ value }) => value.rooms);
  return configured.filter((details) => details.room === room);
}
