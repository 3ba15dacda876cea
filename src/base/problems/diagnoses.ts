// Writes and translates diagnoses, which explain why a driver or an integration is failing. Their
// texts are in `locales/*/diagnoses.json`.

import { cutToBytes, utf8 } from "../bytes/bytes.ts";
import type { Catalogues } from "../language/catalogues.ts";
import type { LanguageCode } from "../language/languages.ts";
import { type TextValues, translateCoded, writeCoded } from "./coded-text.ts";
import type { CodedDiagnosis, Diagnosis } from "./diagnosis.ts";

export type DiagnosisCode = keyof Catalogues["diagnoses"];

/** The maximum size of a diagnosis's English text in a replicated record. */
export const DIAGNOSIS_BYTES_MAX = 300;
const ELLIPSIS = "…";

const bytesOf = (text: string) => utf8(text).length;

/**
 * Creates a diagnosis from the key of its text and the values for that text's placeholders. Values
 * aren't translated, so they must be names, numbers or a third party's words. One value may be
 * another diagnosis.
 *
 * If the text is too long for a record, its longest value is shortened, so that the instructions at
 * the end survive.
 */
export function diagnose(code: DiagnosisCode, values: TextValues = {}): CodedDiagnosis {
  const whole = writeCoded("diagnoses", code, values);
  const excess = bytesOf(whole.text) - DIAGNOSIS_BYTES_MAX;
  if (excess <= 0) return whole;

  // Find the longest value, and how much of it fits once the excess is removed.
  const [name, longest] = Object.entries(whole.values)
    .map(([key, value]) => [key, String(value)] as const)
    .reduce((left, right) => (bytesOf(right[1]) > bytesOf(left[1]) ? right : left), ["", ""]);
  const bytesLeft = bytesOf(longest) - excess - bytesOf(ELLIPSIS);
  if (bytesLeft < 0) return { ...whole, text: cutToBytes(whole.text, DIAGNOSIS_BYTES_MAX) };

  const shortened = cutToBytes(longest, bytesLeft) + ELLIPSIS;
  return writeCoded("diagnoses", code, { ...values, [name]: shortened });
}

/** Translates a diagnosis. A plain text, or one with an unknown code, stays in English. */
export function diagnosisIn(language: LanguageCode, diagnosis: Diagnosis): string {
  return translateCoded("diagnoses", language, diagnosis);
}
