import { meaningOf } from "./by-class.ts";
import { hasNoClass, isSameType, type Knowledge, kindOf, SHORT_MAX } from "./class-or-rules.ts";
import type { Classified } from "./classifier.ts";
import type { Intent } from "./intent.ts";
import { matters } from "./rule.ts";
import type { Sentence } from "./sentence.ts";
import type { Term } from "./term.ts";

/** A question with at most this many words is short. */
const PLAIN_MAX = 4;
/** The classifier is less sure of short questions, so this confidence confirms them. */
const SHORT_CONFIRMED_MIN = 0.25;
/** From this confidence on, the classifier confirms the rules. Measured on 2,100 judged answers. */
const CONFIRMED_MIN = 0.95;

/** Short questions for these need no confirmation, because the answers say what they list. */
const LISTS: readonly Intent["type"][] = ["occupancy", "nodes", "away", "arrivals", "target"];

const JOINT = /^(?:and|but|with|while|if|only|mas|com|enquanto|unic[oa])$/;

const VAGUE_TIME = /^(?:early|late|recently|lately|shortly|during|cedo|durante)$/;
const PRESENT = /^(?:is|are|(?:right )?now|esta|estao|agora)$/;

/**
 * True if the classifier finds the same meaning as the rules. The rules alone can explain all words
 * and still be wrong.
 */
export function isConfirmed(
  found: Classified,
  intent: Intent,
  said: Sentence,
  { lexicon, nowMs }: Knowledge,
): boolean {
  // "Is reception open" might not be about a door or window.
  if (kindOf(intent) === "contact" && !said.has("kind", "window")) return false;
  if (hasUnclearTime(said, intent)) return false;
  const isShort = said.terms.filter(matters).length <= SHORT_MAX && said.terms.length <= PLAIN_MAX;
  if (isShort && (hasNoClass(intent) || LISTS.includes(intent.type))) return true;
  if (!isShort && hasDetails(said)) return false;
  // "Is anybody there" and "is it free" are two classes.
  const same = [[found.name, found.confidence] as const, ...found.others].filter(([name]) => {
    const meant = meaningOf(name, lexicon, said, nowMs);
    if (meant === undefined || !isSameType(meant, intent)) return false;
    // "Driest room" has no class of its own.
    return isShort || kindOf(meant) === kindOf(intent);
  });
  const sure = same.reduce((sum, [, confidence]) => sum + confidence, 0);
  return sure >= (isShort ? SHORT_CONFIRMED_MIN : CONFIRMED_MIN);
}

/** Words that change a question but not its class, so the classifier can't confirm them. */
function hasDetails(said: Sentence): boolean {
  const isJoint = ({ text }: Term, at: number) => at > 0 && JOINT.test(text);
  return said.has("number", "not", "or", "except", "order", "mean") || said.terms.some(isJoint);
}

/** True if the rules may misread the time: "was anybody in early", "warmer than the hall was". */
function hasUnclearTime(said: Sentence, intent: Intent): boolean {
  if (!("span" in intent) || intent.span === undefined) return false;
  // "The busiest room": now, or usually?
  if (intent.type === "periods" && said.matches(/^busiest$/) && !said.has("time")) return true;
  const isCompared = intent.type === "past" && /^(?:nowOverThen|thenOverNow)$/.test(intent.form);
  return said.matches(VAGUE_TIME) || (!isCompared && said.isPastTense && said.matches(PRESENT));
}
