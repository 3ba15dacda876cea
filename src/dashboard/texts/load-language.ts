// Downloads the translations for the user's language on demand. English is part of the bundle, and
// is the fallback if a download fails.

import { useEffect, useState } from "preact/hooks";
import { LANGUAGE_TAGS, type LanguageCode } from "#base/language/languages";
import { addCatalogues } from "#base/language/translate";

/**
 * A loader for each translation file. English and the rule messages are already in the bundle, and
 * only the Pi uses the alert messages and the answers.
 */
const FILES = import.meta.glob<object>(
  [
    "../../locales/*/*.json",
    "!../../locales/en/*",
    "!../../locales/*/{rule-messages,alert-messages,answers}.json",
  ],
  {
    import: "default",
  },
);

/** Maps each language that has finished loading to itself, or to English if loading failed. */
const outcomes = new Map<LanguageCode, LanguageCode>([["en", "en"]]);

/** Fetches a language's catalogues, and resolves to the language to show. It never rejects. */
export async function loadLanguage(language: LanguageCode): Promise<LanguageCode> {
  const files = Object.entries(FILES).filter(([path]) =>
    path.includes(`/${LANGUAGE_TAGS[language]}/`),
  );
  const loads = files.map(async ([path, load]) => addCatalogues({ [path]: await load() }));
  const outcome = await Promise.all(loads).then(
    () => language,
    () => "en" as const,
  );

  outcomes.set(language, outcome);
  return outcome;
}

/** Returns the language to show, which remains the previous one while `wanted` is loading. */
export function useLanguage(wanted: LanguageCode) {
  // The language is wrapped in an object, so that each finished load causes a render, even if the
  // language stays the same.
  const [last, setLast] = useState({ language: outcomes.get(wanted) ?? "en" });
  useEffect(() => {
    void loadLanguage(wanted).then((language) => setLast({ language }));
  }, [wanted]);

  return { language: outcomes.get(wanted) ?? last.language, isLoading: !outcomes.has(wanted) };
}
