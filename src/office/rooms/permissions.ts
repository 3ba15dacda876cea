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

export const roomPermissions = [
  permission(targetTable, ({ key, value }, requester, replica) => {
    if (value === undefined || !mayUseRoom(requester, key.room, replica)) return false;
    return requester.kind === "token" || isVisitorTarget(key.kind, value.value);
  }),

  // These settings are permanent, whereas a visitor's change to a thermostat must end at midnight.
  permission(thermostatTable, ({ key, value }, requester, replica) => {
    if (value === undefined || key.field === "hours" || key.field === "standby_offset")
      return false;
    return requester.kind === "token" && mayUseRoom(requester, key.room, replica);
  }),
];

/** Returns the place that an administrator gave a room, or else the places in the Pis' files. */
function placesOf(replica: Replica, room: string) {
  const stored = roomTable.get(replica, room);
  if (stored !== undefined) return [stored];

  const configured = configuredRoomsTable.rows(replica).flatMap(({ value }) => value.rooms);
  return configured.filter((details) => details.room === room);
}
