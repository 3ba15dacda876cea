interface Placed {
  readonly floor?: string | null | undefined;
  readonly building?: string | null | undefined;
}

/** Names a room's floor in addresses and plans: `FLOOR`, `BUILDING/FLOOR`, or "" for none. */
export function floorKey({ floor, building }: Placed): string {
  return building ? `${building}/${floor ?? ""}` : (floor ?? "");
}

/** Views name floors only if this is true. Rooms without a floor don't make a second one. */
export function hasSeveralFloors(rooms: Iterable<Placed>): boolean {
  return new Set([...rooms].map(floorKey).filter(Boolean)).size > 1;
}
