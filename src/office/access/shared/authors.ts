/** The kinds of authors in the log. The first four sign their changes. */
export const AUTHOR_KINDS = [
  "administrator",
  "recovery-key",
  "link",
  "former",
  "phone",
  "mqtt",
  "visitor",
] as const;
