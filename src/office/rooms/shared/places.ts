// The filter for floors and buildings. The API, the dashboard and questions all use it, so that a
// place has the same rooms everywhere.

import { keyOfTypedName, roomKey } from "#base/text/room-name";
import { floorKey, floorsCalled, type Placed } from "./floor-key.ts";

/** A place as someone wrote it. A floor is either a name such as `2`, or a key such as `Boston/2`. */
export interface PlaceNames {
  readonly floor?: string | undefined;
  readonly building?: string | undefined;
}

/** `choices` has the buildings' names or the floors' keys that could be used instead. */
export type PlaceMatch<Room> =
  | { readonly type: "found"; readonly rooms: readonly Room[] }
  | {
      readonly type: "unknown-building" | "unknown-floor" | "ambiguous-floor";
      readonly choices: readonly string[];
    };

/**
 * Returns the rooms in a place, or all rooms if no place is named. A floor that several buildings
 * have is ambiguous unless the building is named too, so that their rooms are never mixed.
 */
export function filterByPlace<Room extends Placed>(
  { floor, building }: PlaceNames,
  allRooms: readonly Room[],
): PlaceMatch<Room> {
  let rooms = allRooms;
  if (building !== undefined) {
    const name = buildingCalled(building, rooms);
    if (name === undefined) return { type: "unknown-building", choices: buildingsIn(rooms) };

    rooms = rooms.filter((room) => room.building === name);
  }
  if (floor === undefined) return { type: "found", rooms };

  const keys = floorsCalled(floor, rooms);
  if (keys.length > 1) return { type: "ambiguous-floor", choices: keys };
  if (keys.length === 0) return { type: "unknown-floor", choices: floorsIn(rooms) };
  return { type: "found", rooms: rooms.filter((room) => floorKey(room) === keys[0]) };
}

/** Finds a building by name, ignoring case and accents. `roomKey` only normalises the names. */
export function buildingCalled(name: string, rooms: readonly Placed[]): string | undefined {
  const buildings = buildingsIn(rooms);
  if (buildings.includes(name)) return name;
  return buildings.find((building) => roomKey(building) === keyOfTypedName(name));
}

function buildingsIn(rooms: readonly Placed[]): readonly string[] {
  return [...new Set(rooms.flatMap(({ building }) => building ?? []))].sort();
}

function floorsIn(rooms: readonly Placed[]): readonly string[] {
  return [...new Set(rooms.filter(({ floor }) => floor).map(floorKey))].sort();
}
