/** The English catalogues. The compiler checks each key in the code against them. */
export interface Catalogues {
  // The Pi and the page use these.
  problems: typeof import("../../locales/en/problems.json");

  // Only the page uses these.
}
