import { isHalf, isOneOf, isPartOfDay, isUnit, type Term } from "./term.ts";
import type { TimeWord } from "./time.ts";

/** Nobody asks about an earlier hour without "am". A guess. */
const EARLIEST_HOUR = 7;
/** "5 at night" is in the afternoon, "4 at night" before the morning. A guess. */
const NIGHT_HOUR_MIN = 5;
/** "At 21" is a temperature, "at 14" a time. A guess. */
const WARM = 19;
const NOON = 12;
const HOURS = 24;
const HOUR_MINUTES = 60;

/** Between two hours */
const TO = /^(?:to|til|till|until|as|ate as)$/;
/** "9", "9:30", "9.30" */
const HOUR = /^([01]?\d|2[0-4])(?:[:.]([0-5]\d))?$/;

/** A time of day in a question. */
export interface Hour {
  readonly term: Term;
  /** After midnight: 9.5 is 09:30. The end of a range can be on the next day, above 24. */
  readonly hours: number;
}

interface WrittenHour extends Hour {
  /** False if it may be twelve hours later: "at 3". */
  readonly isExact: boolean;
  /** False if the number may be something else. */
  readonly isTime: boolean;
}

/** The times of day in a question: one for "at 9", two for "from 9 to 12", otherwise none. */
export function hoursIn(terms: readonly Term[], limitTerm: Term | undefined): readonly Hour[] {
  const written = terms.flatMap((term, at) => (term !== limitTerm && writtenHour(terms, at)) || []);
  const range = rangeOf(written, terms);
  if (range !== undefined) return range;
  const named = written.filter((hour) => hour.isTime || isAfterAt(hour, terms));
  // "After lunch, at 2:30"
  const one = named.find(({ term }) => term.time !== "noon") ?? named[0];
  return one === undefined ? [] : [{ term: one.term, hours: likelyHours(one, terms) }];
}

function writtenHour(terms: readonly Term[], at: number): WrittenHour | undefined {
  const [term, next] = terms.slice(at);
  if (term?.time === "noon") return { term, hours: NOON, isExact: true, isTime: true };
  const [, hour, minutes = 0] = HOUR.exec(term?.text ?? "") ?? [];
  if (term === undefined || hour === undefined || term.rooms !== undefined) return undefined;
  const isClock = term.tags.includes("clock");
  if (isUnit(next) && !isClock) return undefined;
  const hours = Number(hour) + Number(minutes) / HOUR_MINUTES;
  if (isHalf(next)) return { term, hours: withHalf(hours, next), isExact: true, isTime: true };
  const after = terms
    .slice(at + 1, at + 4)
    .find(({ tags }) => !isOneOf(tags, "filler", "within", "here"));
  const isExact = hour.startsWith("0") || hours >= NOON + 1;
  return { term, hours, isExact, isTime: isClock || isPartOfDay(after) };
}

/** "12 am" is midnight, but "12h" is noon. */
function withHalf(hours: number, half: Term | undefined): number {
  if (half?.time === "pm") return (hours % NOON) + NOON;
  return half?.text === "am" ? hours % NOON : hours;
}

/** "At 11", but not "set it at 18". */
function isAfterAt({ term, hours }: Hour, terms: readonly Term[]): boolean {
  const before = terms[terms.indexOf(term) - 1]?.tags ?? [];
  if (!isOneOf(before, "at", "since", "order")) return false;
  const isTarget = terms.some(({ tags }) => isOneOf(tags, "set", "target"));
  return terms.some(isPartOfDay) || (hours < WARM && !isTarget);
}

/** Decides between the morning and the afternoon. */
function likelyHours({ term, hours, isExact }: WrittenHour, terms: readonly Term[]): number {
  const has = (...words: readonly TimeWord[]) =>
    terms.some(({ time }) => time !== undefined && words.includes(time));
  if (isExact || has("morning", "earlyHours")) return hours;
  const early = hours % NOON;
  if (has("night")) return early < NIGHT_HOUR_MIN ? early : early + NOON;
  // "Who stayed after 7 yesterday"
  const isStaying = (["stayed", "who"] as const).every((tag) =>
    terms.some(({ tags }) => tags.includes(tag)),
  );
  // "At 6" is in the evening, and "at 6:00" in the morning.
  const earliest = term.tags.includes("clock") ? NIGHT_HOUR_MIN : EARLIEST_HOUR;
  const isLate = early < earliest || has("afternoon", "evening") || isStaying;
  return isLate ? early + NOON : hours;
}

function rangeOf(all: readonly WrittenHour[], terms: readonly Term[]): readonly Hour[] | undefined {
  const [first, last] = all.slice(-2);
  if (first === undefined || last === undefined || !isRange(first, last, terms)) return undefined;
  // "Between 8 and 10 pm"
  const apart = last.hours - first.hours;
  const isByEnd = !first.isExact && last.isExact && apart > 0;
  const from = isByEnd ? first.hours + (apart > NOON ? NOON : 0) : likelyHours(first, terms);
  // The end is the next time at which a clock shows this hour.
  const cycle = last.isExact ? HOURS : NOON;
  const length = (last.hours - from + HOURS) % cycle || cycle;
  return [
    { term: first.term, hours: from },
    { term: last.term, hours: from + length },
  ];
}

/** "From 9 to 12" and "yesterday 9 to 12", but not "between 20 and 22 degrees". */
function isRange(first: WrittenHour, last: WrittenHour, terms: readonly Term[]): boolean {
  const isTime = first.isTime || last.isTime;
  if (!isTime && Math.max(first.hours, last.hours) >= WARM) return false;
  const before = terms.slice(0, terms.indexOf(first.term));
  if (before.some(({ tags }) => tags.includes("range"))) return true;
  const isTo = TO.test(terms[terms.indexOf(last.term) - 1]?.text ?? "");
  return isTo && (isTime || terms.some(({ time }) => time !== undefined));
}
