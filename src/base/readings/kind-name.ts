import type { LanguageCode } from "../language/languages.ts";
import { textsIn } from "../language/translate.ts";
import { KINDS, type Kind, UNITS, unitOf } from "./kind.ts";

/** The name of a kind within a sentence: "air pressure". */
export function kindName(kind: Kind, language: LanguageCode): string {
  return textsIn(language, "kinds")(`${kind}.name`);
}

/** A value with the symbol of its unit, as the sentences of the API write it: "19.4 °C". */
export function quantityInEnglish(kind: Kind, value: number): string {
  const text = String(Number(value.toFixed(KINDS[kind].decimals)));
  return `${text} ${UNITS[unitOf(kind)].symbol}`.trim();
}
