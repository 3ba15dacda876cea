// Sets up i18next with our translation catalogues, both on the Pi and in the browser.

import { createInstance, type TFunction } from "i18next";
import { catalogueFiles } from "#catalogue-files";
import type { Catalogues } from "./catalogues.ts";
import { LANGUAGE_CODES, LANGUAGE_TAGS, type LanguageCode } from "./languages.ts";

declare module "i18next" {
  interface CustomTypeOptions {
    resources: Catalogues;
  }
}

const i18next = createInstance();
void i18next.init({
  lng: "en",
  fallbackLng: "en",
  resources: {},
  initAsync: false,
  // Translation tools write an empty text for one that is not translated yet.
  returnEmptyString: false,
  // Texts are escaped where they are displayed, by Preact or by the chat integration.
  interpolation: { escapeValue: false },
});
addCatalogues(catalogueFiles());

/** Adds catalogues, keyed by paths that end in a language and a file: "en/problems.json". */
export function addCatalogues(files: Readonly<Record<string, object>>): void {
  for (const [path, texts] of Object.entries(files)) {
    const [tag = "", file = ""] = path.split("/").slice(-2);
    i18next.addResourceBundle(tag, file.replace(".json", ""), texts);
  }
}

/** Returns i18next's `t` function for one catalogue. Missing texts fall back to English. */
export function textsIn<Name extends keyof Catalogues>(
  language: LanguageCode,
  catalogue: Name,
): TFunction<Name> {
  return i18next.getFixedT(LANGUAGE_TAGS[language], catalogue);
}

/** Returns the language of a function from `textsIn`, which i18next stores in its `lng`. */
export function languageOfTexts(t: object): LanguageCode {
  return LANGUAGE_CODES.find((code) => LANGUAGE_TAGS[code] === Reflect.get(t, "lng")) ?? "en";
}

/** Returns a catalogue's raw English texts, or undefined if the catalogue isn't loaded. */
export function englishCatalogue<Name extends keyof Catalogues>(
  catalogue: Name,
): Catalogues[Name] | undefined {
  return i18next.getResourceBundle(LANGUAGE_TAGS.en, catalogue);
}
