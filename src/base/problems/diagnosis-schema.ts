// A diagnosis explains why something is failing. Besides its English text, it has "codes" for
// translating it: the key of a message, that message's values, and optionally a nested cause. This
// file describes those codes in API documents and in replicated records, and limits their size and
// depth.

import * as v from "valibot";
import { utf8 } from "../bytes/bytes.ts";
import { type Field, optional, text } from "../bytes/tlv.ts";
import type { DiagnosisCodes } from "./diagnosis.ts";

/** This leaves room for three codes and for values that fill the longest English text. */
const JSON_BYTES_MAX = 512;

const entries = {
  code: v.pipe(v.string(), v.regex(/^[a-z0-9-]{1,48}$/)),
  values: v.record(v.string(), v.union([v.string(), v.pipe(v.number(), v.finite())])),
};
const cause = v.object({ ...entries, cause: v.exactOptional(v.strictObject(entries)) });

/** The codes of a diagnosis, with at most two levels of causes. */
export const diagnosisSchema: v.GenericSchema<DiagnosisCodes> = v.pipe(
  v.object({ ...entries, cause: v.exactOptional(cause) }),
  v.description(
    "The explanation as a code with values, from which the dashboard translates it. If you " +
      "don't know a code, show the English text instead.",
  ),
);

const diagnosisJson = v.pipe(v.string(), v.parseJson(), diagnosisSchema);

/**
 * Defines a record's field for the codes of a diagnosis. Codes that are invalid, or too long to be
 * written, are read as missing. The record stays valid, and its English text is shown instead.
 */
export function diagnosisField(fieldNumber: number): Field<DiagnosisCodes | undefined, "optional"> {
  const field = optional(text(fieldNumber, JSON_BYTES_MAX));
  return {
    ...field,
    put: (writer, codes) => {
      const json = JSON.stringify(codes);
      // An empty text isn't valid JSON, so `get` reads it as missing.
      field.put(writer, utf8(json).length <= JSON_BYTES_MAX ? json : "");
    },
    get: (reader) => {
      const parsed = v.safeParse(diagnosisJson, field.get(reader));
      return parsed.success ? parsed.output : undefined;
    },
  };
}
