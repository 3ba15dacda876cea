// Lists the sections of Settings for the search.

import { optionalText } from "#base/language/optional-text";
import { englishCatalogue, textsIn } from "#base/language/translate";
import { SettingNames } from "#office/settings/shared/setting-names";
import {
  SETTINGS_PAGES,
  SETTINGS_SECTIONS,
  sectionOf,
} from "#office/settings/shared/settings-pages";
import { settingsHref } from "../browser/route.ts";
import type { Locale } from "../texts/locale.ts";

/** Each section is also found by the titles of its settings, such as "Slack" in "Chat". */
export function listSettingsSections({ settings, format }: Locale) {
  const t = textsIn(settings.language, "settings");
  const names = new SettingNames(format.formats, settings.degrees);
  const titled = Object.keys(englishCatalogue("settings")?.titles ?? {});
  const paths = titled.map((key) => key.replaceAll("/", "."));

  return SETTINGS_PAGES.flatMap((page) =>
    SETTINGS_SECTIONS[page].map((section) => ({
      type: "setting" as const,
      name: optionalText(t, "sectionTitles", section) ?? names.title(section),
      note: t(`pages.${page}.title`),
      href: settingsHref(page, section),
      key: paths.flatMap((path) => (sectionOf(path) === section ? names.title(path) : [])).join(),
    })),
  );
}
