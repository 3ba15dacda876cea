// Markdown for the generated pages in docs/.

/** Text for a table cell. */
export const cell = (text) =>
  text.replaceAll("|", "\\|").replaceAll("<", "&lt;").replace(/\s+/g, " ").trim();

/** Inline code. */
export const code = (text) => `\`${text.replaceAll("|", "\\|")}\``;

/** Without the optional lines on both sides. The first cell of a row must not be empty. */
export const table = (heads, rows) =>
  [heads, heads.map(() => "---"), ...rows].map((cells) => cells.join(" | ").trim()).join("\n");
