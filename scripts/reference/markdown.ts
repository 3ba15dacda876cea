// Markdown for the generated pages in docs/.

type Row = readonly string[];

/** Text for a table cell. */
export const cell = (text: string) =>
  text.replaceAll("|", "\\|").replaceAll("<", "&lt;").replace(/\s+/g, " ").trim();

/** Inline code. */
export const code = (text: string) => `\`${text.replaceAll("|", "\\|")}\``;

/** Without the optional lines on both sides. The first cell of a row must not be empty. */
export const table = (heads: Row, rows: readonly Row[]) =>
  [heads, heads.map(() => "---"), ...rows].map((cells) => cells.join(" | ").trim()).join("\n");
