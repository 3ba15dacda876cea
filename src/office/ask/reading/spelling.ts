// Corrects typos in the words of a question. The checks are strict, because replacing a correct but
// unknown word with a known one would change the question.

import { editDistance } from "#base/text/edit-distance";

/** A word needs this many letters before any kind of typo in it is corrected. */
const TYPO_LENGTH_MIN = 5;
const TWO_TYPOS_LENGTH_MIN = 8;
const KEYBOARD_ROWS = ["qwertyuiop", "asdfghjkl", "zxcvbnm"] as const;

/**
 * Whether a single edit is a likely typo. Missing, extra and swapped letters always are, but a
 * wrong letter must be on a neighbouring key. So "small" isn't a typo for "smell".
 */
function isLikelyTypo(word: string, text: string): boolean {
  if (word.length !== text.length) return true;

  const index = [...word].findIndex((letter, index) => letter !== text[index]);
  if (word[index + 1] !== text[index + 1]) return true;

  const [[row, column], [otherRow, otherColumn]] = [word, text].map((spelling) => {
    const row = KEYBOARD_ROWS.findIndex((keys) => keys.includes(spelling[index] ?? ""));
    return [row, KEYBOARD_ROWS[row]?.indexOf(spelling[index] ?? "") ?? -1] as const;
  }) as [readonly [number, number], readonly [number, number]];
  return Math.abs(row - otherRow) <= 1 && Math.abs(column - otherColumn) <= 1;
}

/** Returns the known word that was probably meant, or undefined if none is close enough. */
export function correctTypo(word: string, known: Iterable<string>): string | undefined {
  // Two letters are too few to correct: "ca" isn't a typo for "ac".
  if (word.length <= 2) return undefined;

  let fewestEdits = word.length >= TWO_TYPOS_LENGTH_MIN ? 2 : 1;
  let best: string | undefined;
  for (const text of known) {
    if (Math.abs(text.length - word.length) > fewestEdits || !beginsLike(word, text)) continue;
    const isShort = Math.min(text.length, word.length) < TYPO_LENGTH_MIN;
    if (isShort && !isSwapped(word, text) && !isMissingLetter(word, text)) continue;

    const edits = editDistance(word, text);
    // In a tie, prefer the longer word, because people omit letters more often than they add them.
    const isWorse = edits === fewestEdits && best !== undefined && best.length >= text.length;
    if (edits > fewestEdits || isWorse) continue;
    if (edits === 1 && word.length < TWO_TYPOS_LENGTH_MIN && !isLikelyTypo(word, text)) continue;

    fewestEdits = edits;
    best = text;
  }
  return best;
}

/**
 * Whether the first letter matches, or is swapped with the second. People rarely get the first
 * letter wrong, so "reach" isn't a typo for "each".
 */
function beginsLike(word: string, text: string): boolean {
  return word[0] === text[0] || (word[0] === text[1] && word[1] === text[0]);
}

/**
 * Whether a four-letter word seems to lack a letter. "Ligt" has so few vowels that it is unlikely
 * to be a different word.
 */
function isMissingLetter(word: string, text: string): boolean {
  const vowels = word.match(/[aeiou]/g) ?? [];
  return vowels.length < 2 && word.length === TYPO_LENGTH_MIN - 1 && text.length > word.length;
}

/** Whether two words have the same letters in any order, such as "tmep" and "temp". */
function isSwapped(word: string, text: string): boolean {
  return word.length === text.length && [...word].sort().join("") === [...text].sort().join("");
}
