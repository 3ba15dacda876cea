// Faults describe what is wrong as a type and some values ("figures") instead of as a sentence, so
// that they can be shown in any language. `problem-types.ts` lists the types.

import type { Catalogues } from "../language/catalogues.ts";
import type { TextValues } from "./coded-text.ts";
import { type Diagnosis, type DiagnosisCodes, diagnosisFields, withCodes } from "./diagnosis.ts";
import type { Figures, FiguresOf, ProblemType } from "./problem-types.ts";

/** Something that a driver or a service finds wrong. With its subject, it becomes a `Problem`. */
export interface Fault {
  /** A `ProblemType`, or a type that only a newer Pi knows. */
  readonly type: string;
  readonly figures: Figures;
  /** The codes for translating the figure `detail` or `reason`, which is in English. */
  readonly diagnosis?: DiagnosisCodes;
  /**
   * The English sentence from the reporting Pi, which is shown if this Pi doesn't know the type.
   */
  readonly text?: string;
}

/**
 * Creates a fault, as in `fault("battery-low", { percent: 3 })`. The compiler checks that it has
 * the figures that its type needs. A type without figures takes no second argument.
 */
export function fault<Type extends ProblemType>(
  type: Type,
  ...[figures]: keyof FiguresOf<Type> extends never ? [] : [FiguresOf<Type>]
): Fault {
  const given: TextValues = figures ?? {};

  // The figure `detail` or `reason` can be a diagnosis: an object with an English text and the
  // codes for translating it. Figures must be plain values, so the text becomes the figure, and the
  // codes go into `diagnosis`.
  const name = "detail" in given ? "detail" : "reason";
  const explanation = given[name];
  if (typeof explanation !== "object") return { type, figures: given as Figures };

  const inEnglish = { ...given, [name]: explanation.text } as Figures;
  return { type, figures: inEnglish, ...diagnosisFields(explanation) };
}

type WithoutPlural<Key> = Key extends `${infer Name}_${string}` ? Name : Key;
/** The name of one of a Pi's limits, which is the key of its advice in `problems.json`. */
export type Limit = WithoutPlural<keyof Catalogues["problems"]["limits"]>;

/** Creates the fault of a Pi that has reached a limit. `figures` fill the limit's advice. */
export function limitFault(limit: Limit, figures: Figures = {}): Fault {
  return { type: "limit-reached", figures: { limit, ...figures } };
}

/** Returns the diagnosis in a fault's figure `detail` or `reason`. No type of fault has both. */
export function diagnosisOfFault({ figures, diagnosis }: Fault): Diagnosis {
  return withCodes(String(figures.detail ?? figures.reason), diagnosis);
}

/** Marks an actuator's fault, so that its sentence warns that the relay may still be on. */
export function whileMaybeOn(original: Fault): Fault {
  return { ...original, figures: { ...original.figures, may_be_on: 1 } };
}

/** Whether a fault has one of these types. Unlike `===`, this lets the compiler catch a typo. */
export function isOfType({ type }: Pick<Fault, "type">, ...types: readonly ProblemType[]): boolean {
  return types.some((candidate) => candidate === type);
}
