// Gives components access to the user's preferences, translated texts and formats.

import type { TFunction } from "i18next";
import { createContext } from "preact";
import { useContext, useMemo } from "preact/hooks";
import type { Catalogues } from "#base/language/catalogues";
import { textsIn } from "#base/language/translate";
import {
  loadChoices,
  type PageChoices,
  type PageSettings,
  settingsWith,
} from "../browser/preferences.ts";
import { createFormat, type LocaleFormat, translateRooms } from "./format.ts";

/** The settings of this page, with the texts and number formats that follow from them. */
export interface Locale {
  readonly settings: PageSettings;
  /** The common texts, for functions that aren't components and so can't call `useTexts`. */
  readonly t: TFunction<"common">;
  readonly format: LocaleFormat;
  change(chosen: PageChoices): void;
}

/** Creates the value for `LocaleContext`. `zone` is the office's time zone, once it is known. */
export function createLocale(
  settings: PageSettings,
  change: Locale["change"],
  zone?: string,
): Locale {
  const t = textsIn(settings.language, "common");
  // This sets the language for `roomName`, which is used without access to the context.
  translateRooms(t);
  return { settings, t, format: createFormat(settings, t, zone), change };
}

export const LocaleContext = createContext<Locale>(
  createLocale(settingsWith(loadChoices()), () => {}),
);

export function useLocale(): Locale {
  return useContext(LocaleContext);
}

/** Returns i18next's `t` function for one catalogue in `src/locales`, in the user's language. */
export function useTexts<Name extends keyof Catalogues>(catalogue: Name): TFunction<Name> {
  const { language } = useLocale().settings;
  return useMemo(() => textsIn(language, catalogue), [language, catalogue]);
}
