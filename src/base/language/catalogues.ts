/** The English catalogues. The compiler checks each key in the code against them. */
export interface Catalogues {
  // Only the Pi uses these.
  "alert-messages": typeof import("../../locales/en/alert-messages.json");
  answers: typeof import("../../locales/en/answers.json");

  // The Pi and the page use these.
  advice: typeof import("../../locales/en/advice.json");
  deeds: typeof import("../../locales/en/deeds.json");
  findings: typeof import("../../locales/en/findings.json");
  kinds: typeof import("../../locales/en/kinds.json");
  leaving: typeof import("../../locales/en/leaving.json");
  "output-reasons": typeof import("../../locales/en/output-reasons.json");
  "problem-titles": typeof import("../../locales/en/problem-titles.json");
  problems: typeof import("../../locales/en/problems.json");
  "thermostat-states": typeof import("../../locales/en/thermostat-states.json");

  // Only the page uses these.
}
