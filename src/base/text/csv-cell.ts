// Protects CSV exports against formula injection.

/**
 * Returns a CSV cell that a spreadsheet won't run as a formula, so `=1+1` becomes `'=1+1`. Whole
 * numbers, such as the floor -1, are left as they are.
 *
 * Some spreadsheets split cells at semicolons, so `a;=1+1` becomes `a;'=1+1` too. The CSV library's
 * `escape_formulas` option misses that case.
 */
export function textCell(text: string) {
  if (/^-?\d+$/.test(text)) return text;
  return { value: text.replace(/(^|[;\t\r\n])(?=[\s"]*[=+\-@])/g, "$1'"), quoted: true };
}

/** Removes the apostrophes that `textCell` adds. */
export function parseTextCell(cell: string): string {
  return cell.replace(/(^|;)'(?=[\s"]*[=+\-@])/g, "$1");
}
