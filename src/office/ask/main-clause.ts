import { wordsOf } from "./words.ts";

/** The first words of a question, in English and Portuguese, without accents. */
const ASKING = new RegExp(
  "^(?:(?:so|but|and|mas|e) )?(?:is|are|was|has|have|did|does|do|should|can|any|anyone|anybody|" +
    "how|hows|what|whats|which|who|whos|where|wheres|when|why|since when|" +
    "quem|qual|quais|quant[oa]s?|quando|onde|como|ha|tem|devo|posso|ainda|algum|alguem)\\b",
);

export interface Clauses {
  readonly question: string;
  /** All other clauses. */
  readonly remark: string;
}

/**
 * Separates a question from the reason for it: "ordering pizza, how many of us are here". Undefined
 * unless the text has one question and something else.
 */
export function mainClause(text: string): Clauses | undefined {
  const clauses = clausesOf(text);
  const [question, ...more] = clauses.filter(isAsking);
  if (question === undefined || more.length > 0 || clauses.length < 2) return undefined;
  return { question, remark: clauses.filter((clause) => clause !== question).join(" ") };
}

export function clausesOf(text: string): readonly string[] {
  return text.split(/(?<=[,.;:!?]| -)\s+/).filter((one) => wordsOf(one).length > 0);
}

export function isAsking(clause: string): boolean {
  return /\?\W*$/.test(clause) || ASKING.test(wordsOf(clause).join(" "));
}
