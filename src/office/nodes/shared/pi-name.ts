// Refers to a Pi in a way that is readable but unambiguous, for example in an exported file.

/** Returns the name of a Pi, or its ID if it was removed or another Pi has the same name. */
export function piName(pis: readonly { id: string; name: string }[], id: string): string {
  const name = pis.find((pi) => pi.id === id)?.name;
  return name !== undefined && pis.every((pi) => pi.name !== name || pi.id === id) ? name : id;
}

/** Like `piName`, but for display only. The ID of a removed Pi would mean nothing to the reader. */
export function describePi(
  pis: readonly { id: string; name: string }[],
  id: string,
  removedText = "a removed Pi",
): string {
  return pis.some((pi) => pi.id === id) ? piName(pis, id) : removedText;
}
