import type { Intent } from "./intent.ts";
import type { Sentence } from "./sentence.ts";

/** The answers with measured values of now. */
const VALUES: readonly Intent["type"][] = [
  ...(["reading", "room", "extreme", "compare", "matching", "comfort"] as const),
];
/** The answers with a state of now. */
const STATES: readonly Intent["type"][] = [
  ...VALUES,
  ...(["who", "away", "arrivals", "occupancy", "find", "trend", "since"] as const),
  ...(["left-on", "rooms", "place", "advice", "target"] as const),
];

/**
 * Whether an answer would be about now, but the question is not: "how noisy did it get", "how many
 * times was it open". No answer is better than such a one.
 */
export function isOfOtherTime(said: Sentence, intent: Intent): boolean {
  if (intent.type === "trend" && intent.isSinceOpening) return false;
  if (said.has("howOften")) return STATES.includes(intent.type);
  if (!said.isPastTense) return false;
  if (said.isBeforeToday) return STATES.includes(intent.type);
  // "Did somebody leave the lights on" asks if they are on.
  if (intent.type === "reading") return intent.kind !== "light" && intent.kind !== "contact";
  // "Did everybody leave" asks who is in, "who was in" does not.
  if (intent.type === "who" || intent.type === "occupancy") return said.isAboutState;
  return VALUES.includes(intent.type);
}

/** Holidays, months, seasons and years, which are not understood. */
const LONG_AGO = new RegExp(
  "\\b(?:years?|summer|autumn|winter|january|february|march|april|june|july|august|september|" +
    "christmas|easter|natal|pascoa|" +
    "october|november|december|anos?|verao|outono|inverno|janeiro|fevereiro|marco|abril|maio|" +
    "junho|julho|agosto|setembro|outubro|novembro|dezembro)\\b",
);

/** "How hot did it get last summer": not understood. Undefined if the question has no such time. */
export function longAgo(said: Sentence, intent: Intent): Intent | undefined {
  if (!("span" in intent)) return undefined;
  const time = said.terms.find(({ text }) => LONG_AGO.test(text));
  return time && { type: "unknown", words: [time.text], place: false };
}
