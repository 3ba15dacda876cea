import type { RuleMeaning } from "./class-or-rules.ts";
import type { Sentence } from "./sentence.ts";

const VERB = /^(?:do|does|would|is|are|esta|ta)$/;
const FOR_NUMBER = /\b(?:how|quao|quant[oa]s?)\b/;

/**
 * "Is it healthy to sit in the lab with this air" gets no yes or no, because not all of it is
 * understood. A bare number would not help, so the answer also says if the value is comfortable.
 */
export function withVerdict<Part extends RuleMeaning>(part: Part, said: Sentence): Part {
  const { intent } = part;
  if (intent.type !== "reading" || intent.where.scope !== "rooms") return part;
  if (intent.is !== undefined || intent.limit !== undefined) return part;
  return asksOpinion(said) ? { ...part, intent: { ...intent, isRated: true } } : part;
}

function asksOpinion(said: Sentence): boolean {
  if (said.has("how", "which", "howMany") || said.matches(FOR_NUMBER)) return false;
  // "Is the lab at 21" asks for the number, but "is 35% too low" does not.
  if (said.has("number") && !said.matches(/^too\b|^lot$/)) return false;
  return said.has("should", "or", "why") || said.matches(VERB) || said.matches(/\bworr/);
}
