// Lists the dashboard's pages for the search, and the parts of them that people look for by name.

import type { LanguageCode } from "#base/language/languages";
import { englishCatalogue, textsIn } from "#base/language/translate";
import { SETTINGS_PAGES } from "#office/settings/shared/settings-pages";
import { withQuery } from "../browser/address.ts";
import { ADD_PI_HREF, addDeviceHref, settingsHref, TAB_HREFS, type Tab } from "../browser/route.ts";
import { MANUAL_HREF } from "../parts/help-pages.ts";
import type { Locale } from "../texts/locale.ts";

/** Each page is also found by its English name, which the manual uses. */
export function listPages({ settings }: Locale) {
  const english = pagesIn("en");
  return pagesIn(settings.language).map(([name, href, note = ""], index) => ({
    type: "page" as const,
    name,
    note,
    href,
    key: english[index]?.[0] ?? "",
  }));
}

/** `parent` is the name of the page from which a link leads there. */
type NamedPage = readonly [name: string, href: string, parent?: string];

function pagesIn(language: LanguageCode): readonly NamedPage[] {
  const t = textsIn(language, "common");
  const tSettings = textsIn(language, "settings");
  const tAccess = textsIn(language, "access");
  const tabs = Object.keys(TAB_HREFS) as Tab[];
  const accessTitles = englishCatalogue("access")?.titles;
  const accessParts = Object.keys(accessTitles ?? {}) as (keyof NonNullable<typeof accessTitles>)[];
  const inPis = (part: string) => withQuery(TAB_HREFS.pis, { part });

  return [
    ...tabs.map((tab): NamedPage => [t(`tabs.${tab}`), TAB_HREFS[tab]]),
    ...SETTINGS_PAGES.map(
      (page): NamedPage => [
        tSettings(`pages.${page}.title`),
        settingsHref(page),
        t("tabs.settings"),
      ],
    ),
    ...accessParts.map(
      (part): NamedPage => [
        tAccess(`titles.${part}`),
        settingsHref("access", part),
        tSettings("pages.access.title"),
      ],
    ),
    [t("roomList.views.plan"), withQuery(TAB_HREFS.office, { view: "plan" }), t("tabs.office")],
    [t("showWall"), "/wall", t("tabs.office")],
    [t("registerPhone"), `${TAB_HREFS.people}/register`, t("tabs.people")],
    [textsIn(language, "devices")("addDevice"), addDeviceHref(), t("tabs.devices")],
    [t("addPi"), ADD_PI_HREF, t("tabs.pis")],
    [textsIn(language, "updates")("title"), inPis("updates"), t("tabs.pis")],
    [textsIn(language, "mesh")("backups.title"), inPis("backups"), t("tabs.pis")],
    [t("help.title"), MANUAL_HREF, t("help.open")],
  ];
}
