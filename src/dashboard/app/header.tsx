// The dashboard's sidebar, and the notice that appears when the connection has a problem.

import { isOfType } from "#base/problems/fault";
import { type PageRoute, PROBLEMS_HREF } from "../browser/route.ts";
import { useIsPhone } from "../browser/screen-size.ts";
import { useShared } from "../browser/shared.ts";
import { useTimedText } from "../browser/timers.ts";
import type { LiveConnection, LossReason } from "../connection/live.ts";
import { type LiveOffice, needsNewCertificate } from "../connection/office.ts";
import { SmallButton } from "../parts/controls.tsx";
import { Icon } from "../parts/icon.tsx";
import { Status } from "../parts/layout.tsx";
import { ProblemBadge } from "../problems/badge.tsx";
import { useProblems } from "../problems/reader-problems.ts";
import { SearchButton } from "../search/search.tsx";
import { useTexts } from "../texts/locale.ts";
import { AccountMenu } from "./account-menu.tsx";
import { Navigation } from "./navigation.tsx";

interface Props {
  readonly office: LiveOffice | undefined;
  readonly connection: LiveConnection;
}

/** The sidebar. On a phone it is a top bar, and its navigation moves to the bottom. */
export function Header({ office, connection, route }: Props & { readonly route: PageRoute }) {
  const t = useTexts("common");
  const isPhone = useIsPhone();
  const nodes = [...(office?.nodes.values() ?? [])];
  const online = nodes.filter((node) => node.state === "online").length;
  const state = useShared(needsNewCertificate) ? "needsReload" : connection.state;
  const isLive = state === "live";

  return (
    <header class="sidebar">
      <div class="bar">
        <h1>
          <a href="#/">
            <Icon name="logo" /> <span>Watercooler</span>
          </a>
        </h1>
        <SearchButton />
        <Navigation route={route} />
        {isPhone && (
          <a class="alerts-link" href={PROBLEMS_HREF}>
            <Icon name="alerts" />
            <span class="visually-hidden">{t("tabs.problems")}</span>
            <ProblemBadge />
          </a>
        )}
        <AccountMenu />
        <div class="office-state">
          <p
            class={`connection ${state}`}
            role="status"
            title={isLive ? office?.self.name : undefined}
          >
            <Status tone={isLive ? "good" : "warning"}>{t(`connectionStates.${state}`)}</Status>
          </p>
          {office !== undefined && isLive && (
            <a class={`online-count${online < nodes.length ? " warning" : ""}`} href="#/pis">
              {t("pisOnline", { online, count: nodes.length })}
            </a>
          )}
        </div>
      </div>
    </header>
  );
}

/** Warns that the connection is lost, that it needs a reload, or that the Pi is isolated. */
export function ConnectionNotice({ office, connection }: Props) {
  const t = useTexts("common");
  const isolation = useProblems().all.find((problem) => isOfType(problem, "pi-isolated"));
  if (useShared(needsNewCertificate)) return <NewCertificate />;
  if (connection.state === "lost") {
    return (
      <NoConnection office={office} retryAtMs={connection.retryAtMs} reason={connection.reason} />
    );
  }
  if (connection.state !== "live" || isolation === undefined) return null;

  return (
    <section class="notice" aria-label={t("connection")}>
      <p role="alert">{t("cutOff", { name: isolation.subject.name })}</p>
    </section>
  );
}

function NewCertificate() {
  const t = useTexts("common");
  return (
    <section class="notice" aria-label={t("connection")}>
      <p>
        <b role="alert">{t("newCertificate")}</b> {t("newCertificateHelp")}{" "}
        <SmallButton onClick={() => location.reload()}>{t("reload")}</SmallButton>
      </p>
    </section>
  );
}

interface NoConnectionProps {
  readonly office: LiveOffice | undefined;
  readonly retryAtMs: number;
  readonly reason: LossReason;
}

function NoConnection({ office, retryAtMs, reason }: NoConnectionProps) {
  const t = useTexts("common");
  const retryText = useTimedText((nowMs) => {
    const waitS = Math.ceil((retryAtMs - nowMs) / 1_000);
    return waitS > 0 ? t("retryIn", { seconds: waitS }) : t("retrying");
  });
  return (
    <section class="notice" aria-label={t("connection")}>
      <p>
        <b role="alert">{t(reason)}</b> {office !== undefined && t("lastKnownValues")} {retryText}
      </p>
      {office !== undefined && reason === "piUnreachable" && <PlainAddress office={office} />}
    </section>
  );
}

/** Links to the office's address for visitors, whose page can use any Pi that is working. */
function PlainAddress({ office: { self } }: { readonly office: LiveOffice }) {
  const t = useTexts("common");
  if (!self.office_url || self.office_url === location.origin) return null;

  const url = new URL(self.office_url);
  // Only a page at the office's name follows that name to another Pi.
  const followsName = url.hostname === location.hostname;
  return (
    <p>
      {t(followsName ? "otherPiTakesOver" : "otherPisMayWork")}{" "}
      <a href={`${url.origin}/${location.hash}`} target="_blank" rel="noreferrer">
        {t("openAddress", { address: url.origin })}
      </a>
    </p>
  );
}
