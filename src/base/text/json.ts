// Helpers for decoding untrusted text.

import { DiagnosisError } from "../problems/diagnosis.ts";

/** Parses JSON. Returns undefined instead of throwing if the text is invalid. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Thrown when an untrusted text is too long to be decoded. */
export class TooLong extends DiagnosisError {}
