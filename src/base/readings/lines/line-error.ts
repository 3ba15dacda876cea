// The errors that explain why a line of text couldn't be parsed into readings.

import { type DiagnosisCode, diagnose } from "../../problems/diagnoses.ts";
import type { CodedDiagnosis, Diagnosis } from "../../problems/diagnosis.ts";
import { err, type Result } from "../../result.ts";
import { type Kind, UNITS, unitOf } from "../kind.ts";

export interface LineError {
  readonly code: DiagnosisCode;
  /** Complete sentences that say what to do, in English. */
  readonly message: string;
  /** The same explanation in a form that can be translated. */
  readonly diagnosis: Diagnosis;
  /** The kind of reading that is affected, if it is known. */
  readonly kind: Kind | undefined;
}

const QUOTE_LENGTH_MAX = 48;

/** Writes an explanation that quotes `text`, shortened and without control characters. */
export function explainLine(code: DiagnosisCode, text: string, kind?: Kind): CodedDiagnosis {
  return diagnose(code, {
    text: text.slice(0, QUOTE_LENGTH_MAX).replace(/\p{C}/gu, " "),
    ...(kind && { kind, unit: UNITS[unitOf(kind)].symbol || "index" }),
  });
}

/** Returns a failed result whose message quotes the offending `text`. */
export function refuse(code: DiagnosisCode, text = "", kind?: Kind): Result<never, LineError> {
  const diagnosis = explainLine(code, text, kind);
  return err({ code, message: diagnosis.text, diagnosis, kind });
}

/**
 * Whether the error only means that the line has no readings for us, for example because it is a
 * board's start-up message or reports the altitude.
 */
export function isOtherText({ code }: LineError): boolean {
  return ["line-no-readings", "line-unknown-labels", "line-no-field"].includes(code);
}
