// Finds the room that an API request refers to. `findOrCreateRoom` can also save a new room, while
// the other functions only read. All are meant for operations, so they report failures by throwing
// `Refused`.

import { refusal } from "#base/problems/refusals";
import { tidyName } from "#base/text/name";
import { isRoomName, ROOM_NAME_LENGTH_MAX } from "#base/text/room-name";
import { wordsOf } from "#base/text/words";
import { Refused } from "#feature/operation";
import { RoomFinder } from "./find-room.ts";
import { findUnambiguousRoom } from "./identity/ambiguity.ts";
import { labelOf } from "./identity/namesakes.ts";
import { parseNameAndPlace } from "./identity/new-room.ts";
import type { Rooms } from "./office-rooms.ts";
import { checkNameIsFree, checkNotDeleted, goneRooms, newRoomKey } from "./room-lifecycle.ts";
import type { KnownRoom, RoomView } from "./views.ts";

/** How many rooms an error lists. */
const LISTED_MAX = 20;

/** Returns the key of the room that a person named. If there is none, the error suggests rooms. */
export function knownRoom(text: string, rooms: Pick<Rooms, "known" | "isDeleted">): string {
  checkNotDeleted(text, rooms);

  const allRooms = rooms.known();
  const found = findUnambiguousRoom(text, allRooms);
  if (found !== undefined) return found;

  const matches = new RoomFinder(allRooms).match(wordsOf(text)).slice(0, LISTED_MAX);
  const similar = allRooms
    .filter(({ room }) => matches.includes(room))
    .map(quoteLabel)
    .join(" or ");

  const listed = allRooms.slice(0, LISTED_MAX).map(quoteLabel);
  const more = allRooms.length > LISTED_MAX ? " and more" : "";
  const known =
    listed.length === 0
      ? "The office has no rooms yet."
      : `The office has these rooms: ${listed.join(", ")}${more}.`;
  const guess = similar === "" ? known : `Did you mean ${similar}?`;
  const why = refusal("room-unknown", { name: text });
  throw new Refused(404, { ...why, text: `${why.text} ${guess}` });
}

function quoteLabel(known: KnownRoom): string {
  return `"${labelOf(known)}"`;
}

/** Works like `knownRoom`, but returns the room's view instead of its key. */
export function knownView<View extends RoomView>(
  text: string,
  rooms: Pick<Rooms, "known" | "isDeleted"> & { get(room: string): View | undefined },
): View {
  return rooms.get(knownRoom(text, rooms)) as View;
}

/** Returns a known room's key. Other text is returned as is, as it may be a deleted room's key. */
export function presentOrFormerRoom(text: string, rooms: Rooms): string {
  if (rooms.isDeleted(text)) return text;

  return findUnambiguousRoom(text, rooms.known()) ?? text;
}

/** Returns the key of an existing room, or chooses a key for a new room and saves its name. */
export function findOrCreateRoom(typed: string, rooms: Rooms): string {
  const text = tidyName(typed);
  checkNotDeleted(text, rooms);

  const known = rooms.known();
  const found = findUnambiguousRoom(text, known);
  if (found !== undefined) return found;

  if (!isRoomName(text)) {
    throw new Refused(400, refusal("room-name-invalid", { max: ROOM_NAME_LENGTH_MAX }));
  }

  const { name, ...place } = parseNameAndPlace(text, known);
  const key = newRoomKey(name, place, rooms);
  if (goneRooms(rooms.context.replica).has(key)) {
    throw new Refused(404, refusal("room-deleted", { name: text }));
  }

  // The name differs from the text if the text includes a place, as in "Kitchen, floor 3".
  if (name !== text) checkNameIsFree({ room: key, name, ...place }, known);
  // Save the name and the place, unless the text already is the key.
  if (key !== text) rooms.directory.name(key, { name, ...place });
  return key;
}
