// Lists the translation catalogues. A catalogue is a JSON file of texts in `src/locales`.

/** The English catalogues. The compiler checks each key in the code against them. */
export interface Catalogues {
  // Only the Pi uses these.
  "alert-messages": typeof import("../../locales/en/alert-messages.json");
  answers: typeof import("../../locales/en/answers.json");

  // The Pi and the page use these.
  "rule-messages": typeof import("../../locales/en/rule-messages.json");
  "audit-events": typeof import("../../locales/en/audit-events.json");
  diagnoses: typeof import("../../locales/en/diagnoses.json");
  findings: typeof import("../../locales/en/findings.json");
  import: typeof import("../../locales/en/import.json");
  kinds: typeof import("../../locales/en/kinds.json");
  "next-changes": typeof import("../../locales/en/next-changes.json");
  "actuator-reasons": typeof import("../../locales/en/actuator-reasons.json");
  "problem-titles": typeof import("../../locales/en/problem-titles.json");
  problems: typeof import("../../locales/en/problems.json");
  references: typeof import("../../locales/en/references.json");
  refusals: typeof import("../../locales/en/refusals.json");
  settings: typeof import("../../locales/en/settings.json");
  "thermostat-states": typeof import("../../locales/en/thermostat-states.json");

  // Only the page uses these.
  access: typeof import("../../locales/en/access.json");
  conflicts: typeof import("../../locales/en/conflicts.json");
  "add-device": typeof import("../../locales/en/add-device.json");
  chart: typeof import("../../locales/en/chart.json");
  common: typeof import("../../locales/en/common.json");
  compare: typeof import("../../locales/en/compare.json");
  demo: typeof import("../../locales/en/demo.json");
  devices: typeof import("../../locales/en/devices.json");
  "history-space": typeof import("../../locales/en/history-space.json");
  mesh: typeof import("../../locales/en/mesh.json");
  network: typeof import("../../locales/en/network.json");
  people: typeof import("../../locales/en/people.json");
  report: typeof import("../../locales/en/report.json");
  "room-page": typeof import("../../locales/en/room-page.json");
  "take-room": typeof import("../../locales/en/take-room.json");
  "room-panel": typeof import("../../locales/en/room-panel.json");
  updates: typeof import("../../locales/en/updates.json");
  week: typeof import("../../locales/en/week.json");
}
