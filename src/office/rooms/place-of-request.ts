// Finds the rooms that a request selects with the parameters `room`, `floor` and `building`.

import { refusal } from "#base/problems/refusals";
import type { PlaceQuery } from "#feature/feature";
import { Refused } from "#feature/operation";
import { findRoom } from "./find-room.ts";
import type { Rooms } from "./office-rooms.ts";
import { knownRoom } from "./room-of-request.ts";
import { filterByPlace, type PlaceNames } from "./shared/places.ts";
import type { KnownRoom } from "./views.ts";

/**
 * Returns the keys of the rooms in a place. Throws `Refused` if a name is unknown or ambiguous,
 * because a client would mistake an empty list for a valid answer.
 */
export function findRooms({ room, floor, building }: PlaceQuery, rooms: Rooms): readonly string[] {
  const candidates = roomsIn({ floor, building }, rooms.known());
  const keys = candidates.map((known) => known.room);
  if (room === undefined) return keys;
  if ((floor ?? building) === undefined) return [knownRoom(room, rooms)];

  // The floor or building tells apart rooms that have the same name. If no candidate matches,
  // `knownRoom` searches the whole office. It throws for an unknown room, whereas a room that
  // exists elsewhere gives an empty list.
  const wanted = findRoom(room, candidates) ?? knownRoom(room, rooms);
  return keys.filter((key) => key === wanted);
}

/** Finds a building by name, ignoring case and accents. Throws `Refused` if there is none. */
export function findBuilding(name: string, rooms: readonly KnownRoom[]): string {
  return roomsIn({ building: name }, rooms)[0]?.building ?? name;
}

function roomsIn(place: PlaceNames, rooms: readonly KnownRoom[]): readonly KnownRoom[] {
  const match = filterByPlace(place, rooms);
  if (match.type === "found") return match.rooms;
  if (match.type === "unknown-floor") throw new Refused(404, refusal("floor-empty"));

  const { choices } = match;
  if (match.type === "ambiguous-floor") {
    const floors = choices.map((key) => `"${key}"`).join(", ");
    throw new Refused(409, refusal("floor-filter-ambiguous", { floors }));
  }

  const name = place.building ?? "";
  if (choices.length === 0) throw new Refused(404, refusal("no-buildings", { name }));
  throw new Refused(404, refusal("building-unknown", { name, buildings: choices.join(", ") }));
}
