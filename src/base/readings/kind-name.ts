// Writes kinds of reading and their values for use in messages.

import type { LanguageCode } from "../language/languages.ts";
import { textsIn } from "../language/translate.ts";
import { KINDS, type Kind, UNITS, unitOf } from "./kind.ts";

/** Returns a kind's name as it appears within a sentence, such as "air pressure". */
export function kindName(kind: Kind, language: LanguageCode): string {
  return textsIn(language, "kinds")(`${kind}.name`);
}

/** Formats a value with its unit for the API's English messages, such as "19.4 °C". */
export function quantityInEnglish(kind: Kind, value: number): string {
  const text = String(Number(value.toFixed(KINDS[kind].decimals)));
  return `${text} ${UNITS[unitOf(kind)].symbol}`.trim();
}
