// Explains why a Pi has refused a request. All error messages of the dashboard's forms come from
// here, or from `mistake-text.ts` if they stand next to their field.

import type { TFunction } from "i18next";
import { Formats } from "#base/language/formats";
import { optionalText } from "#base/language/optional-text";
import { languageOfTexts, textsIn } from "#base/language/translate";
import { type DiagnosisCodes, withCodes } from "#base/problems/diagnosis";
import { refusalIn } from "#base/problems/refusals";
import type { InputMistake } from "#base/settings/mistake";
import { mistakeText } from "./mistake-text.ts";

/** The codes of the errors that have no explanation other than their invalid values. */
const INVALID_CODES = ["bad-request", "unprocessable-content"];

export interface Refusal {
  readonly status: number;
  /** The Pi's error message. */
  readonly detail: string;
  /** The codes for translating `detail`. */
  readonly codes?: DiagnosisCodes;
  /** The fields of the body that were wrong. */
  readonly errors?: readonly InputMistake[] | undefined;
}

/** Returns the label of the form's field at a mistake's `place`, if the form has such a field. */
export type LabelOf = (place: readonly string[]) => string | undefined;

/** Returns the Pi's explanation, in the user's language if there is a translation. */
export function refusalText(refusal: Refusal, t: TFunction<"common">, labelOf?: LabelOf): string {
  const { status, detail, codes, errors: [mistake] = [] } = refusal;
  const language = languageOfTexts(t);
  const tSettings = textsIn(language, "settings");

  const isInvalid = INVALID_CODES.includes(codes?.code ?? "");
  if (mistake !== undefined && (isInvalid || mistake.type !== undefined)) {
    const text = mistakeText(mistake, new Formats(language));
    const label = labelOf?.(mistake.place);
    return label ? tSettings("mistakeAt", { label, text }) : text;
  }

  // The forms have their own wording for a refusal that tells scripts which field to send.
  const formText = codes && optionalText(tSettings, "mistakeTexts", codes.code, codes.values);
  const text = formText ?? refusalIn(language, withCodes(detail, codes));
  return text || t("unexplainedFailure", { status });
}
