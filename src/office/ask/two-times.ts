import type { Sentence } from "./sentence.ts";
import { isDay, isOneOf, isPartOfDay, type Term } from "./term.ts";

const JOINT = /^(?:and|with|e|com)$/;

/**
 * Makes two questions of one about two times: "was it colder on Monday than on Friday", "CO2 at 9
 * and at 11". Undefined if it has no two times, or compares with the present.
 */
export function forEachTime(said: Sentence): readonly Sentence[] | undefined {
  const { terms } = said;
  if (said.has("range", "since", "future")) return undefined;
  const timesIn = (from: number, to?: number) => said.only(terms.slice(from, to)).timeTerms;
  const at = terms.findIndex(
    ({ tags, text }, at) =>
      (isOneOf(tags, "than", "or") || JOINT.test(text)) &&
      [timesIn(0, at), timesIn(at + 1)].every((times) => said.only(times).span !== undefined),
  );
  if (at < 0) return undefined;
  const [first, second] = [timesIn(0, at), timesIn(at + 1)];
  const rest = terms.filter((term) => !first.includes(term) && !second.includes(term));
  // "Lab yesterday and kitchen today" are two questions of their own.
  const isInBoth = (has: (term: Term) => unknown) =>
    terms.slice(0, at).some(has) && terms.slice(at + 1).some(has);
  if (isInBoth(({ rooms }) => rooms) || isInBoth(({ kind }) => kind)) return undefined;
  const isCompared = said.has("comparative", "than") && said.limit === undefined;
  // Other rules compare today with the same time of an earlier day. Noise changes too fast for
  // that, so "was it noisier yesterday than today" gets both averages.
  const isToday = [first, second].some((times) => times.every(({ time }) => time === "today"));
  if (isCompared && isToday && !(said.isPastTense && said.kind === "sound")) return undefined;
  const asked = isCompared ? askingForMean(rest) : rest;
  const both = [withDayOf(second, first), withDayOf(first, second)].map(
    (times) => said.only([...asked, ...times]).withoutYesNo,
  );
  // At night, "this morning" is the last morning. So "yesterday morning" is the one before it.
  const isSame = new Set(both.map(({ span }) => `${span?.fromMs} ${span?.toMs}`)).size === 1;
  return isSame ? both.map((one) => one.only(one.terms.map(dayEarlier))) : both;
}

function dayEarlier(term: Term): Term {
  return term.time === "yesterday" ? { ...term, time: "dayBefore" } : term;
}

/** "Colder" becomes "average temperature". */
function askingForMean(terms: readonly Term[]): readonly Term[] {
  const plain = terms.flatMap((term): readonly Term[] => {
    if (term.kind !== undefined) return [{ text: term.text, tags: ["kind"], kind: term.kind }];
    return isOneOf(term.tags, "than", "most", "trend") ? [] : [term];
  });
  return [...plain, { text: "", tags: ["mean"] }];
}

/** "Yesterday at 9 and at 11": both are yesterday. "This morning" has its own day. */
function withDayOf(others: readonly Term[], times: readonly Term[]): readonly Term[] {
  const isWithinDay = (term: Term) =>
    isPartOfDay(term)
      ? !/^(?:this|last|d?esta|hoje|ontem|yesterday|tonight)/.test(term.text)
      : [undefined, "am", "pm", "noon"].includes(term.time);
  return times.every(isWithinDay) ? [...times, ...others.filter(isDay)] : times;
}
