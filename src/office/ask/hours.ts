import { isHour, type Term } from "./term.ts";

/** Nobody asks about an earlier hour without "am". A guess. */
export const EARLIEST_HOUR = 7;
export const NOON = 12;
/** "At 21" is a temperature, "at 14" a time. A guess. */
export const WARM = 19;

/** Between two hours */
const TO = /^(?:to|til|till|until|as)$/;

/** The two hours of the day in "from 9 to 12" or "yesterday 9 to 12". Otherwise none. */
export function hoursIn(terms: readonly Term[], limitTerm: Term | undefined): readonly number[] {
  const isNumber = (at: number) => terms[at]?.tags.includes("number") === true;
  const hasTime = terms.some(({ time }) => time !== undefined);
  const from = terms.findIndex(
    ({ tags, text }, at) =>
      tags.includes("range") || (TO.test(text) && hasTime && isNumber(at - 1) && isNumber(at + 1)),
  );
  const start = terms[from]?.tags.includes("range") ? from : from - 1;
  const [first, last] = terms
    .filter((term, at) => at >= start && isHour(term) && term !== limitTerm)
    .map(({ time, text }) => (time === "noon" ? NOON : Number(text)));
  if (from < 0 || first === undefined || last === undefined) return [];
  // "From 2 to 5" is in the afternoon, and "between 9 and 5" ends there.
  const hours = [first, last].map((hour) => (hour < EARLIEST_HOUR ? hour + NOON : hour));
  return hours.every((hour) => hour < WARM) ? hours : [];
}
