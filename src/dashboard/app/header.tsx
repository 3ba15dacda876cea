import type { Catalogues } from "#base/language/catalogues";
import { isOfType } from "#base/problems/fault";
import type { FoundDocument } from "#office/devices/schemas";
import { Account } from "../access/account.tsx";
import type { PageRoute } from "../browser/route.ts";
import { useShared } from "../browser/shared.ts";
import { useTimedText } from "../browser/use-now.ts";
import type { LiveConnection } from "../connection/live.ts";
import type { LiveOffice } from "../connection/office.ts";
import { usePolled } from "../connection/use-polled.ts";
import { may, useUser } from "../connection/user.ts";
import { Icon } from "../parts/icon.tsx";
import { ProblemBadge } from "../problems/badge.tsx";
import { useProblems } from "../problems/reader-problems.ts";
import { Search, SearchButton } from "../search/search.tsx";
import { settingsDraft } from "../settings/draft.ts";
import { useTexts } from "../texts/locale.ts";
import { SettingsMenu } from "./preferences-menu.tsx";

interface Props {
  readonly office: LiveOffice | undefined;
  readonly connection: LiveConnection;
  readonly route: PageRoute;
}

const TABS: readonly { view: keyof Catalogues["common"]["tabs"]; href: string }[] = [
  { view: "office", href: "#/" },
  { view: "people", href: "#/people" },
  { view: "network", href: "#/network" },
  { view: "report", href: "#/report" },
  { view: "devices", href: "#/devices" },
  { view: "pis", href: "#/pis" },
  { view: "setup", href: "#/settings" },
];

/** The tabs of views that have none of their own. */
const TAB_OF: Partial<Record<PageRoute["view"], string>> = {
  room: "office",
  plan: "office",
  compare: "office",
  device: "devices",
  "add-device": "devices",
  pi: "pis",
  "add-pi": "pis",
};

/** How often to ask whether a new device waits. */
const NEW_DEVICES_MS = 30_000;

/** The navigation and the state of the connection. */
export function Header({ office, connection, route }: Props) {
  const t = useTexts("common");
  const nodes = [...(office?.nodes.values() ?? [])];
  const online = nodes.filter(({ state }) => state === "alive").length;
  const cutOff = useProblems().all.find((one) => isOfType(one, "pi-cut-off"));
  const isAdministrator = may(useUser(), "administer");
  const hasDraft = useShared(settingsDraft) !== undefined;
  const tab = TAB_OF[route.view] ?? route.view;
  return (
    <header>
      <div class="bar">
        <h1>
          <a href="#/">Watercooler</a>
        </h1>
        <nav aria-label={t("pages")}>
          {TABS.map(({ view, href }) => (
            <a key={view} href={href} aria-current={view === tab ? "page" : undefined}>
              <Icon name={view} />
              <span>{t(`tabs.${view}`)}</span>
              {view === "devices" && isAdministrator && <NewDeviceCount />}
              {view === "setup" && hasDraft && (
                <b class="unsaved" role="img" aria-label={t("notSaved")} />
              )}
            </a>
          ))}
        </nav>
        <ProblemBadge />
        {office !== undefined && connection.state === "live" && (
          <a class={`online-count${online < nodes.length ? " warning" : ""}`} href="#/pis">
            {t("pisOnline", { online, count: nodes.length })}
          </a>
        )}
        <p class={`connection ${connection.state}`} role="status">
          <span aria-hidden="true">{connection.state === "live" ? "●" : "○"}</span>{" "}
          {t(`connectionStates.${connection.state}`)}
        </p>
        {office !== undefined && route.view !== "office" && <SearchButton />}
        {office !== undefined && <Search office={office} />}
        <Account />
        <SettingsMenu />
      </div>
      {connection.state === "live" && cutOff !== undefined && (
        <div class="notice">
          <p role="alert">{t("cutOff", { name: cutOff.subject.name })}</p>
        </div>
      )}
      {connection.state === "lost" && (
        <NoConnection office={office} retryAtMs={connection.retryAtMs} />
      )}
    </header>
  );
}

function NewDeviceCount() {
  const t = useTexts("common");
  const [found] = usePolled<FoundDocument[]>("/v1/found-devices?look=no", NEW_DEVICES_MS, []);
  const count = found.filter(({ settings }) => settings !== null).length;
  if (count === 0) return null;
  return (
    <b class="count" role="img" aria-label={t("newDevices", { count })}>
      {count}
    </b>
  );
}

interface NoConnectionProps {
  readonly office: LiveOffice | undefined;
  readonly retryAtMs: number;
}

function NoConnection({ office, retryAtMs }: NoConnectionProps) {
  const t = useTexts("common");
  const retry = useTimedText((nowMs) => {
    const waitS = Math.ceil((retryAtMs - nowMs) / 1_000);
    return waitS > 0 ? t("retryIn", { seconds: waitS }) : t("retrying");
  });
  return (
    <section class="notice" aria-label={t("connection")}>
      <p>
        <b role="alert">{t("noPiAnswers")}</b> {office !== undefined && t("lastKnownValues")}{" "}
        {retry}
      </p>
    </section>
  );
}
