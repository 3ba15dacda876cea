// Finds the rooms that a request selects with the parameters `room`, `floor` and `building`.

import { refusal } from "#base/problems/refusals";
import { roomKey } from "#base/text/room-name";
import type { PlaceQuery } from "#feature/feature";
import { Refused } from "#feature/operation";
import { findRoom } from "./find-room.ts";
import type { Rooms } from "./office-rooms.ts";
import { knownRoom } from "./room-of-request.ts";
import { floorKey, floorsCalled } from "./shared/floor-key.ts";
import type { KnownRoom } from "./views.ts";

/**
 * Returns the keys of the rooms in a place. Throws `Refused` if a name is unknown or ambiguous,
 * because a client would mistake an empty list for a valid answer.
 */
export function findRooms({ room, floor, building }: PlaceQuery, rooms: Rooms): readonly string[] {
  let candidates = rooms.known();
  if (building !== undefined) {
    const name = findBuilding(building, candidates);
    candidates = candidates.filter((known) => known.building === name);
  }
  if (floor !== undefined) {
    const key = resolveFloor(floor, candidates);
    candidates = candidates.filter((known) => floorKey(known) === key);
  }

  const keys = candidates.map((known) => known.room);
  if (room === undefined) return keys;
  if ((floor ?? building) === undefined) return [knownRoom(room, rooms)];

  // The floor or building tells apart rooms that have the same name. If no candidate matches,
  // `knownRoom` searches the whole office. It throws for an unknown room, whereas a room that
  // exists elsewhere gives an empty list.
  const wanted = findRoom(room, candidates) ?? knownRoom(room, rooms);
  return keys.filter((key) => key === wanted);
}

/** Returns the key of the floor with this name. Throws `Refused` unless there is exactly one. */
function resolveFloor(text: string, rooms: readonly KnownRoom[]): string {
  const keys = floorsCalled(text, rooms);
  const [key] = keys;
  if (key === undefined) {
    throw new Refused(404, refusal("floor-empty"));
  }
  if (keys.length > 1) {
    const listed = keys.map((candidate) => `"${candidate}"`).join(", ");
    throw new Refused(409, refusal("floor-filter-ambiguous", { floors: listed }));
  }
  return key;
}

/** Finds a building by name, ignoring case and accents. Throws `Refused` if there is none. */
export function findBuilding(name: string, rooms: readonly KnownRoom[]): string {
  const found = buildingCalled(name, rooms);
  if (found !== undefined) return found;

  const buildings = buildingsIn(rooms);
  if (buildings.length === 0) throw new Refused(404, refusal("no-buildings", { name }));
  throw new Refused(404, refusal("building-unknown", { name, buildings: buildings.join(", ") }));
}

/** Like `findBuilding`, but doesn't throw. `roomKey` is only used to normalise the names. */
export function buildingCalled(name: string, rooms: readonly KnownRoom[]): string | undefined {
  return buildingsIn(rooms).find((building) => roomKey(building) === roomKey(name));
}

function buildingsIn(rooms: readonly KnownRoom[]): readonly string[] {
  return [...new Set(rooms.flatMap(({ building }) => building ?? []))].sort();
}
