// An API token can be limited to a room, a floor or a building. This file checks those limits.

/** A room with its floor and building, a floor, a building, or the whole office if it is empty. */
interface Place {
  readonly room?: string | null | undefined;
  readonly floor?: string | null | undefined;
  readonly building?: string | null | undefined;
}

/**
 * Whether a place lies entirely within the place that an API token is limited to. This is the only
 * function that interprets those limits. A caller without limits reaches every place.
 */
export function reachesPlace(limit: Place, place: Place): boolean {
  const isSame = (part: keyof Place) => (limit[part] ?? "") === (place[part] ?? "");
  if (limit.room && !isSame("room")) return false;

  // A limit to a floor without a building only covers rooms that have no building either.
  if (limit.floor) return isSame("floor") && isSame("building");
  return !limit.building || isSame("building");
}
