// The placeholders that the API returns for the author of a change, if the reader may not see the
// author's name.

import type { LanguageCode } from "#base/language/languages";
import { textsIn } from "#base/language/translate";

export const AN_ADMINISTRATOR = "an administrator";
export const SOMEONE = "someone";

/** Whether the author is an administrator without a name, which includes the root user of a Pi. */
export function isUnnamedAdministrator(who: string): boolean {
  return who === AN_ADMINISTRATOR || who === "root";
}

/** Translates the words for an unnamed author. A real name is returned unchanged. */
export function translateAuthor(who: string, language: LanguageCode): string {
  const t = textsIn(language, "actuator-reasons");
  if (isUnnamedAdministrator(who)) return t("an-administrator");
  return who === SOMEONE ? t("someone") : who;
}
