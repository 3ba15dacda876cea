/** Each language by its code in settings and URLs, with its folder in `src/locales`. */
export const LANGUAGE_TAGS = {
  en: "en",
  pt: "pt-PT",
} as const;

export type LanguageCode = keyof typeof LANGUAGE_TAGS;

export const LANGUAGE_CODES = Object.keys(LANGUAGE_TAGS) as [LanguageCode, ...LanguageCode[]];
