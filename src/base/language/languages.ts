/** Each language by its code in settings and URLs, with its folder in `src/locales`. */
export const LANGUAGE_TAGS = {
  en: "en",
  pt: "pt-PT",
} as const;

export type LanguageCode = keyof typeof LANGUAGE_TAGS;

export const LANGUAGE_CODES = Object.keys(LANGUAGE_TAGS) as [LanguageCode, ...LanguageCode[]];

/** The language for a browser's tags, such as "pt-BR". Another region is better than English. */
export function closestLanguage(wanted: readonly string[]): LanguageCode {
  const tagOf = (code: LanguageCode) => LANGUAGE_TAGS[code].toLowerCase();
  const matches = (tag: string) => [
    ...LANGUAGE_CODES.filter((code) => tagOf(code) === tag),
    ...LANGUAGE_CODES.filter((code) => tagOf(code).split("-")[0] === tag.split("-")[0]),
  ];

  return wanted.flatMap((tag) => matches(tag.toLowerCase()))[0] ?? "en";
}
