/** A Debian version without an epoch, such as `0.3.0+202612290512`. */
export const VERSION_PATTERN = /^[0-9][0-9A-Za-z.+~-]{0,63}$/;

/**
 * Negative if `left` is older, 0 if they are equal. The order is that of dpkg for versions without
 * a revision: numbers count by their value, and `0.3.0~rc1` comes before `0.3.0`.
 */
export function compareVersions(left: string, right: string): number {
  if (left === right) return 0;

  const ours = ranksOf(left);
  const theirs = ranksOf(right);
  for (let at = 0; at < Math.max(ours.length, theirs.length); at++) {
    const one = ours[at] ?? 0;
    const other = theirs[at] ?? 0;
    if (one !== other) return one < other ? -1 : 1;
  }
  return 0;
}

/** For each text and the number after it: the ranks of the characters, a 0, and the number. */
function ranksOf(version: string): number[] {
  return [...version.matchAll(/(\D*)(\d*)/g)].flatMap(([, text = "", digits]) => [
    ...[...text].map(rankOf),
    0,
    Number(digits),
  ]);
}

function rankOf(character: string): number {
  if (character === "~") return -1;
  return character.charCodeAt(0) + (/[A-Za-z]/.test(character) ? 0 : 256);
}
