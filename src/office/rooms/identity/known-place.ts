// Checks a floor or building in a request against those that the office's rooms are in.

import { Refused } from "#feature/operation";
import type { KnownRoom } from "../views.ts";
import { isSamePart } from "./namesakes.ts";

interface Place {
  readonly floor?: string | undefined;
  readonly building?: string | undefined;
}

/** How many places an error lists. */
const LISTED_MAX = 20;

/**
 * Returns a floor or a building with the spelling that its rooms use. A floor is returned together
 * with its building. The building "" selects the rooms that have no building. Throws `Refused` with
 * 422 if the place is unknown or ambiguous.
 */
export function knownPlace({ floor, building }: Place, rooms: readonly KnownRoom[]): Place {
  if (!floor && !building) return {};

  const found = rooms.filter(
    (room) =>
      (!floor || isSamePart(room.floor, floor)) &&
      (building === undefined || isSamePart(room.building, building)),
  );
  const refusal = (detail: string) =>
    new Refused(422, detail, [{ place: [floor ? "floor" : "building"], detail }]);

  const [first] = found;
  if (first === undefined) {
    const known = listPlaces(rooms);
    const advice = known ? `Choose one of these: ${known}.` : "Assign a room to it first.";
    throw refusal(`There are no rooms on this floor or in this building. ${advice}`);
  }
  if (found.some((room) => !isSamePart(room.building, first.building))) {
    throw refusal(
      `Several buildings have a floor with this name: ${listPlaces(found)}. Specify the building too.`,
    );
  }
  return { floor: floor ? first.floor : undefined, building: first.building };
}

function listPlaces(rooms: readonly KnownRoom[]): string {
  const places = rooms
    .filter(({ floor, building }) => floor ?? building)
    .map(
      ({ floor, building = "" }) => `${floor ? `floor "${floor}" of ` : ""}building "${building}"`,
    );
  return [...new Set(places)].slice(0, LISTED_MAX).join(", ");
}
