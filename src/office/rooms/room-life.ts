// How rooms come and go. A room is there from its first mention until an administrator deletes it.
// A Pi or a device in a room counts more than that deletion. So if one half of a partitioned office
// deletes a room while the other adds a device to it, the room stays, and no device is hidden.

import type { Change } from "#base/change";
import { nameOfRoomKey, roomKey } from "#base/text/room-name";
import { Refused } from "#feature/operation";
import type { NodeContext } from "#mesh/node-context";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import { type Device, officeDevices } from "../devices/devices.ts";
import { deviceTable } from "../devices/tables.ts";
import { unreachedNodes } from "../nodes/contact.ts";
import { nodeName, roomOfNode } from "../nodes/nodes.ts";
import { piTable } from "../nodes/tables.ts";
import { settingRemoval } from "../settings/changes.ts";
import { settingsTable } from "../settings/tables.ts";
import { roomChange } from "./changes.ts";
import { findRoom, haveSameName } from "./find-room.ts";
import { checkNameIsClear } from "./identity/ambiguity.ts";
import {
  contradicts,
  freeKey,
  isSamePlace,
  labelOf,
  type RoomPlace,
} from "./identity/namesakes.ts";
import { nameAndPlace } from "./identity/new-room.ts";
import type { NewRoom } from "./schemas.ts";
import { roomDocument } from "./schemas.ts";
import { keptRoomTable, placeTable, roomTable } from "./tables.ts";
import type { FullRoomView, KnownRoom } from "./views.ts";

/** The part of the running feature that this file needs. */
interface KnownRooms {
  readonly context: NodeContext;
  known(): readonly KnownRoom[];
  nameOf(room: string): string;
  isDeleted(key: string): boolean;
}

/** The key of a room, and the changes that add or delete it. */
export interface RoomChanges {
  readonly room: string;
  readonly changes: readonly Change[];
}

/** How many Pis and devices a refusal names. */
const NAMED_MAX = 20;

/** The rooms that need nothing in them, and the deleted ones. Also new when a Pi is moved. */
export const recordedRooms = ofTables([roomTable, keptRoomTable, piTable], (replica) => {
  const rows = roomTable.rows(replica);
  return {
    kept: [...rows, ...keptRoomTable.rows(replica)].map(({ key }) => key),
    deleted: rows.flatMap(({ key, value }) => (value.deleted ? key : [])),
  };
});

/** The deleted rooms that have no Pi and no device in them. */
export function goneRooms(replica: Replica): ReadonlySet<string> {
  const gone = new Set(recordedRooms(replica).deleted);
  if (gone.size > 0) for (const { room } of occupants(replica)) gone.delete(room);
  return gone;
}

/** All Pis and devices with their rooms. A Pi that is off is where an administrator has put it. */
function occupants(replica: Replica) {
  const pis = [...replica.origins()].map((pi) => ({
    table: piTable.name,
    id: pi.origin,
    name: nodeName(replica, pi.origin),
    room: piTable.get(replica, pi.origin)?.room ?? roomOfNode(pi),
  }));
  const roomsOfPis = new Map(pis.map(({ id, room }) => [id, room]));
  const devices = [...officeDevices(replica).values()].map(({ id, name, room, pi }) => ({
    table: deviceTable.name,
    id,
    name,
    room: room ?? roomsOfPis.get(pi) ?? "",
  }));
  return [...pis, ...devices];
}

/** Refuses with 409 while Pis or devices are in a room. `errors` has the name of each. */
export function checkEmpty(room: string, rooms: KnownRooms): void {
  const inside = occupants(rooms.context.replica).filter((one) => one.room === room);
  if (inside.length === 0) return;

  const named = inside.slice(0, NAMED_MAX);
  const names = named.map(({ name }) => `"${name}"`).join(", ");
  const more = inside.length > NAMED_MAX ? " and more" : "";
  const them = inside.length === 1 ? "it" : "them";
  throw new Refused(
    409,
    `"${rooms.nameOf(room)}" still contains ${names}${more}. Move or remove ${them} first.`,
    named.map(({ table, id, name }) => ({ place: [table, id], detail: name })),
  );
}

/** Refuses with 409 if another of `all` has the name of a room, and may be in the same place. */
export function checkNameIsFree(wanted: KnownRoom, all: readonly KnownRoom[]): void {
  const holder = all.find(
    (one) => one.room !== wanted.room && haveSameName(one, wanted) && isSamePlace(one, wanted),
  );
  if (holder === undefined) return;

  const name = wanted.name ?? nameOfRoomKey(wanted.room);
  const detail =
    `The name "${name}" already refers to the room "${labelOf(holder)}". Choose another ` +
    "name, or put the two rooms on different floors or in different buildings. Their keys " +
    `are ${wanted.room} and ${holder.room}.`;
  throw new Refused(409, detail, [{ place: ["room", wanted.room, "name"], detail }]);
}

