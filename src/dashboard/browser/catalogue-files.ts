// Selects the translation catalogues that are part of the dashboard's first download. Other
// languages are downloaded on demand by `texts/load-language.ts`.

/** Returns the catalogues by path. English is included as the fallback for missing translations. */
export function catalogueFiles(): Record<string, object> {
  return import.meta.glob(
    [
      "../../locales/en/*.json",
      // The messages of alert rules arrive as text in the office's language, which may not be the
      // user's. The dashboard needs them in every language in order to recognise them.
      "../../locales/*/rule-messages.json",
      "!../../locales/*/{alert-messages,answers,diagnoses,import,refusals}.json",
    ],
    { eager: true, import: "default" },
  );
}
