// Writes and translates refusals, which explain why a request was rejected. Like a diagnosis of a
// failing device, a refusal consists of a code, the values for its placeholders and an English
// text. The texts are in `locales/*/refusals.json`.

import type { BaseIssue } from "valibot";
import type { Catalogues } from "../language/catalogues.ts";
import type { LanguageCode } from "../language/languages.ts";
import type { WriteRefusal } from "../service.ts";
import type { InputMistake } from "../settings/mistake.ts";
import { type TextValues, translateCoded, writeCoded } from "./coded-text.ts";
import type { CodedDiagnosis, Diagnosis } from "./diagnosis.ts";

export type RefusalCode = keyof Catalogues["refusals"];

/** Creates the explanation for a `Refused` error. The value `reason` can be a nested diagnosis. */
export function refusal(code: RefusalCode, values: TextValues = {}): CodedDiagnosis {
  return writeCoded("refusals", code, values);
}

/** Translates a refusal. A plain text, or one with an unknown code, stays in English. */
export function refusalIn(language: LanguageCode, why: Diagnosis): string {
  return translateCoded("refusals", language, why);
}

/** Creates the error for a function that returns its refusal instead of throwing it. */
export function refusedWrite(
  status: WriteRefusal["status"],
  { text, ...codes }: CodedDiagnosis,
): WriteRefusal {
  return { status, detail: text, codes };
}

/** Turns a refusal into a mistake, which a form shows next to the field at `place`. */
export function mistakeAt(place: readonly string[], why: CodedDiagnosis): InputMistake {
  const figures = Object.entries(why.values).map(([name, value]) => [name, String(value)]);
  return { place, detail: why.text, type: why.code, figures: Object.fromEntries(figures) };
}

/**
 * Remembers the refusal for each Valibot issue, as an issue can hold a message but not our code.
 */
const refusalsByIssue = new WeakMap<object, CodedDiagnosis>();

/** Creates the message for a check in a request's schema. `refusalOfIssue` returns its code. */
export function refusalMessage(code: RefusalCode, values: TextValues = {}) {
  return (issue: object): string => {
    const why = refusal(code, values);
    refusalsByIssue.set(issue, why);
    return why.text;
  };
}

/**
 * Returns the refusal for a failed check, so that a form can show it in the user's language.
 * Returns undefined for failures that the dashboard's forms can't cause.
 */
export function refusalOfIssue(issue: BaseIssue<unknown>): CodedDiagnosis | undefined {
  const known = refusalsByIssue.get(issue);
  if (known !== undefined) return known;

  const { type, input, requirement: limit } = issue;
  if (input === "") return refusal("text-empty");
  if (typeof limit !== "number" || Array.isArray(input)) return undefined;
  if (type === "max_length") return refusal("text-too-long", { limit });
  if (type === "min_value") return refusal("number-too-low", { limit });
  return type === "max_value" ? refusal("number-too-high", { limit }) : undefined;
}
