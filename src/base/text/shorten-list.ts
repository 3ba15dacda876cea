// Shortens a list of Pis, rooms or devices in a way that needs no translation.

/** Any names beyond this number are only counted. */
const NAMES_MAX = 3;

/** Joins the first few names, and counts the rest, as in "hall, lab, lobby +2". */
export function shortenList(names: readonly string[]): string {
  const more = names.length > NAMES_MAX ? ` +${names.length - NAMES_MAX}` : "";
  return names.slice(0, NAMES_MAX).join(", ") + more;
}
