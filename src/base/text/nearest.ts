// Makes "Did you mean ...?" suggestions for misspelled names.

import { editDistance } from "./edit-distance.ts";

/** Longer words are not compared. */
const WORD_LENGTH_MAX = 64;
/** A suggestion may differ by up to two edits, but by no more than one for every three letters. */
const EDITS_MAX = 2;
const LETTERS_PER_EDIT = 3;
/** How many names an error lists. */
const LISTED_MAX = 20;

/** Returns the known word that is closest to a misspelled one, or undefined if none is close. */
export function nearest(word: string, known: readonly string[]): string | undefined {
  if (word.length > WORD_LENGTH_MAX) return undefined;

  const allowedEdits = Math.min(EDITS_MAX, Math.max(1, Math.floor(word.length / LETTERS_PER_EDIT)));
  let best: string | undefined;
  let bestEdits = allowedEdits + 1;
  for (const candidate of known) {
    if (Math.abs(candidate.length - word.length) >= bestEdits) continue;

    const edits = editDistance(word.toLowerCase(), candidate.toLowerCase());
    if (edits < bestEdits) {
      best = candidate;
      bestEdits = edits;
    }
  }
  return best;
}

/** Says that a name is unknown, and suggests the nearest one or lists the known ones. */
export function unknownName(what: string, wanted: string, names: readonly string[]): string {
  const unknown = `There is no ${what} "${wanted}".`;
  const near = nearest(wanted, names);
  if (near) return `${unknown} Did you mean "${near}"?`;
  if (names.length === 0) return `${unknown} None have been added yet.`;

  const more = names.length > LISTED_MAX ? " and more" : "";
  return `${unknown} Choose from: ${names.slice(0, LISTED_MAX).join(", ")}${more}.`;
}
