// Decides which room a Pi's configuration file means. The file gives a name ("Kitchen") and a place
// (a floor and a building). Rooms are identified by a key ("kitchen"), which is their `room` field.
//
// Each Pi decides for itself, and publishes the result. It may do so before it has heard from the
// office, so it decides again when it learns more. For example, if the Pis in the kitchens of
// floors 1 and 2 have both chosen "kitchen", the one that joined later moves to "kitchen-floor-2".

import { roomKey } from "#base/text/room-name";
import type { KnownRoom } from "../views.ts";
import {
  contradicts,
  freeKey,
  isSamePart,
  isSamePlace,
  plainName,
  type RoomPlace,
} from "./namesakes.ts";

/** The room as a Pi's file describes it. */
export interface RoomInFile extends RoomPlace {
  readonly name: string;
}

/** The facts about rooms that come from the rest of the office. */
export interface OtherRooms {
  /** The rooms as administrators have set them, by their keys. */
  readonly stored: ReadonlyMap<string, KnownRoom & { readonly deleted?: true | undefined }>;
  /** The rooms of the Pis that joined the office before this one, in the order of their joining. */
  readonly ofEarlierPis: readonly KnownRoom[];
  /** The key of the room that an administrator has edited while this Pi was in it. */
  readonly confirmed: string | undefined;
}

/** Returns the key of a Pi's room. `currentKey` is the key that the Pi has used for it so far. */
export function roomOfFile(
  file: RoomInFile,
  currentKey: string | undefined,
  others: OtherRooms,
): string {
  const { stored, ofEarlierPis, confirmed } = others;
  // `roomKey` and `plainName` both normalise a name, ignoring case, accents and punctuation.
  const wantedName = roomKey(file.name);

  // A file can also name a room by its key.
  const hasWantedName = (room: KnownRoom) =>
    room.room === file.name || plainName(room) === wantedName;

  // A key is contested if an earlier Pi uses it for a room on another floor or in another building.
  const isContested = (key: string) =>
    ofEarlierPis.some((room) => room.room === key && contradicts(room, file));
  // A key is usable unless it stands for another place, or for an existing room with another name.
  const mayUseKey = (key: string) => {
    const row = stored.get(key);
    if (isContested(key) || (row && contradicts(row, file))) return false;

    const room = row ?? ofEarlierPis.find((other) => other.room === key);
    return room === undefined || row?.deleted === true || hasWantedName(room);
  };

  // Stay in a room that an administrator has edited, even if it no longer matches the file.
  if (currentKey !== undefined && currentKey === confirmed && !isContested(currentKey))
    return currentKey;

  // Look for existing rooms with the file's name and place. In `matches`, a missing floor fits any
  // floor. In `onFloor`, the floors must be equal.
  const existing = [
    ...[...stored.values()].filter(({ deleted }) => !deleted),
    ...ofEarlierPis.filter(({ room }) => !stored.has(room)),
  ];
  const matches = existing.filter(
    (room) => plainName(room) === wantedName && isSamePlace(room, file) && mayUseKey(room.room),
  );
  const onFloor = matches.filter(({ floor }) => isSamePart(floor, file.floor));

  if (currentKey !== undefined && mayUseKey(currentKey)) {
    // The Pi stays if an administrator or an earlier Pi also has its room. Otherwise, it moves to a
    // match on the same floor, or to the only match that an administrator has stored, if there is
    // one.
    const isShared = existing.some(({ room }) => room === currentKey);
    const better = onFloor[0] ?? onlyRoom(matches.filter(({ room }) => stored.has(room)));
    return isShared ? currentKey : (better?.room ?? currentKey);
  }

  // The Pi has no usable key, so it joins a matching room. Failing that, it takes the first usable
  // key of "kitchen", "kitchen-floor-2", "kitchen-2" and so on.
  return (onFloor[0] ?? onlyRoom(matches))?.room ?? freeKey(file.name, file, mayUseKey);
}

/** Returns the room if all items have the same key, and undefined otherwise. */
function onlyRoom(rooms: readonly KnownRoom[]): KnownRoom | undefined {
  return rooms.every(({ room }) => room === rooms[0]?.room) ? rooms[0] : undefined;
}
