// Writes error messages from a code and its values, in English or in the reader's language.
//
// A "code" is the key of a text in a catalogue of translations, such as "connection-refused". A
// `Diagnosis` is either such a coded message or a plain string. A text can quote one other
// diagnosis, its "cause", in a placeholder named either `{{reason}}` or `{{chip}}`.

import type { LanguageCode } from "../language/languages.ts";
import { textsIn } from "../language/translate.ts";
import { isKind } from "../readings/kind.ts";
import { kindName } from "../readings/kind-name.ts";
import {
  type CodedDiagnosis,
  codesOf,
  type Diagnosis,
  type DiagnosisCodes,
  englishOf,
} from "./diagnosis.ts";

type Catalogue = "diagnoses" | "refusals";

/** The values for a text's placeholders. Either `reason` or `chip` can be another diagnosis. */
export type TextValues = Readonly<Record<string, Diagnosis | number>>;

/** Stands in for a missing text or value, so that `translateCoded` can fall back to English. */
const MISSING = "\0";

/** Returns a code and its values together with their English text. */
export function writeCoded(catalogue: Catalogue, code: string, given: TextValues): CodedDiagnosis {
  const values: Record<string, string | number> = {};
  let nested: CodedDiagnosis | undefined;
  for (const [name, value] of Object.entries(given)) {
    if (typeof value === "object") nested = value;
    else values[name] = value;
  }

  const cause = codesOf(nested);
  const text = fillText(catalogue, "en", { code, values }, nested?.text);
  return { code, values, ...(cause && { cause }), text };
}

/** Translates a text. If a code is unknown or a value is missing, it returns the English text. */
export function translateCoded(
  catalogue: Catalogue,
  language: LanguageCode,
  coded: Diagnosis,
): string {
  if (typeof coded === "string" || language === "en") return englishOf(coded);

  const text = fillWithCauses(catalogue, language, coded);
  return text.includes(MISSING) ? coded.text : text;
}

function fillWithCauses(
  catalogue: Catalogue,
  language: LanguageCode,
  codes: DiagnosisCodes,
): string {
  const cause = codes.cause && fillWithCauses("diagnoses", language, codes.cause);
  return fillText(catalogue, language, codes, cause);
}

/** Looks up a text and fills its placeholders. Anything that is missing becomes `MISSING`. */
function fillText(
  catalogue: Catalogue,
  language: LanguageCode,
  { code, values }: DiagnosisCodes,
  cause: string | undefined,
): string {
  // Another Pi could send a code such as "constructor", which every object inherits.
  if (code in Object.prototype) return MISSING;

  const kind = String(values.kind);
  const replace: DiagnosisCodes["values"] = {
    ...values,
    ...(isKind(kind) && { kind: kindName(kind, language) }),
    ...(cause !== undefined && { reason: cause, chip: cause }),
  };

  // Fill all placeholders in one pass, so that braces within a value are left alone.
  const t = textsIn(language, catalogue) as unknown as (key: string, options: object) => string;
  const template = t(code, { defaultValue: MISSING, skipInterpolation: true });
  return template.replace(/\{\{(\w+)\}\}/g, (_, name: string) => String(replace[name] ?? MISSING));
}
