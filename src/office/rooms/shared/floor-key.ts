// Identifies floors in URLs and floor plans. Two buildings can have floors with the same name, so a
// floor's key includes its building.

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
 */
export function floorsCalled(text: string, rooms: readonly Placed[]): readonly string[] {
  if (rooms.some((room) => floorKey(room) === text)) return [text];
  return [...new Set(rooms.filter(({ floor }) => floor === text).map(floorKey))].sort();
}

/**
 * Whether the rooms are on more than one floor, in which case views show the floors' names. Rooms
 * without a floor don't count as a separate floor.
 */
export function hasSeveralFloors(rooms: Iterable<Placed>): boolean {
  return new Set([...rooms].map(floorKey).filter(Boolean)).size > 1;
}
