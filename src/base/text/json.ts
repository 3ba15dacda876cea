// Helpers for decoding untrusted text.

import { DiagnosisError } from "../problems/diagnosis.ts";
import { tryOrUndefined } from "../result.ts";

/** Parses JSON. Returns undefined instead of throwing if the text is invalid. */
export function parseJson(text: string): unknown {
  return tryOrUndefined(() => JSON.parse(text));
}

/** Thrown when an untrusted text is too long to be decoded. */
export class TooLong extends DiagnosisError {}
