import { createContext } from "preact";
import { useContext } from "preact/hooks";
import {
  loadChoices,
  type PageChoices,
  type PageSettings,
  settingsWith,
} from "../browser/preferences.ts";
import { english, type Texts } from "./english.ts";
import { createFormat, type LocaleFormat, translateDemo } from "./format.ts";
import { portuguese } from "./portuguese.ts";

const LANGUAGES: Readonly<Record<PageSettings["language"], Texts>> = {
  en: english,
  pt: portuguese,
};

/** The settings of this page, with the texts and number formats that follow from them. */
export interface Locale {
  readonly settings: PageSettings;
  readonly texts: Texts;
  readonly format: LocaleFormat;
  change(chosen: PageChoices): void;
}

/** `zone`: the office's time zone, if it is known yet. */
export function createLocale(
  settings: PageSettings,
  change: Locale["change"],
  zone?: string,
): Locale {
  const texts = LANGUAGES[settings.language];
  translateDemo(texts);
  return { settings, texts, format: createFormat(settings, texts, zone), change };
}

export const LocaleContext = createContext<Locale>(
  createLocale(settingsWith(loadChoices()), () => {}),
);

export function useLocale(): Locale {
  return useContext(LocaleContext);
}
