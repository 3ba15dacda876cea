// Interprets the text that someone has entered for a room that doesn't exist yet.

import { refusal } from "#base/problems/refusals";
import { roomKey } from "#base/text/room-name";
import { Refused } from "#feature/operation";
import type { KnownRoom } from "../views.ts";
import { isSamePart, plainName, type RoomPlace } from "./namesakes.ts";

/** Matches "floor 3" and "piso 3". */
const FLOOR_BEFORE = /^(?:floor|level|piso|andar) (-?\d+)$/i;
/** Matches "3rd floor" and "3.º andar". */
const FLOOR_AFTER = /^(-?\d+)(?:st|nd|rd|th|\.?º)? (?:floor|level|piso|andar)$/i;
/** How many rooms the error lists. */
const LISTED_MAX = 20;

/**
 * Splits a text such as "Kitchen, floor 3" or "Office, Boston" into a name and a place, which is a
 * floor, a building or both.
 *
 * If the place isn't recognised, as in "Sales, East", the whole text becomes the name. However, if
 * a room called "Sales" already exists, this throws `Refused` with 422.
 */
export function parseNameAndPlace(
  text: string,
  rooms: readonly KnownRoom[],
): RoomPlace & { readonly name: string } {
  const [name = "", ...rest] = text.split(",").map((part) => part.trim());
  if (name === "" || rest.length === 0) return { name: text };

  const places = rest.map((part) => parsePlace(part, rooms));
  if (!places.includes(undefined)) return Object.assign({ name }, ...places);

  // Find the rooms with this name, ignoring case, accents and punctuation.
  const namesakes = rooms.filter((room) => plainName(room) === roomKey(name));
  if (namesakes.length === 0) return { name: text };

  const listed = namesakes.slice(0, LISTED_MAX).map(({ building, floor }) => {
    const parts = [name, building, floor && `floor ${floor}`];
    return `"${parts.filter(Boolean).join(", ")}"`;
  });
  throw new Refused(
    422,
    refusal("room-place-unknown", { place: rest.join(", "), rooms: listed.join(" / ") }),
  );
}

/** Recognises a numbered floor, or the name of a building or floor that an existing room is in. */
function parsePlace(text: string, rooms: readonly KnownRoom[]): RoomPlace | undefined {
  const number = (FLOOR_BEFORE.exec(text) ?? FLOOR_AFTER.exec(text))?.[1];
  if (number !== undefined) return { floor: number };
  // A number on its own doesn't necessarily mean a floor.
  if (!/\p{L}/u.test(text)) return undefined;

  const building = rooms.find((room) => isSamePart(room.building, text))?.building;
  if (building !== undefined) return { building };

  const floor = rooms.find((room) => isSamePart(room.floor, text))?.floor;
  return floor === undefined ? undefined : { floor };
}