/** The key for a new room. A deleted room in the same place passes on its key and its history. */
export function newRoomKey(name: string, place: RoomPlace, rooms: KnownRooms): string {
  const { replica, self, clock } = rooms.context;
  const taken = new Set(rooms.known().map(({ room }) => room));
  const former = (key: string) => roomTable.get(replica, key);
  const isFree = (key: string) => !taken.has(key) && !contradicts(former(key) ?? {}, place);
  const key = freeKey(name, place, isFree);

  // Pis that are out of reach may be giving the same key to a room on another floor.
  const isPartitioned = unreachedNodes(replica, self, clock.monotonicMs()).length > 0;
  const lacksFloor = key === freeKey(name, place, () => true);
  if (!place.floor || !isPartitioned || !lacksFloor || former(key) !== undefined) return key;

  return freeKey(name, place, (other) => other !== key && isFree(other));
}

/** The changes that add a room. It inherits nothing but the history from an earlier one. */
export function additionOf(wanted: NewRoom, rooms: KnownRooms): RoomChanges {
  const room = newRoomKey(wanted.name, wanted, rooms);
  return { room, changes: [...clearingChanges(room, rooms), roomChange({ room }, wanted)] };
}

/**
 * The room that somebody has named for a device, a Pi or a target. An unknown room is added. Throws
 * `Refused` if several rooms have the name.
 */
export function existingOrAdded(text: string, rooms: KnownRooms): RoomChanges {
  const found = findRoom(text, rooms.known());
  if (found !== undefined) {
    checkNotDeleted(text, rooms);
    return { room: found, changes: [] };
  }

  checkNameIsClear(text, rooms.known());
  const { name, ...place } = nameAndPlace(text, rooms.known());
  const room = newRoomKey(name, place, rooms);
  const added = roomChange({ room }, room === name ? place : { name, ...place });
  return { room, changes: [...clearingChanges(room, rooms), added] };
}

/** Refuses with 404 the exact key of a deleted room, so that it never reaches a namesake. */
export function checkNotDeleted(text: string, rooms: Pick<KnownRooms, "isDeleted">): void {
  if (!rooms.isDeleted(text)) return;

  throw new Refused(
    404,
    `The room "${text}" has been deleted. Add it again, or choose another room.`,
  );
}

/** The changes that delete a room. Its name and floor stay, for the reports of the past. */
export function deletionOf(view: FullRoomView, rooms: KnownRooms): RoomChanges {
  const { room } = view;
  checkEmpty(room, rooms);

  const { key, value } = roomChange(roomDocument(view), {});
  const deleted = { key, value: { ...Object(value), deleted: true } };
  return {
    room,
    changes: [deleted, ...clearingChanges(room, rooms), ...ruleRemovals(room, rooms)],
  };
}

/** Removes the rules that are only for a room. */
function ruleRemovals(room: string, { context }: KnownRooms): Change[] {
  return settingsTable.rows(context.replica).flatMap(({ key, value }) => {
    const named: unknown = Object(value.value).room;
    const isForRoom =
      key.startsWith("rules.") && typeof named === "string" && roomKey(named) === room;
    return isForRoom ? settingRemoval(key) : [];
  });
}

/** Deletes a room's place, and each row whose key names it as `room`. */
function clearingChanges(room: string, { context }: KnownRooms): Change[] {
  const { replica, mesh } = context;
  const keys = mesh.tables.lwwMaps.flatMap((table) =>
    table
      .rows(replica)
      .filter(({ key }) => (table.name === placeTable.name ? key : Object(key).room) === room)
      .map(({ key }) => table.entryKey(key)),
  );
  return keys.map((key) => ({ key }));
}

/** The changes that keep the rooms which devices leave, alone or with their Pi. */
export function leftRoomChanges(changes: readonly Change[], replica: Replica): Change[] {
  const written = [...deviceTable.writtenBy(changes), ...piTable.writtenBy(changes)];
  if (written.length === 0) return [];

  const newRooms = new Map<string, unknown>(written.map(({ key, value }) => [key, value?.room]));
  const leftBy = ({ id, pi, room }: Device) => {
    const before = room ?? roomOfNode(replica.state(pi));
    const movers = room === undefined ? [id, pi] : [id];
    const leaves = movers.some((one) => newRooms.has(one) && newRooms.get(one) !== before);
    return leaves && before !== "" ? before : [];
  };
  const left = new Set([...officeDevices(replica).values()].flatMap(leftBy));
  for (const room of recordedRooms(replica).kept) left.delete(room);
  return [...left].map((room) => keptRoomTable.change(room, true));
}
