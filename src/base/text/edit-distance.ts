// Measures how similar two words are, in order to recognise typos.

/**
 * Counts the insertions, deletions, substitutions and swaps of adjacent letters that turn one word
 * into the other (optimal string alignment distance). The running time is proportional to the
 * product of the lengths.
 */
export function editDistance(left: string, right: string): number {
  // Cell `to` of row `from` holds the distance between the first `from` letters of `left` and the
  // first `to` letters of `right`. Only the last two rows of that table are needed.
  let earlierRow: number[] = [];
  let row = Array.from({ length: right.length + 1 }, (_, index) => index);

  for (let from = 1; from <= left.length; from++) {
    const next = [from];
    for (let to = 1; to <= right.length; to++) {
      const substitution = (row[to - 1] ?? 0) + (left[from - 1] === right[to - 1] ? 0 : 1);
      const swapped = left[from - 1] === right[to - 2] && left[from - 2] === right[to - 1];
      const swap = swapped ? (earlierRow[to - 2] ?? Infinity) + 1 : Infinity;
      const deletion = (row[to] ?? 0) + 1;
      const insertion = (next[to - 1] ?? 0) + 1;
      next.push(Math.min(substitution, swap, deletion, insertion));
    }

    earlierRow = row;
    row = next;
  }
  return row[right.length] ?? 0;
}
