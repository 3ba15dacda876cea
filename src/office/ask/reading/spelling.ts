import { editDistance } from "#base/text/edits";

/** Words of this length can have one typo, longer ones two. */
const TYPO_LENGTH_MIN = 5;
const TWO_TYPOS_LENGTH_MIN = 8;
const KEYS = ["qwertyuiop", "asdfghjkl", "zxcvbnm"] as const;

/** Whether one wrong letter is a neighbour on the keyboard: "small" is no slip for "smell". */
function isSlip(word: string, text: string): boolean {
  if (word.length !== text.length) return true;
  const at = [...word].findIndex((letter, at) => letter !== text[at]);
  if (word[at + 1] !== text[at + 1]) return true;
  const [[row, column], [otherRow, otherColumn]] = [word, text].map((one) => {
    const row = KEYS.findIndex((keys) => keys.includes(one[at] ?? ""));
    return [row, KEYS[row]?.indexOf(one[at] ?? "") ?? -1] as const;
  }) as [readonly [number, number], readonly [number, number]];
  return Math.abs(row - otherRow) <= 1 && Math.abs(column - otherColumn) <= 1;
}

/** The known word that somebody meant to type. Undefined if there is none. */
export function corrected(word: string, known: Iterable<string>): string | undefined {
  // "Ca" is not "ac".
  if (word.length <= 2) return undefined;
  let fewest = word.length >= TWO_TYPOS_LENGTH_MIN ? 2 : 1;
  let best: string | undefined;
  for (const text of known) {
    if (Math.abs(text.length - word.length) > fewest || !beginsLike(word, text)) continue;
    const isShort = Math.min(text.length, word.length) < TYPO_LENGTH_MIN;
    if (isShort && !isSwapped(word, text) && !isCut(word, text)) continue;
    const edits = editDistance(word, text);
    // People rather leave a letter out than add one.
    const isWorse = edits === fewest && best !== undefined && best.length >= text.length;
    if (edits > fewest || isWorse) continue;
    if (edits === 1 && word.length < TWO_TYPOS_LENGTH_MIN && !isSlip(word, text)) continue;
    fewest = edits;
    best = text;
  }
  return best;
}

/** Hardly anybody gets the first letter wrong: "reach" is not "each". */
function beginsLike(word: string, text: string): boolean {
  return word[0] === text[0] || (word[0] === text[1] && word[1] === text[0]);
}

/** "Ligt": with so few vowels, it is no other word. */
function isCut(word: string, text: string): boolean {
  const vowels = word.match(/[aeiou]/g) ?? [];
  return vowels.length < 2 && word.length === TYPO_LENGTH_MIN - 1 && text.length > word.length;
}

/** "Tmep": short words can only have two letters in the wrong order. */
function isSwapped(word: string, text: string): boolean {
  return word.length === text.length && [...word].sort().join("") === [...text].sort().join("");
}
