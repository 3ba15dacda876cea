// The links to the main views, shown in the sidebar or in a phone's bottom bar.

import type { DiscoveredDeviceDocument } from "#office/devices/schemas";
import { type PageRoute, TAB_HREFS, type Tab } from "../browser/route.ts";
import { useIsPhone } from "../browser/screen-size.ts";
import { useShared } from "../browser/shared.ts";
import { useRead } from "../connection/use-read.ts";
import { may, useUser } from "../connection/user.ts";
import { MANUAL_HREF } from "../parts/help-pages.ts";
import { Icon } from "../parts/icon.tsx";
import { Menu } from "../parts/menu.tsx";
import { ProblemBadge } from "../problems/badge.tsx";
import { settingsDraft } from "../settings/draft.ts";
import { useTexts } from "../texts/locale.ts";

/** The views for everyone. Alerts are added separately, because phones show them in the top bar. */
const EVERYDAY: readonly Tab[] = ["office", "people", "compare", "report"];
/** The views for managing the office. */
const MANAGING: readonly Tab[] = ["devices", "network", "pis", "settings"];

/** The tab to highlight for each view that doesn't have a tab of its own. */
const TAB_OF: Partial<Record<PageRoute["view"], Tab>> = {
  room: "office",
  device: "devices",
  "add-device": "devices",
  pi: "pis",
  "add-pi": "pis",
};

/** How often to check for discovered devices that haven't been added yet. */
const NEW_DEVICES_MS = 30_000;

export function Navigation({ route }: { readonly route: PageRoute }) {
  const t = useTexts("common");
  const isPhone = useIsPhone();
  const isAdministrator = may(useUser(), "administer");
  const hasDraft = useShared(settingsDraft) !== undefined;
  const current = TAB_OF[route.view] ?? route.view;

  const newDevices = (look: CountLook) => isAdministrator && <NewDeviceCount look={look} />;
  const unsaved = hasDraft && <b class="unsaved" role="img" aria-label={t("notSaved")} />;
  const link = (tab: Tab) => (
    <a key={tab} href={TAB_HREFS[tab]} aria-current={tab === current ? "page" : undefined}>
      <Icon name={tab === "problems" ? "alerts" : tab} />
      <span>{t(`tabs.${tab}`)}</span>
      {tab === "problems" && <ProblemBadge />}
      {tab === "devices" && newDevices("labelled")}
      {tab === "settings" && unsaved}
    </a>
  );
  const help = (
    <a href={MANUAL_HREF} target="_blank" rel="noreferrer">
      <Icon name="help" />
      <span>{t("help.title")}</span>
    </a>
  );

  if (isPhone) {
    const isManaging = MANAGING.some((tab) => tab === current);
    const button = (
      <>
        <Icon name="manage" />
        <span>{t("manage")}</span>
        {unsaved || newDevices("number")}
      </>
    );
    return (
      <nav class="pages" aria-label={t("pages")}>
        {EVERYDAY.map(link)}
        <Menu class={isManaging ? "current" : ""} button={button}>
          {MANAGING.map(link)}
          {help}
        </Menu>
      </nav>
    );
  }

  return (
    <nav class="pages" aria-label={t("pages")}>
      {EVERYDAY.map(link)}
      {link("problems")}
      <p>{t("manage")}</p>
      {MANAGING.map(link)}
      {help}
    </nav>
  );
}

/** A phone's bottom bar only has room for the number. */
type CountLook = "labelled" | "number";

function NewDeviceCount({ look }: { readonly look: CountLook }) {
  const t = useTexts("common");
  const read = useRead<DiscoveredDeviceDocument[]>("/v1/discovered-devices", {
    everyMs: NEW_DEVICES_MS,
  });
  const found = read.data ?? [];
  // A discovery without settings, such as a chip that has no driver, can't be added.
  const count = found.filter(({ settings }) => settings !== null).length;
  if (count === 0) return null;

  return (
    <b class="count" role="img" aria-label={t("newDevices", { count })}>
      {look === "labelled" ? t("newCount", { count }) : count}
    </b>
  );
}
