// Finds the room that a caller means. These functions are for operations: they throw `Refused`.

import { isRoomName, ROOM_NAME_LENGTH_MAX, roomKey } from "#base/text/room-name";
import { wordsOf } from "#base/text/words";
import { Refused } from "#feature/operation";
import { findRoom, RoomFinder, roomCalled } from "./find-room.ts";
import type { Rooms } from "./office-rooms.ts";
import { goneRooms } from "./room-life.ts";
import type { RoomView } from "./views.ts";

/** How many rooms an error lists. */
const LISTED_MAX = 20;

/** The key of a room from what a person wrote. The error suggests similar rooms. */
export function knownRoom(text: string, rooms: Pick<Rooms, "known">): string {
  const all = rooms.known();
  const found = findRoom(text, all);
  if (found !== undefined) return found;
  const similar = new RoomFinder(all).match(wordsOf(text)).slice(0, LISTED_MAX).join(" or ");
  const listed = all.slice(0, LISTED_MAX).map(({ room }) => room);
  const more = all.length > LISTED_MAX ? ", ..." : "";
  const known = listed.length === 0 ? "none yet" : `${listed.join(", ")}${more}`;
  const guess = similar === "" ? `known are: ${known}` : `did you mean ${similar}?`;
  throw new Refused(404, `there is no room "${text}": ${guess}`);
}

/** Like `knownRoom`, but the room itself. */
export function knownView<View extends RoomView>(
  text: string,
  rooms: Pick<Rooms, "known"> & { get(room: string): View | undefined },
): View {
  return rooms.get(knownRoom(text, rooms)) as View;
}

/** The key of a known or new room. The name of a new one is saved. */
export function knownOrNewRoom(text: string, rooms: Rooms): string {
  const all = rooms.known();
  const found = findRoom(text, all);
  if (found !== undefined) return found;
  // It lists no rooms, because a token that only sends readings may not read them.
  if (roomCalled(text, "", all) !== undefined) {
    throw new Refused(404, `several rooms are called "${text}": send the key of one`);
  }
  if (!isRoomName(text)) {
    const rule = `one line with a letter or digit, at most ${ROOM_NAME_LENGTH_MAX} characters`;
    throw new Refused(400, `the name of a room is ${rule}`);
  }
  const key = roomKey(text);
  if (goneRooms(rooms.context.replica).has(key)) {
    throw new Refused(404, `the room "${text}" was deleted: add it again, or name another one`);
  }
  if (key !== text) rooms.directory.name(key, text);
  return key;
}
