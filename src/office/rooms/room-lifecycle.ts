// Adds and deletes rooms. A room exists from the first time it is mentioned until an administrator
// deletes it.
//
// A deletion has no effect while a Pi or a device is in the room. So if one side of a network
// partition deletes a room while the other side adds a device to it, the room stays, and no device
// is hidden.

import type { Change } from "#base/change";
import { refusal } from "#base/problems/refusals";
import { tidyName } from "#base/text/name";
import { Refused } from "#feature/operation";
import type { NodeContext } from "#mesh/node-context";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import { type Device, officeDevices } from "../devices/devices.ts";
import { deviceTable } from "../devices/tables.ts";
import { unreachedNodes } from "../nodes/contact.ts";
import { nodeName, roomOfNode } from "../nodes/node-views.ts";
import { piTable } from "../nodes/tables.ts";
import { roomChange } from "./changes.ts";
import { haveSameName } from "./find-room.ts";
import { findUnambiguousRoom } from "./identity/ambiguity.ts";
import {
  contradicts,
  freeKey,
  isSamePlace,
  labelOf,
  type RoomPlace,
} from "./identity/namesakes.ts";
import { parseNameAndPlace } from "./identity/new-room.ts";
import type { NewRoom } from "./schemas.ts";
import { keptRoomTable, roomTable } from "./tables.ts";
import type { KnownRoom } from "./views.ts";

/** The part of the running feature that this file needs. */
interface KnownRooms {
  readonly context: NodeContext;
  known(): readonly KnownRoom[];
  nameOf(room: string): string;
  isDeleted(key: string): boolean;
}

/** The key of a room, and the changes that add it. */
export interface RoomChanges {
  readonly room: string;
  readonly changes: readonly Change[];
}

/** The maximum number of Pis and devices that an error lists. */
const NAMED_MAX = 20;

/**
 * Returns the rooms that are stored explicitly, and so are remembered even when they are empty
 * (`kept`), and those that are marked as deleted.
 *
 * `ofTables` caches the result until one of the listed tables changes. `piTable` isn't read here.
 * It is listed so that moving a Pi also invalidates the caches that depend on this result.
 */
export const recordedRooms = ofTables([roomTable, keptRoomTable, piTable], (replica) => {
  const rows = roomTable.rows(replica);
  return {
    kept: [...rows, ...keptRoomTable.rows(replica)].map(({ key }) => key),
    deleted: rows.flatMap(({ key, value }) => (value.deleted ? key : [])),
  };
});

/** Returns the deleted rooms that contain no Pi and no device, and so are really gone. */
export function goneRooms(replica: Replica): ReadonlySet<string> {
  const gone = new Set(recordedRooms(replica).deleted);
  if (gone.size > 0) for (const { room } of listPisAndDevices(replica)) gone.delete(room);
  return gone;
}

/**
 * Returns all Pis and devices with their rooms. The room that an administrator has chosen for a Pi
 * applies even while that Pi is switched off.
 */
