// Recognises an SVG file that was cut off or isn't an SVG at all, which browsers can't draw. This
// only checks how the elements nest, so an error inside a tag goes unnoticed.

/** The parts of an XML file that open or close no element. */
const OTHER_PARTS = [
  /[^<]+/,
  /<!--.*?-->/,
  /<!\[CDATA\[.*?\]\]>/,
  /<\?.*?\?>/,
  // A document type ends here at the first of the declarations that it contains.
  /<![A-Z](?:"[^"]*"|'[^']*'|[^"'<>])*>?/,
];
const TAG = /<(?<slash>\/?)(?<name>[^\s!?/<>"']+)(?=[\s/>])(?:"[^"]*"|'[^']*'|[^"'<>])*>/;
const PARTS = new RegExp([...OTHER_PARTS, TAG].map(({ source }) => source).join("|"), "gsy");

export function isWholeSvg(bytes: Uint8Array): boolean {
  // Only ASCII characters matter here. Without its zero bytes, UTF-16 has them in the same form.
  const text = Buffer.from(bytes.filter(Boolean)).toString("latin1");
  const open: string[] = [];
  const roots: string[] = [];
  let readLength = 0;

  for (const { 0: part, groups: { slash, name } = {} } of text.matchAll(PARTS)) {
    readLength += part.length;
    if (name === undefined) continue;

    if (slash) {
      if (open.pop() !== name) return false;
      continue;
    }
    if (open.length === 0) roots.push(name);
    if (!part.endsWith("/>")) open.push(name);
  }
  return readLength === text.length && open.length === 0 && /^([\w-]+:)?svg$/.test(roots.join());
}
