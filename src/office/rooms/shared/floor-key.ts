// Identifies floors in URLs and floor plans. Two buildings can have floors with the same name, so a
// floor's key includes its building.

import { isSameName } from "#base/text/name";

export interface Placed {
  readonly floor?: string | null | undefined;
  readonly building?: string | null | undefined;
}

/** Returns the key of a room's floor: `FLOOR`, `BUILDING/FLOOR`, or "" if it has neither. */
export function floorKey({ floor, building }: Placed): string {
  return building ? `${building}/${floor ?? ""}` : (floor ?? "");
}

/**
 * Returns the keys of the floors that a text can refer to. An exact key, such as `Boston/2`, only
 * matches that floor. A floor without a building matches in every building that has such a floor.
 * Case, accents and spacing only matter if two floors differ in nothing else.
 */
export function floorsCalled(text: string, rooms: readonly Placed[]): readonly string[] {
  if (rooms.some((room) => floorKey(room) === text)) return [text];

  const keysOf = (found: readonly Placed[]) => [...new Set(found.map(floorKey))].sort();
  const sameKey = rooms.filter((room) => isSameName(floorKey(room), text));
  if (sameKey.length > 0) return keysOf(sameKey);
  return keysOf(rooms.filter(({ floor }) => floor && isSameName(floor, text)));
}

/**
 * Whether the rooms are on more than one floor, in which case views show the floors' names. Rooms
 * without a floor don't count as a separate floor.
 */
export function hasSeveralFloors(rooms: Iterable<Placed>): boolean {
  return new Set([...rooms].map(floorKey).filter(Boolean)).size > 1;
}
