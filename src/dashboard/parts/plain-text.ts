// Normalises text for searches and filters, so that "cafe" matches "Café".

/** Returns the text in lower case and without accents. */
export function plainText(text: string): string {
  return text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();
}
