// The languages into which Watercooler is translated.

/** Maps each language's code, as used in settings and URLs, to its folder in `src/locales`. */
export const LANGUAGE_TAGS = {
  en: "en",
  pt: "pt-PT",
} as const;

export type LanguageCode = keyof typeof LANGUAGE_TAGS;

export const LANGUAGE_CODES = Object.keys(LANGUAGE_TAGS) as [LanguageCode, ...LanguageCode[]];

/**
 * Chooses a language for a browser's preferred tags, such as "pt-BR". It prefers another region's
 * variant of a language to falling back to English.
 */
export function closestLanguage(wanted: readonly string[]): LanguageCode {
  const tagOf = (code: LanguageCode) => LANGUAGE_TAGS[code].toLowerCase();
  const matches = (tag: string) => [
    ...LANGUAGE_CODES.filter((code) => tagOf(code) === tag),
    ...LANGUAGE_CODES.filter((code) => tagOf(code).split("-")[0] === tag.split("-")[0]),
  ];

  return wanted.flatMap((tag) => matches(tag.toLowerCase()))[0] ?? "en";
}
