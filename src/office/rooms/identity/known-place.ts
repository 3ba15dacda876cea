// Checks a floor or building in a request against those that the office's rooms are in.

import type { CodedDiagnosis } from "#base/problems/diagnosis";
import { refusal } from "#base/problems/refusals";
import { Refused } from "#feature/operation";
import type { KnownRoom } from "../views.ts";
import { isSamePart, type RoomPlace } from "./namesakes.ts";

/** How many places an error lists. */
const LISTED_MAX = 20;

/**
 * Looks up a floor or a building, ignoring case and accents, and returns it with the spelling that
 * its rooms use. A floor is returned together with its building. To select a floor whose rooms have
 * no building, pass the building "".
 *
 * Throws `Refused` with 422 if the place is unknown, or if several buildings have that floor.
 */
export function knownPlace({ floor, building }: RoomPlace, rooms: readonly KnownRoom[]): RoomPlace {
  if (!floor && !building) return {};

  const found = rooms.filter(
    (room) =>
      (!floor || isSamePart(room.floor, floor)) &&
      (building === undefined || isSamePart(room.building, building)),
  );
  const refuse = (why: CodedDiagnosis) =>
    new Refused(422, why, [{ place: [floor ? "floor" : "building"], detail: why.text }]);

  const [first] = found;
  if (first === undefined) {
    const places = listPlaces(rooms);
    throw refuse(places ? refusal("place-unknown", { places }) : refusal("no-places"));
  }
  if (found.some((room) => !isSamePart(room.building, first.building))) {
    throw refuse(refusal("floor-ambiguous", { places: listPlaces(found) }));
  }
  return { floor: floor ? first.floor : undefined, building: first.building };
}

function listPlaces(rooms: readonly KnownRoom[]): string {
  const places = rooms
    .filter(({ floor, building }) => floor ?? building)
    .map(({ floor, building }) =>
      floor && building ? `"${floor}" (${building})` : `"${floor || building}"`,
    );
  return [...new Set(places)].slice(0, LISTED_MAX).join(", ");
}
