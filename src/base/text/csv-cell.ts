// Protects CSV exports against formula injection.

/**
 * Returns a CSV cell that a spreadsheet won't run as a formula, by putting an apostrophe in front
 * of anything that could start one. Where cells are separated by semicolons, a formula can also
 * start after a semicolon, which the CSV library's `escape_formulas` option misses. Whole numbers,
 * such as the floor -1, are left as they are.
 */
export function textCell(text: string) {
  if (/^-?\d+$/.test(text)) return text;
  return { value: text.replace(/(^|[;\t\r\n])(?=[\s"]*[=+\-@])/g, "$1'"), quoted: true };
}
