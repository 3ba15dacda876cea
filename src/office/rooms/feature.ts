// The `rooms` feature. Every Pi computes the values of each room from the readings of all Pis.
//
// Administrators add, name and delete rooms, and set up the floor plans. Targets can also be set
// with API tokens, and by visitors within limits. Each Pi publishes the rooms in its configuration
// file, and the totals of its door counters.
//
// When a Pi goes offline, the readings of its sensors become stale, and the room's other sensors
// take over. Everything that people have set through that Pi is kept.

import type { Feature } from "#feature/feature";
import { roomChange } from "./changes.ts";
import { confirmationChanges } from "./identity/room-details.ts";
import { resolveWaitingRules, withRoomKeys } from "./identity/stored-names.ts";
import { Rooms } from "./office-rooms.ts";
import { checkRoomChanges, roomOperations } from "./operations.ts";
import { roomPermissions } from "./permissions.ts";
import { findRooms } from "./place-of-request.ts";
import { planOperations } from "./plan/operations.ts";
import { leftRoomChanges } from "./room-lifecycle.ts";
import * as schemas from "./schemas.ts";
import { ROOM_TABLES, roomTable } from "./tables.ts";
import { thermostatTable } from "./targets/tables.ts";
import { endAtMidnight } from "./targets/until-midnight.ts";
import { unusedModeChanges } from "./targets/unused-modes.ts";

export const roomsFeature: Feature<Rooms> = {
  tag: "Rooms and readings",
  tables: [...ROOM_TABLES, thermostatTable],
  schemas,
  operations: [...roomOperations, ...planOperations],
  permissions: roomPermissions,
  findRooms,
  checkChanges: checkRoomChanges,
  // Replaces room names with keys before changes are stored, including those in rules that were
  // written before their room existed. A visitor's targets only last until midnight.
  resolveChanges(changes, rooms, { kind }) {
    const resolved = withRoomKeys([...changes, ...resolveWaitingRules(changes, rooms)], rooms);
    return kind === "visitor" ? endAtMidnight(resolved, rooms.context.replica) : resolved;
  },
  impliedChanges: (changes, { context }) => [
    // A room continues to exist when its last device leaves it.
    ...leftRoomChanges(changes, context.replica),
    // A thermostat's mode is deleted when no device is left for it.
    ...unusedModeChanges(changes, context.replica),
    // A Pi stays in a renamed room, although its configuration file has the old name.
    ...confirmationChanges(changes, context),
  ],
  // A room can exist without a stored row, for example because a Pi's configuration names it. Its
  // current settings then serve as the base, so that first edits on two Pis can be merged.
  defaultsOf(entryKey, rooms) {
    const key = roomTable.keyOf(entryKey);
    const known = key && rooms.known().find(({ room }) => room === key);
    return known ? roomChange(known, {}).value : undefined;
  },
  create: (context) => context.run(new Rooms(context)),
};
