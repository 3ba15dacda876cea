/**
 * An apostrophe keeps a spreadsheet from running a name as a formula. Where cells end at
 * semicolons, a formula could also begin after one, which the option `escape_formulas` misses.
 * The floor -1 is only a number.
 */
export function textCell(text: string) {
  if (/^-?\d+$/.test(text)) return text;
  return { value: text.replace(/(^|[;\t\r\n])(?=[\s"]*[=+\-@])/g, "$1'"), quoted: true };
}
