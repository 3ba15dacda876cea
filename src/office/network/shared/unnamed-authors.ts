// The placeholders that the API returns for the author of a change, if the reader may not see the
// author's name.

import type { LanguageCode } from "#base/language/languages";
import { textsIn } from "#base/language/translate";

export const AN_ADMINISTRATOR = "an administrator";
export const SOMEONE = "someone";

/** Translates the words for an unnamed author. A real name is returned unchanged. */
export function translateAuthor(who: string, language: LanguageCode): string {
  const t = textsIn(language, "actuator-reasons");
  if (who === AN_ADMINISTRATOR) return t("an-administrator");
  return who === SOMEONE ? t("someone") : who;
}
