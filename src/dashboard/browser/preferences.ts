// The user's language, temperature unit and theme. Each browser stores its own choices, which
// override the office's defaults.

import { closestLanguage, LANGUAGE_CODES, type LanguageCode } from "#base/language/languages";
import { readStored, store } from "./storage.ts";

/** How the page looks in this browser. */
export interface PageSettings {
  readonly language: LanguageCode;
  readonly degrees: "C" | "F";
  readonly theme: "auto" | "light" | "dark";
}

/** The settings that somebody chose in this browser. They are stored in the browser only. */
export type PageChoices = Partial<PageSettings>;

type Values = Readonly<Record<string, unknown>>;

const STORAGE_KEY = "watercooler.choices";
/** The values that each setting can have. */
export const PAGE_OPTIONS = {
  language: LANGUAGE_CODES,
  degrees: ["C", "F"],
  theme: ["auto", "light", "dark"],
} as const;

/** Returns the stored choices, overridden by any in the URL's query, such as `?theme=dark`. */
export function loadChoices(): PageChoices {
  const fromUrl = Object.fromEntries(new URLSearchParams(location.search));
  return pickValidChoices({ ...Object(readStored(STORAGE_KEY)), ...fromUrl });
}

/**
 * Returns the effective settings. The user's choices come first, then the office's settings, and
 * then the defaults, which use the browser's language. Unknown values from the office are ignored,
 * because a newer Pi may support more than this page does.
 */
export function settingsWith(choices: PageChoices, office: Values = {}): PageSettings {
  const defaults = {
    language: closestLanguage(navigator.languages),
    degrees: "C",
    theme: "auto",
  } as const;
  return {
    ...defaults,
    ...pickValidChoices({ ...office, degrees: office.temperature_unit }),
    ...choices,
  };
}

function pickValidChoices(values: Values): PageChoices {
  return Object.fromEntries(
    Object.entries(PAGE_OPTIONS).flatMap(([key, allowed]) => {
      const known = allowed.find((value) => value === values[key]);
      return known === undefined ? [] : [[key, known]];
    }),
  );
}

export function saveChoices(choices: PageChoices): void {
  store(STORAGE_KEY, choices);
}

/** Sets the document's language, for screen readers, and its theme, for the styles. */
export function applySettings({ language, theme }: PageSettings): void {
  document.documentElement.lang = language;
  document.documentElement.dataset.theme = theme;
}
