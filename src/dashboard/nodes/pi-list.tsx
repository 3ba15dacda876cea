import type { NodeDocument } from "#office/nodes/schemas";
import { memo } from "../browser/memo.ts";
import { ADD_PI_HREF, piHref } from "../browser/route.ts";
import { currentAge, useTimedText } from "../browser/use-now.ts";
import type { LiveOffice, Received } from "../connection/office.ts";
import { BreakableMesh } from "../demo/breakable-mesh.tsx";
import { ProblemNotes } from "../problems/notes.tsx";
import { useProblems } from "../problems/reader-problems.ts";
import { compareNames, roomName } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";
import { UpdateNews } from "../updates/update-news.tsx";
import { UpdateSettings } from "../updates/update-settings.tsx";
import { useUpdates } from "../updates/use-updates.ts";

const DIGEST_SHOWN = 8;

interface PiProps {
  readonly pi: Received<NodeDocument>;
}

/** All Pis, one in a row. Those that need attention come first. */
export function PiList({ office }: { office: LiveOffice }) {
  const t = useTexts("common");
  const pis = [...office.nodes.values()].sort((left, right) => compareNames(left.name, right.name));
  const problems = useProblems();
  const needsAttention = ({ id }: NodeDocument) => problems.about("pi", id).length > 0;
  const faulty = pis.filter(needsAttention);
  const working = pis.filter((pi) => !needsAttention(pi));
  const isTroubled = faulty.length > 0;
  const [updates, refreshUpdates] = useUpdates();
  return (
    <>
      <div class="title">
        <h2>{t("tabs.pis")}</h2>
      </div>
      {updates && <UpdateNews office={office} updates={updates} />}
      <BreakableMesh office={office} />
      <div class="title">
        <h2>{isTroubled ? t("needsAttention") : t("allWell")}</h2>
        <a href={ADD_PI_HREF}>{t("addPi")}</a>
      </div>
      <Rows pis={faulty} />
      {isTroubled && working.length > 0 && <h2 class="title">{t("workingPis")}</h2>}
      <Rows pis={working} />
      {pis.length <= 1 && <p class="empty">{t("noOtherPis")}</p>}
      <UpdateSettings office={office} updates={updates} refresh={refreshUpdates} />
      <Details office={office} />
    </>
  );
}

function Rows({ pis }: { pis: readonly Received<NodeDocument>[] }) {
  if (pis.length === 0) return null;
  return (
    <ul class="panel pis">
      {pis.map((pi) => (
        <Row key={pi.id} pi={pi} />
      ))}
    </ul>
  );
}

const Row = memo(function PiRow({ pi }: PiProps) {
  const { id, name, room, version } = pi;
  return (
    <li>
      <h3>
        <a href={piHref(id)}>{name}</a>
      </h3>
      <PiState pi={pi} />
      <span>{roomName(room)}</span>
      <span class="muted">{version}</span>
      <Problems pi={pi} />
    </li>
  );
});

export function PiState({ pi: { state } }: PiProps) {
  const t = useTexts("common");
  const isOnline = state === "alive";
  return (
    <span class={isOnline ? "state" : "state bad"}>
      <span aria-hidden="true">{isOnline ? "●" : "✕"}</span> {t(`nodeStates.${state}`)}
    </span>
  );
}

/** Says why a Pi needs attention. */
export function Problems({ pi: { id, state, age_s: ageS, receivedMs } }: PiProps) {
  const { format } = useLocale();
  const t = useTexts("common");
  const offline = useTimedText((nowMs) =>
    state === "alive"
      ? ""
      : t(`offlineSince.${state}`, { ago: format.ago(currentAge(ageS, receivedMs, nowMs)) }),
  );
  return (
    <>
      {offline !== "" && <p class="problem">{offline}</p>}
      <ProblemNotes problems={useProblems().about("pi", id)} />
    </>
  );
}

/** For developers. */
function Details({ office: { mesh } }: { office: LiveOffice }) {
  const t = useTexts("common");
  return (
    <details class="details">
      <summary class="small">{t("details")}</summary>
      <Facts
        facts={[
          [t("syncCheck"), mesh.digest.slice(0, DIGEST_SHOWN)],
          [t("officeId"), mesh.mesh],
        ]}
      />
    </details>
  );
}

/** Names with their values. Empty values are left out. */
export function Facts({ facts }: { facts: readonly (readonly [string, string])[] }) {
  return (
    <dl class="panel facts">
      {facts
        .filter(([, value]) => value !== "")
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}
