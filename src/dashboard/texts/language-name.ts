import type { LanguageCode } from "#base/language/languages";

/** The name of a language in that language, such as "English". Old browsers show its code. */
export function languageName(code: LanguageCode): string {
  const names = Intl.DisplayNames && new Intl.DisplayNames(code, { type: "language" });
  return (names?.of(code) ?? code).replace(/^./, (first) => first.toLocaleUpperCase(code));
}
