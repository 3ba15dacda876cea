// The Pis page, which shows all Pis in a table and in a picture of the mesh, followed by the
// settings for updates and the downloads of backups.

import { trueFirst } from "../browser/sorting.ts";
import "./pis.css";
import type { NodeDocument } from "#office/nodes/schemas";
import { useQuery } from "../browser/address.ts";
import { ADD_PI_HREF, piHref, useScrollTo } from "../browser/route.ts";
import { currentAge, useTimedText } from "../browser/timers.ts";
import type { LiveOffice, Received } from "../connection/office.ts";
import { useUser } from "../connection/user.ts";
import { BreakableMesh } from "../demo/breakable-mesh.tsx";
import { hasDemoData } from "../demo/demo-data.ts";
import { Icon } from "../parts/icon.tsx";
import { Facts, PageTitle, Status } from "../parts/layout.tsx";
import { ProblemNotes } from "../problems/notes.tsx";
import { useProblems } from "../problems/reader-problems.ts";
import type { Column } from "../table/columns.ts";
import { DataTable } from "../table/data-table.tsx";
import { type CountedOption, FilterCounts } from "../table/filter-counts.tsx";
import { compareNames, roomName } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";
import { UpdateNews } from "../updates/update-news.tsx";
import { UpdateSettings } from "../updates/update-settings.tsx";
import { useUpdates } from "../updates/use-updates.ts";
import { Backups } from "./backups.tsx";

/**
 * How many characters of the digest to show. The digest is a hash of a Pi's copy of the office's
 * data, so Pis that are in sync have the same one.
 */
const DIGEST_SHOWN = 8;
const API_PATHS = ["/v1/rooms", "/metrics", "/openapi.json"];

type Pi = Received<NodeDocument>;

/** Lists all Pis, starting with those that need attention. */
export function PiList({ office }: { office: LiveOffice }) {
  const tCommon = useTexts("common");
  const t = useTexts("mesh");
  const problems = useProblems();
  const updates = useUpdates();
  // The search links to the panels at the end of the page.
  useScrollTo(`${useQuery().get("part")}-title`);

  const isOffline = ({ state }: Pi) => state !== "online";
  // An offline Pi only raises an alert after a while, but its row should stand out immediately.
  const needsAttention = (pi: Pi) => isOffline(pi) || problems.about("pi", pi.id).length > 0;
  const pis = [...office.nodes.values()].sort(
    (left, right) =>
      trueFirst(needsAttention(left), needsAttention(right)) || compareNames(left.name, right.name),
  );

  const options: readonly CountedOption<Pi>[] = [
    { value: "all", title: tCommon("allPis"), icon: "pis", matches: () => true },
    {
      value: "offline",
      title: t("list.offline"),
      icon: "failure",
      tone: "bad",
      matches: isOffline,
    },
    {
      value: "problems",
      title: t("list.problems"),
      icon: "problem",
      tone: "warning",
      matches: needsAttention,
    },
  ];

  // In the demo, the picture has buttons that "break" the mesh, for example by unplugging a Pi.
  const picture = <BreakableMesh office={office} />;
  // The picture normally comes last, because it would push the table off the screen. In the demo it
  // comes first, because it contains the demo's controls.
  const isPictureFirst = hasDemoData(office);

  const stateText = ({ state }: Pi) => tCommon(`nodeStates.${state}`);
  const roomOf = ({ room }: Pi) => roomName(room);
  const columns: readonly Column<Pi>[] = [
    {
      key: "name",
      title: tCommon("name"),
      cell: ({ id, name }) => <a href={piHref(id)}>{name}</a>,
      sortValue: ({ name }) => name,
    },
    {
      key: "status",
      title: t("list.status"),
      cell: (pi) => <PiState pi={pi} />,
      sortValue: stateText,
    },
    { key: "room", title: tCommon("room"), cell: roomOf, sortValue: roomOf },
    {
      key: "version",
      title: tCommon("version"),
      cell: ({ version }) => <span class="muted">{version}</span>,
      sortValue: ({ version }) => version,
      onPhone: "beside",
    },
  ];

  return (
    <div class="pi-list">
      <PageTitle title={tCommon("tabs.pis")}>
        <a class={isPictureFirst ? "button secondary" : "button"} href={ADD_PI_HREF}>
          <Icon name="add" /> {tCommon("addPi")}
        </a>
      </PageTitle>
      {updates.data && <UpdateNews office={office} updates={updates.data} />}
      {isPictureFirst && picture}
      {pis.some(isOffline) && <p class="note">{t("list.seenFrom", { name: office.self.name })}</p>}
      <FilterCounts path="#/pis" rows={pis} options={options} />
      <DataTable
        label={tCommon("tabs.pis")}
        rows={pis}
        keyOf={({ id }) => id}
        columns={columns}
        details={({ id }) => {
          const piProblems = problems.about("pi", id);
          return piProblems.length > 0 && <ProblemNotes problems={piProblems} />;
        }}
        counted={options}
        searchText={(pi) => [pi.name, roomOf(pi), stateText(pi), pi.version].join(" ")}
        searchLabel={t("list.filter")}
        empty={null}
      />
      {pis.length <= 1 && <p class="note">{tCommon("noOtherPis")}</p>}
      {!isPictureFirst && picture}
      <UpdateSettings office={office} read={updates} />
      <Backups office={office} />
      <Details office={office} />
    </div>
  );
}

/** Shows whether a Pi is online and, if it isn't, when it was last seen. */
export function PiState({ pi: { state, age_s: ageS, receivedMs } }: { readonly pi: Pi }) {
  const { t, format } = useLocale();
  const since = useTimedText((nowMs) =>
    state === "online"
      ? ""
      : t(`offlineSince.${state}`, { ago: format.ago(currentAge(ageS, receivedMs, nowMs)) }),
  );
  return (
    <>
      <Status tone={state === "online" ? "good" : "bad"}>{t(`nodeStates.${state}`)}</Status>
      {since !== "" && <span class="muted"> · {since}</span>}
    </>
  );
}

/** Shows the replica's digest, the office's ID and links to the API, which are for developers. */
function Details({ office: { mesh } }: { office: LiveOffice }) {
  const t = useTexts("common");
  // These links send no token, so they only work if visitors have access.
  const paths = useUser()?.visitor.role === "none" ? [] : API_PATHS;
  const links = paths.map((path) => (
    <a key={path} class="api-link" href={path} target="_blank" rel="noreferrer">
      {path}
    </a>
  ));

  return (
    <details class="mesh-details">
      <summary class="note">{t("details")}</summary>
      <Facts
        facts={[
          [t("syncCheck"), mesh.digest.slice(0, DIGEST_SHOWN)],
          [t("officeId"), mesh.mesh],
          ["API", links.length > 0 && links],
        ]}
      />
    </details>
  );
}
