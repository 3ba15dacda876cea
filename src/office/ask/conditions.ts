import type { RoomCondition } from "./intent.ts";
import { kindOfValue } from "./rule.ts";
import type { Sentence } from "./sentence.ts";
import type { Tag, Term } from "./term.ts";

/** All conditions of a question. */
export function conditionsOf(said: Sentence): readonly RoomCondition[] {
  const { terms } = said;
  let isNot = false;
  const found: RoomCondition[] = [];
  for (const [at, term] of terms.entries()) {
    const has = (...tags: readonly Tag[]) => tags.some((tag) => term.tags.includes(tag));
    const numbers = terms.slice(at + 1).filter(({ tags }) => tags.includes("number"));
    // "Under 22 degrees with good air": 22 is no CO2.
    const meant = said.first("kind")?.kind ?? kindOfValue(Number(numbers[0]?.text));
    const kind = term.kind ?? meant ?? said.kind;
    // "I'm freezing, which room is free"
    if (has("quality") && terms[at - 1]?.tags.includes("self")) continue;
    if (has("not", "except")) isNot = true;
    if (has("range")) {
      const [low, high] = numbers.map(({ text }) => said.inCelsius(Number(text)));
      if (kind === undefined || low === undefined || high === undefined) continue;
      found.push(
        { kind, side: "above", limit: low, isNot },
        { kind, side: "below", limit: high, isNot },
      );
    } else if (has("limit", "comparative") && kind !== undefined && term.side !== undefined) {
      const limit = limitAfter(terms, at);
      const than = terms.slice(at + 1).find(({ rooms }) => rooms?.length === 1)?.rooms?.[0];
      if (limit !== undefined) {
        found.push({ kind, side: term.side, limit: said.inCelsius(limit), isNot });
      } else if (than !== undefined && said.has("than")) {
        found.push({ kind, side: term.side, than, isNot });
      }
    } else if (has("quality", "level") && kind !== undefined && term.side !== undefined) {
      found.push({ kind, side: term.side, isNot });
    } else if (has("free", "nobody", "taken", "anyone") && !has("filler", "most")) {
      // "Sem ninguém": two negations are one.
      const isFree = has("nobody") || has("free") !== isNot;
      found.push({ occupied: isFree ? "free" : "taken" });
    } else continue;
    isNot = false;
  }
  return found;
}

/** 25 in "warmer than 25 degrees". */
function limitAfter(terms: readonly Term[], at: number): number | undefined {
  const next = terms
    .slice(at + 1)
    .find(({ tags }) => !tags.some((tag) => tag === "than" || tag === "filler" || tag === "kind"));
  return next?.tags.includes("number") ? Number(next.text) : undefined;
}
