// Selects the translation catalogues that are part of the dashboard's first download.

/** Returns the catalogues by path. English is included as the fallback for missing translations. */
export function catalogueFiles(): Record<string, object> {
  // A rule's message arrives in the office's language, so we must recognise it in any language.
  return import.meta.glob(
    [
      "../../locales/en/*.json",
      "../../locales/*/rule-messages.json",
      "!../../locales/*/{alert-messages,answers,diagnoses,import,refusals}.json",
    ],
    { eager: true, import: "default" },
  );
}
