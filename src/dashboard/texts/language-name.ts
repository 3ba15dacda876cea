// Provides the labels for choosing a language.

import type { LanguageCode } from "#base/language/languages";

/** Returns a language's name in that language, such as "English", or its code in old browsers. */
export function languageName(code: LanguageCode): string {
  const names = Intl.DisplayNames && new Intl.DisplayNames(code, { type: "language" });
  return (names?.of(code) ?? code).replace(/^./, (first) => first.toLocaleUpperCase(code));
}
