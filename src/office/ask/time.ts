import { HOUR_MS, MINUTE_MS, type Millis } from "../../base/time.ts";

/** Words for times in questions. */
export type TimeWord =
  | "today"
  | "yesterday"
  | "dayBefore"
  | "morning"
  | "afternoon"
  | "evening"
  | "night"
  /** "last", as in "the last 3 hours" */
  | "past"
  | "minute"
  | "hour"
  | "day"
  | "week"
  /** From Monday to Sunday */
  | "lastWeek"
  | "month"
  | "weekend"
  | "noon"
  | "am"
  | "pm"
  | Weekday;

type Weekday = (typeof WEEKDAYS)[number];
const WEEKDAYS = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"] as const;

/** A part of the past, in wall clock time. */
export interface TimeSpan {
  readonly fromMs: Millis;
  readonly toMs: Millis;
  /** "at 3 pm": the value at `fromMs` is meant. */
  readonly isMoment: boolean;
}

const UNITS_MS = {
  minute: MINUTE_MS,
  hour: HOUR_MS,
  day: 24 * HOUR_MS,
  week: 168 * HOUR_MS,
  month: 720 * HOUR_MS,
};
type Unit = keyof typeof UNITS_MS;
const isUnit = (word: TimeWord): word is Unit => Object.hasOwn(UNITS_MS, word);

/** The hours of the parts of a day. A night begins on the evening before. */
const PARTS = { morning: [6, 12], afternoon: [12, 18], evening: [18, 24], night: [-4, 7] } as const;
type Part = keyof typeof PARTS;
const isPart = (word: TimeWord): word is Part => Object.hasOwn(PARTS, word);

const NOON = 12;
const HOURS = 24;
/** "5 at night" is in the afternoon, "4 at night" before the morning. A guess. */
const NIGHT_HOUR_MIN = 5;
const HOUR_MINUTES = 60;

export interface TimeTerms {
  readonly words: readonly TimeWord[];
  /** "15:30" in minutes after midnight. */
  readonly clock?: number | undefined;
  readonly number?: number | undefined;
}

/**
 * The time that the words of a question mean. Undefined if they mean none. It can be in the future.
 *
 * Days begin at midnight in this machine's time zone.
 */
export function spanOf({ words, clock, number }: TimeTerms, nowMs: Millis): TimeSpan | undefined {
  if (words.includes("weekend")) {
    const sinceSaturday = daysBefore(["sat"], nowMs) ?? 0;
    return upTo(nowMs, localMs(nowMs, sinceSaturday, 0), localMs(nowMs, sinceSaturday - 2, 0));
  }
  // "Which day was warmest this week" is about the week.
  const [unit] = words.filter(isUnit).sort((one, other) => UNITS_MS[other] - UNITS_MS[one]);
  const part = words.find(isPart);
  const daysAgo = daysBefore(words, nowMs);
  const minutes = minutesOf({ words, clock, number }, part);
  if (minutes !== undefined) {
    // "At 7 last night" is on the evening before, "at 2 last night" is not.
    const isEvening = part === "night" && minutes >= NOON * HOUR_MINUTES;
    const atMs = localMs(nowMs, daysAgo ?? (isEvening ? 1 : 0), 0, minutes);
    return { fromMs: atMs, toMs: atMs + MINUTE_MS, isMoment: true };
  }
  if (part !== undefined) {
    const [from, to] = PARTS[part];
    return upTo(nowMs, localMs(nowMs, daysAgo ?? 0, from), localMs(nowMs, daysAgo ?? 0, to));
  }
  if (daysAgo !== undefined) {
    return upTo(nowMs, localMs(nowMs, daysAgo, 0), localMs(nowMs, daysAgo - 1, 0));
  }
  if (words.includes("lastWeek")) {
    const monday = (weekdayOf(nowMs) + WEEKDAYS.length - 1) % WEEKDAYS.length;
    // "Last week or this week"
    const toMs = words.includes("week") ? nowMs : localMs(nowMs, monday, 0);
    return upTo(nowMs, localMs(nowMs, monday + WEEKDAYS.length, 0), toMs);
  }
  if (unit === undefined) return undefined;
  const fromMs = nowMs - (number ?? 1) * UNITS_MS[unit];
  const isLong = unit === "week" || unit === "month" || (unit === "day" && number === undefined);
  const isMoment = !words.includes("past") && !isLong;
  return { fromMs, toMs: isMoment ? fromMs + MINUTE_MS : nowMs, isMoment };
}

/** "15:30", "3:30 pm", "3 pm", "3 in the afternoon": in minutes after midnight. */
function minutesOf({ words, clock, number }: TimeTerms, part: Part | undefined) {
  if (words.includes("noon") && clock === undefined) return NOON * HOUR_MINUTES;
  const isHour = words.includes("am") || words.includes("pm") || part !== undefined;
  const hours = isHour && number !== undefined && number <= HOURS ? number : undefined;
  const given = clock ?? (hours === undefined ? undefined : hours * HOUR_MINUTES);
  const isLate = words.includes("pm") || part === "afternoon" || part === "evening";
  if (given === undefined) return undefined;
  const isNight = part === "night" && given >= NIGHT_HOUR_MIN * HOUR_MINUTES;
  const isBeforeNoon = given < NOON * HOUR_MINUTES;
  return (isLate || isNight) && isBeforeNoon ? given + NOON * HOUR_MINUTES : given;
}

function daysBefore(words: readonly TimeWord[], nowMs: Millis): number | undefined {
  if (words.includes("dayBefore")) return 2;
  if (words.includes("yesterday")) return 1;
  const weekday = WEEKDAYS.findIndex((day) => words.includes(day));
  // "Warmer on Monday than today" is about Monday.
  if (weekday < 0) return words.includes("today") ? 0 : undefined;
  return (new Date(nowMs).getDay() - weekday + WEEKDAYS.length) % WEEKDAYS.length || 7;
}

function localMs(nowMs: Millis, daysAgo: number, hours: number, minutes = 0): Millis {
  const now = new Date(nowMs);
  const day = now.getDate() - daysAgo;
  return new Date(now.getFullYear(), now.getMonth(), day, hours, minutes).getTime();
}

/** A span that has begun ends now at the latest. */
export function upTo(nowMs: Millis, fromMs: Millis, toMs: Millis): TimeSpan {
  return { fromMs, toMs: fromMs < nowMs ? Math.min(nowMs, toMs) : toMs, isMoment: false };
}

/** How many midnights ago a time was. */
export function midnightsSince(atMs: Millis, nowMs: Millis): number {
  return Math.round((localMs(nowMs, 0, 0) - localMs(atMs, 0, 0)) / (HOURS * HOUR_MS));
}

/** "15:05" */
export function clockOf(atMs: Millis): string {
  const at = new Date(atMs);
  return [at.getHours(), at.getMinutes()].map((part) => String(part).padStart(2, "0")).join(":");
}

export function weekdayOf(atMs: Millis): number {
  return new Date(atMs).getDay();
}
