// Several rooms can have the same name. A request that uses such a name is refused, so that it
// can't affect the wrong room.

import { mistakeAt, refusal } from "#base/problems/refusals";
import { Refused } from "#feature/operation";
import { roomsCalled } from "../find-room.ts";
import type { KnownRoom } from "../views.ts";
import { namesakeLabels } from "./namesakes.ts";

/** How many rooms the error lists. */
const LISTED_MAX = 20;

/**
 * Works like `findRoom`, but throws `Refused` with 409 if the text matches several rooms. The error
 * lists them, and explains how to choose one. `place` is the path to the text within the request.
 */
export function findUnambiguousRoom(
  text: string,
  rooms: readonly KnownRoom[],
  place?: readonly string[],
): string | undefined {
  const found = roomsCalled(text, rooms);
  if (found.length < 2) return found[0];

  // A label tells rooms with the same name apart, as in "Kitchen (floor 2)".
  const labels = namesakeLabels(rooms);
  const listed = found.slice(0, LISTED_MAX).map((room) => {
    const label = labels.get(room) ?? rooms.find((known) => known.room === room)?.name ?? room;
    return `"${label}" (${room})`;
  });
  const more = found.length > LISTED_MAX ? "; …" : "";
  const why = refusal("room-ambiguous", { name: text, rooms: listed.join("; ") + more });
  throw new Refused(409, why, place && [mistakeAt(place, why)]);
}
