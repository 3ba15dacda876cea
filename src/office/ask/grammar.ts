import type { Intent } from "./intent.ts";
import { ANYWHERE, type QuestionRule, VALUE } from "./rule.ts";
import { MATCHING_RULE } from "./rule-matching.ts";
import { ADVICE_RULES } from "./rules-advice.ts";
import { NODE_RULES } from "./rules-nodes.ts";
import { OFFICE_RULES } from "./rules-office.ts";
import { PEOPLE_RULES } from "./rules-people.ts";
import { PERIOD_RULES } from "./rules-periods.ts";
import { REQUEST_RULES } from "./rules-requests.ts";
import { VALUE_RULES } from "./rules-values.ts";
import type { Sentence } from "./sentence.ts";
import { isOfOtherTime } from "./tense.ts";
import type { Term } from "./term.ts";
import { unusedBy } from "./unused.ts";

/** All kinds of questions. If several leave equally few words over, the first one is meant. */
const RULES: readonly QuestionRule[] = [
  ...REQUEST_RULES,
  ...PERIOD_RULES,
  ...VALUE_RULES,
  ...PEOPLE_RULES,
  ...ADVICE_RULES,
  ...NODE_RULES,
  ...OFFICE_RULES,
  MATCHING_RULE,
];

export interface Understood {
  readonly intent: Intent;
  /** The words that the meaning does not explain. */
  readonly left: readonly Term[];
}

/** "Is the air dry" is not about CO2. */
const AIR = /^ai?r$/;

const ONLY_NOW: Intent = { type: "unknown", words: [], place: false, isOnlyNow: true };

function isBetter(left: readonly Term[], than: Understood | undefined): boolean {
  return than === undefined || left.length < than.left.length;
}

/** Finds the rule that explains most of a question. */
export function understand(said: Sentence): Understood | undefined {
  let best: Understood | undefined;
  let onlyNow: Understood | undefined;
  for (const rule of RULES) {
    const { needs, takes = [], takesAll, isAlone, isOneKind, applies, means } = rule;
    if (!needs.every((tags) => said.has(...tags)) || applies?.(said) === false) continue;
    const known = new Set([...ANYWHERE, ...needs.flat(), ...takes]);
    // "Today" does not matter in a question about now. Yesterday does.
    const isKnown = ({ tags, time, kind, text }: Term) =>
      kind !== undefined &&
      !(AIR.test(text) && said.has("quality", "degree") && said.kind === "humidity") &&
      kind !== said.kind &&
      isOneKind !== false
        ? tags.some((tag) => tag !== "kind" && known.has(tag) && !VALUE.includes(tag))
        : tags.some((tag) => known.has(tag)) || (time !== undefined && !said.isPast);
    const intent = means(said);
    const unused = takesAll ? [] : unusedBy(said, intent);
    const left = takesAll
      ? []
      : said.terms.filter((term) => !isKnown(term) || unused.includes(term));
    if (isAlone && left.length > 0) continue;
    if (isOfOtherTime(said, intent)) {
      // The time is understood too.
      const others = left.filter(({ time }) => time === undefined);
      if (isBetter(others, onlyNow)) onlyNow = { intent: ONLY_NOW, left: others };
    } else if (isBetter(left, best)) best = { intent, left };
  }
  // The past is known, but a part of the time is not understood.
  if (best?.intent.type === "past" && best.left.every(({ time }) => time)) return best;
  return onlyNow !== undefined && isBetter(onlyNow.left, best) ? onlyNow : best;
}
