/** Accents of Latin, Greek and Cyrillic. In other scripts, marks change the letter. */
const ACCENTS = /[\u0300-\u036f]/g;

/**
 * A key that is equal for different spellings of a name, such as "José  Silva" and "jose silva".
 * Ignores case, accents and extra spaces. Never shown to people.
 */
export function personKey(name: string): string {
  const plain = name.normalize("NFKD").replace(ACCENTS, "");
  // Upper case first: it makes "ß" equal to "ss", and both small sigmas equal.
  return plain.toUpperCase().toLowerCase().replace(/\s+/g, " ").trim();
}
