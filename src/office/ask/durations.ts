import { hasAgoBefore, hasPastTense, isCount, isOneOf, type Term } from "./term.ts";

/** "We have been here", "a 2 hour workshop" */
const TAKES_TIME = /^(?:(?:ive|weve|we have) been|another|a)$/;

/**
 * Makes fillers of the times that only say how long something takes: "we have been here for 2
 * hours", "a room for 20 minutes". They would be read as a part of the past.
 */
export function withoutDurations(terms: readonly Term[]): readonly Term[] {
  const isPresent = ({ tags, text }: Term) =>
    isOneOf(tags, "be", "should", "find", "self") || TAKES_TIME.test(text);
  const isPast = ({ tags, time }: Term) =>
    time === "past" || isOneOf(tags, "ago", "since", "than", "mean", "most", "howLong", "trend");
  const isEarlier = terms.some(isPast) || hasPastTense(terms) || hasAgoBefore(terms);
  // "I need the CO2 for 24 hours"
  const isHistory =
    terms.some(({ tags }) => tags.includes("kind")) &&
    !terms.some(({ text }) => /(?: been|^another|^is|^more)$/.test(text));
  if (isEarlier || isHistory || !terms.some(isPresent)) return terms;
  const durations = terms.flatMap((term, at) => {
    if (term.time !== "minute" && term.time !== "hour") return [];
    const count = terms.slice(Math.max(0, at - 2), at).find((one) => isCount(one, terms));
    const before = terms[terms.indexOf(count ?? term) - 1];
    // "In 10 minutes", "for more than an hour"
    return before && isOneOf(before.tags, "within", "limit") ? [] : [term, count];
  });
  return terms.map((term) =>
    durations.includes(term) ? { text: term.text, tags: ["filler"] } : term,
  );
}
