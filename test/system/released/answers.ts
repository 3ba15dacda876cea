// Asks a Pi of any version about its office.

import type { SavedPi } from "./saved-pi.ts";

/** The documents that a Pi has returned, by their paths below /v1/. */
export type Answers = Readonly<Record<string, unknown>>;

const RESOURCES = [
  "administrators",
  "sessions",
  "tokens",
  "audit-log",
  "nodes",
  "devices",
  "rooms",
  "people",
  "network",
  "office-file",
  "thermostats",
  "targets/meeting-room/co2",
  "plan",
  "alerts",
  "silences",
  "resolved-alerts",
  "exclusions",
  "imports",
];

const SERIES = [
  "room=lab&kind=temperature",
  "room=store&kind=temperature",
  "room=studio&kind=temperature",
  "room=meeting-room&kind=temperature",
  "room=lab&kind=humidity",
  "room=store&kind=humidity",
  "room=meeting-room&kind=booked",
  "device=radiator&kind=temperature",
  "device=shelf&kind=Tank level",
];

const PERIODS = [
  "step=1h&from=2026-12-27T00:00:00Z&to=2026-12-29T09:00:00Z",
  "step=1min&from=2026-12-29T09:00:00Z&to=2026-12-29T09:12:00Z",
];

/** Leaves out the routes and the measurement that the Pi's version doesn't have. */
export async function readAnswers(pi: SavedPi): Promise<Answers> {
  const charts = SERIES.flatMap((series) => PERIODS.map((period) => `history?${series}&${period}`));
  const answers: Record<string, unknown> = {};
  for (const path of [...RESOURCES, ...charts]) {
    const reply = await pi.ask(`/v1/${path}`);
    const document = await reply?.json();
    if (reply?.ok) answers[path] = document;
  }
  return answers;
}