function listPisAndDevices(replica: Replica) {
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

/** Throws `Refused` with 409 if a room still contains Pis or devices. Its `errors` name them. */
export function checkEmpty(room: string, rooms: KnownRooms): void {
  const inside = listPisAndDevices(rooms.context.replica).filter((item) => item.room === room);
  if (inside.length === 0) return;

  const named = inside.slice(0, NAMED_MAX);
  const names = named.map(({ name }) => `"${name}"`);
  throw new Refused(
    409,
    explainContents(rooms.nameOf(room), names, inside.length),
    named.map(({ table, id, name }) => ({ place: [table, id], detail: name })),
  );
}

/** Says that a room contains `count` Pis and devices, of which `names` are the first few. */
function explainContents(room: string, names: readonly string[], count: number) {
  if (count === 1) return refusal("room-has-item", { room, names: names.join() });
  if (count > names.length) return refusal("room-has-more", { room, names: names.join(", ") });

  const last = names.at(-1) ?? "";
  return refusal("room-has-items", { room, names: names.slice(0, -1).join(", "), last });
}

/** Throws `Refused` with 409 if another room has the same name and may be in the same place. */
export function checkNameIsFree(wanted: KnownRoom, rooms: readonly KnownRoom[]): void {
  const holder = rooms.find(
    (other) =>
      other.room !== wanted.room && haveSameName(other, wanted) && isSamePlace(other, wanted),
  );
  if (holder === undefined) return;

  const why = refusal("room-name-taken", { room: labelOf(holder) });
  throw new Refused(409, why, [{ place: ["room", wanted.room, "name"], detail: why.text }]);
}

/**
 * Chooses the key for a new room. If a room with this name was deleted from the same place, the new
 * room inherits its key, and therefore its history.
 */
export function newRoomKey(name: string, place: RoomPlace, rooms: KnownRooms): string {
  const { replica, self, clock } = rooms.context;
  const taken = new Set(rooms.known().map(({ room }) => room));
  const storedRoom = (key: string) => roomTable.get(replica, key);
  const isFree = (key: string) => !taken.has(key) && !contradicts(storedRoom(key) ?? {}, place);
  // `freeKey` returns the first of `kitchen`, `kitchen-floor-2`, `kitchen-2` and so on that passes
  // the test.
  const key = freeKey(name, place, isFree);

  // During a partition, the other side may be giving the key `kitchen` to a room on another floor.
  // We therefore skip to `kitchen-floor-2`, provided that our room has a floor, and that the plain
  // key is new rather than inherited from a deleted room.
  const isPartitioned = unreachedNodes(replica, self, clock.monotonicMs()).length > 0;
  const plainKey = freeKey(name, place, () => true);
  const isPlainKey = key === plainKey;
  if (!place.floor || !isPartitioned || !isPlainKey || storedRoom(key) !== undefined) return key;

  return freeKey(name, place, (other) => other !== key && isFree(other));
}

/**
 * Returns the changes that add a room. It only inherits the history of an earlier room with the
 * same key, and none of its settings.
 */
export function planRoomAddition(wanted: NewRoom, rooms: KnownRooms): RoomChanges {
  const room = newRoomKey(wanted.name, wanted, rooms);
  return { room, changes: [roomChange({ room }, wanted)] };
}

/**
 * Finds the room that someone has named for a device, a Pi or a target. If the room is unknown, the
 * result includes the changes that add it. Throws `Refused` if several rooms have the name.
 */
export function findOrAddRoom(text: string, rooms: KnownRooms): RoomChanges {
  const found = findUnambiguousRoom(text, rooms.known());
  if (found !== undefined) {
    checkNotDeleted(text, rooms);
    return { room: found, changes: [] };
  }

  const { name, ...place } = parseNameAndPlace(tidyName(text), rooms.known());
  const room = newRoomKey(name, place, rooms);
  const added = roomChange({ room }, room === name ? place : { name, ...place });
  return { room, changes: [added] };
}

/**
 * Throws `Refused` with 404 if the text is the exact key of a deleted room, so that the request
 * can't affect another room with the same name.
 */
export function checkNotDeleted(text: string, rooms: Pick<KnownRooms, "isDeleted">): void {
  if (!rooms.isDeleted(text)) return;

  throw new Refused(404, refusal("room-deleted", { name: text }));
}

/** Returns the change that deletes a room. Its name and floor are kept for past reports. */
export function planRoomDeletion(room: KnownRoom): Change {
  const { key, value } = roomChange(room, {});
  return { key, value: { ...Object(value), deleted: true } };
}

/**
 * Returns the keys of the rooms that these changes delete, whose parts must be deleted too.
 *
 * It also includes a deleted room's key that is now being reused. The Pi that deleted the old room
 * may not have known all of its parts, and the new room must not inherit the rest.
 */
export function endedRooms(changes: readonly Change[], rooms: KnownRooms): string[] {
  return roomTable
    .writtenBy(changes)
    .filter(({ key, value }) => value?.deleted || (value !== undefined && rooms.isDeleted(key)))
    .map(({ key }) => key);
}

/**
 * Returns the changes that keep a room in existence when a device leaves it, whether the device
 * leaves on its own or together with its Pi.
 */
export function changesToKeepVacatedRooms(changes: readonly Change[], replica: Replica): Change[] {
  const written = [...deviceTable.writtenBy(changes), ...piTable.writtenBy(changes)];
  if (written.length === 0) return [];

  const newRooms = new Map<string, unknown>(written.map(({ key, value }) => [key, value?.room]));
  const roomLeftBy = ({ id, pi, room }: Device) => {
    const before = room ?? roomOfNode(replica.state(pi));

    // A device without a room of its own also moves when its Pi does.
    const movers = room === undefined ? [id, pi] : [id];
    const leaves = movers.some((mover) => newRooms.has(mover) && newRooms.get(mover) !== before);
    return leaves && before !== "" ? before : [];
  };

  const vacatedRooms = new Set([...officeDevices(replica).values()].flatMap(roomLeftBy));
  for (const room of recordedRooms(replica).kept) vacatedRooms.delete(room);
  return [...vacatedRooms].map((room) => keptRoomTable.change(room, true));
}
