// The addresses of all help links. test/dashboard/manual.test.ts follows each of them.

export const MANUAL_HREF = "/manual/";

/** The page of the manual, and its section, that explains each part of the dashboard. */
export const HELP_PAGES = {
  // Views, by their name in `PageRoute`
  office: "rooms.html",
  room: "heating.html",
  people: "people.html",
  compare: "rooms.html#compare-all-rooms",
  report: "alerts.html#read-the-weekly-report",
  problems: "problems.html",
  devices: "wireless.html",
  device: "device-settings.html",
  "add-device": "#add-devices",
  network: "networks.html#the-offices-networks",
  pis: "operations.html#read-the-pis-page",
  pi: "operations.html",
  "add-pi": "getting-started.html#4-add-the-second-pi",

  // Settings pages
  general: "operations.html",
  hours: "heating.html#set-the-working-hours",
  presence: "people.html",
  rules: "rules.html",
  alerts: "alerts.html#send-notifications",
  integrations: "integrations.html",
  access: "accounts.html",

  // Sections within a view
  chips: "wiring.html#look-up-a-chip",
  certificate: "security.html#sign-in-over-https",
  privacy: "security.html#what-is-stored-about-people",
  updates: "operations.html#update-watercooler",
  backups: "operations.html#back-up-and-restore",
} as const;

export type HelpTopic = keyof typeof HELP_PAGES;

export function helpHref(topic: HelpTopic): string {
  return MANUAL_HREF + HELP_PAGES[topic];
}

/** Returns the URL of the manual's section about a type of problem. */
export function problemHelpHref(type: string): string {
  return `${MANUAL_HREF}problems.html#${type}`;
}
