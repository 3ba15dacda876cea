// Decides when two spellings of a name refer to the same person.

/** Matches Latin, Greek and Cyrillic accents. Marks in other scripts make a different letter. */
const ACCENTS = /[\u0300-\u036f]/g;

/**
 * Returns a key for comparing names, which is never displayed. It ignores case, accents and extra
 * spaces, so "José Silva" and "jose silva" have the same key.
 */
export function personKey(name: string): string {
  const plain = name.normalize("NFKD").replace(ACCENTS, "");
  // Converting to upper case first makes "ß" equal to "ss", and "ς" equal to "σ".
  return plain.toUpperCase().toLowerCase().replace(/\s+/g, " ").trim();
}
