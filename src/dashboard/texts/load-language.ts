import { useEffect, useState } from "preact/hooks";
import { LANGUAGE_TAGS, type LanguageCode } from "#base/language/languages";
import { addCatalogues } from "#base/language/translate";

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

/** Diagnoses arrive in English, so only other languages need these texts, to recognise them. */
const ENGLISH_DIAGNOSES = import.meta.glob<object>("../../locales/en/diagnoses.json", {
  import: "default",
});

/** The language to show for each one whose load has ended: itself, or English after a failure. */
const outcomes = new Map<LanguageCode, LanguageCode>([["en", "en"]]);

/** Fetches the catalogues of a language, and gives the language to show. It never rejects. */
export async function loadLanguage(language: LanguageCode): Promise<LanguageCode> {
  const own = Object.entries(FILES).filter(([path]) =>
    path.includes(`/${LANGUAGE_TAGS[language]}/`),
  );
  const files = language === "en" ? own : [...own, ...Object.entries(ENGLISH_DIAGNOSES)];
  const loads = files.map(async ([path, load]) => addCatalogues({ [path]: await load() }));
  const outcome = await Promise.all(loads).then(
    () => language,
    () => "en" as const,
  );

  outcomes.set(language, outcome);
  return outcome;
}

/** The language to show. The previous one stays while `wanted` loads. */
export function useLanguage(wanted: LanguageCode) {
  const [last, setLast] = useState({ language: outcomes.get(wanted) ?? "en" });
  useEffect(() => {
    void loadLanguage(wanted).then((language) => setLast({ language }));
  }, [wanted]);

  return { language: outcomes.get(wanted) ?? last.language, isLoading: !outcomes.has(wanted) };
}
