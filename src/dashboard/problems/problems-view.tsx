// The Alerts page, and the shorter lists of problems that other pages load through notes.tsx.
//
// Problems are grouped in two steps (see groups.ts). A `Cause` is a problem together with its
// effects, such as an offline Pi and its stale readings. A `ProblemGroup` is one row of the table,
// with either a single cause or many similar ones, such as twelve low batteries.

import type { ComponentChildren } from "preact";
import { lazy } from "../parts/lazy.tsx";
import "./problems.css";
import { useState } from "preact/hooks";
import { optionalText } from "#base/language/optional-text";
import { SEVERITIES } from "#base/problems/order";
import type { Problem } from "#base/problems/problem";
import { rulesOf } from "#base/problems/problem-types";
import { useQuery } from "../browser/address.ts";
import {
  deviceHref,
  networkHref,
  PROBLEMS_HREF,
  piHref,
  roomHref,
  settingsHref,
} from "../browser/route.ts";
import type { LiveOffice } from "../connection/office.ts";
import { may, useUser } from "../connection/user.ts";
import { SignInNote } from "../forms/allowed.tsx";
import { Icon } from "../parts/icon.tsx";
import { EmptyState, PageTitle } from "../parts/layout.tsx";
import type { Column } from "../table/columns.ts";
import { DataTable } from "../table/data-table.tsx";
import { type CountedOption, FilterCounts } from "../table/filter-counts.tsx";
import { roomName } from "../texts/format.ts";
import { type Locale, useLocale } from "../texts/locale.ts";
import { SeverityIcon, sentenceOf, withUnbrokenUnits } from "./alert-parts.tsx";
import { AlertStatus } from "./alert-status.tsx";
import {
  type Cause,
  groupByCause,
  groupSimilar,
  type ProblemGroup,
  problemsIn,
  toSingleGroup,
} from "./groups.ts";
import { LearnMore } from "./learn-more.tsx";
import { PastAlerts } from "./past-alerts.tsx";
import { type ProblemList, titleOf, useProblems } from "./reader-problems.ts";
import { SEVERITY_LOOKS } from "./severity-looks.ts";
import { Silences } from "./silences.tsx";

const ConflictList = lazy(async () => (await import("./conflicts.tsx")).ConflictList);

/** Lists all problems that the current user should see, the most severe first. */
export function ProblemsView({ office }: { readonly office: LiveOffice }) {
  const locale = useLocale();
  const { t } = locale;
  const { all } = useProblems();
  const isAdministrator = may(useUser(), "administer");
  const [unfolded, setUnfolded] = useState<readonly string[]>([]);

  // Don't group search results, so that no match is hidden inside a collapsed group.
  const causes = groupByCause(all);
  const rows = useQuery().get("q") ? causes.map(toSingleGroup) : groupSimilar(causes);
  const options = severityOptions(all, locale);

  const nameCell = (group: ProblemGroup) => {
    const { key, first } = group;
    const isOpen = unfolded.includes(key);
    const toggle = () =>
      setUnfolded(isOpen ? unfolded.filter((other) => other !== key) : [...unfolded, key]);
    return (
      <div class="alert-name">
        <SeverityIcon severity={first.severity} />
        {group.causes.length === 1 ? (
          <a href={hrefOf(first)}>{titleOf(first, locale)}</a>
        ) : (
          <button type="button" aria-expanded={isOpen} onClick={toggle}>
            {groupTitle(group, locale)} <Icon name="unfold" />
          </button>
        )}
      </div>
    );
  };

  const details = ({ key, causes: members }: ProblemGroup) => {
    if (members.length > 1) return unfolded.includes(key) && <GroupMembers causes={members} />;

    const effects = members[0]?.effects ?? [];
    return effects.length > 0 && <Effects effects={effects} />;
  };

  const columns: readonly Column<ProblemGroup>[] = [
    {
      key: "alert",
      title: t("alerts.alert"),
      cell: nameCell,
      sortValue: (group) => groupTitle(group, locale),
    },
    {
      key: "where",
      title: t("alerts.where"),
      cell: placesOf,
      sortValue: (group) => placesOf(group) || undefined,
    },
    {
      key: "remedy",
      title: t("alerts.remedy"),
      cell: (group) => (
        <>
          <p class="alert-sentence">
            {withUnbrokenUnits(describeRemedy(group, locale))} <LearnMore type={group.first.type} />
          </p>
          <AlertStatus alerts={group.causes.map(({ problem }) => problem)} />
        </>
      ),
    },
    {
      key: "severity",
      title: t("alerts.severity"),
      cell: (group) => <SeverityCell group={group} />,
      sortValue: ({ first }) => SEVERITIES.indexOf(first.severity),
      onPhone: "beside",
    },
  ];

  return (
    <>
      <div class="alerts">
        <PageTitle title={t("tabs.problems")} />
        {all.length > 0 && <FilterCounts path={PROBLEMS_HREF} rows={rows} options={options} />}
        <DataTable
          label={t("tabs.problems")}
          rows={rows}
          keyOf={({ key }) => key}
          columns={columns}
          details={details}
          counted={options}
          searchText={(group) =>
            problemsIn(group)
              .map((problem) => searchText(problem, locale))
              .join(" ")
          }
          searchLabel={t("alerts.filter")}
          empty={<EmptyState icon="fine" title={t("noProblems")} />}
        />
        {!isAdministrator && <SignInNote text={t("choresAfterSignIn")} />}
        {isAdministrator && <ConflictList office={office} />}
      </div>
      {isAdministrator && <Silences />}
      <PastAlerts />
    </>
  );
}

/** Returns the filters by severity. They count problems, not rows, because a row can hold many. */
function severityOptions(problems: ProblemList, { t }: Locale): CountedOption<ProblemGroup>[] {
  return [
    {
      value: "all",
      title: t("alerts.all"),
      icon: "alerts",
      count: problems.length,
      matches: () => true,
    },
    ...SEVERITIES.map((severity) => ({
      ...SEVERITY_LOOKS[severity],
      value: severity,
      title: t(`alerts.counts.${severity}`),
      count: problems.filter((problem) => problem.severity === severity).length,
      matches: (group: ProblemGroup) =>
        problemsIn(group).some((problem) => problem.severity === severity),
    })),
  ];
}

/**
 * Shows a row's severity. A row with several alerts also shows their number, so that the rows add
 * up to the total.
 */
function SeverityCell({ group }: { group: ProblemGroup }) {
  const { t } = useLocale();
  const { severity } = group.first;
  const count = problemsIn(group).length;
  return (
    <span class={`severity is-${severity}`}>
      {t(`alerts.severities.${severity}`)}{" "}
      {count > 1 && <small>{t("alerts.inRow", { count })}</small>}
    </span>
  );
}

/** A short list for the page of a room: one row for each cause, with its effects below it. */
export function Rows({ problems }: { problems: ProblemList }) {
  return (
    <ul class="panel problems">
      {groupByCause(problems).map((cause) => (
        <li key={cause.problem.id}>
          <SeverityIcon severity={cause.problem.severity} />
          <Entry {...cause} />
        </li>
      ))}
    </ul>
  );
}

function GroupMembers({ causes }: { causes: readonly Cause[] }) {
  return (
    <ul class="sub-alerts">
      {causes.map((cause) => (
        <li key={cause.problem.id}>
          <Entry {...cause} />
        </li>
      ))}
    </ul>
  );
}

/**
 * Lists the effects of a problem. Similar effects are grouped too, because one failed MQTT broker
 * can affect hundreds of devices.
 */
function Effects({ effects }: { effects: ProblemList }) {
  const locale = useLocale();
  const groups = groupSimilar(effects.map((problem) => ({ problem, effects: [] })));
  return (
    <ul class="sub-alerts" aria-label={locale.t("effects")}>
      {groups.map((group) => (
        <li key={group.key}>
          {group.causes.length === 1 ? (
            <Entry problem={group.first} effects={[]}>
              <SeverityIcon severity={group.first.severity} />
            </Entry>
          ) : (
            <details>
              <summary>{groupTitle(group, locale)}</summary>
              <GroupMembers causes={group.causes} />
            </details>
          )}
        </li>
      ))}
    </ul>
  );
}

function Entry({ problem, effects, children: icon }: Cause & { children?: ComponentChildren }) {
  const locale = useLocale();
  return (
    <div>
      <div class="alert-entry">
        {icon}
        <a href={hrefOf(problem)}>{titleOf(problem, locale)}</a>
        <span> {placeOf(problem)} </span>
        <p class="alert-sentence">
          {withUnbrokenUnits(sentenceOf(problem, locale))} <LearnMore type={problem.type} />
        </p>
      </div>
      <AlertStatus alerts={[problem]} />
      {effects.length > 0 && <Effects effects={effects} />}
    </div>
  );
}

/** Describes each problem without a title, for places where its subject is already clear. */
export function Sentences({ problems }: { problems: ProblemList }) {
  const locale = useLocale();
  return (
    <>
      {problems.map((problem) => (
        <div key={problem.id} class={`problem is-${problem.severity}`}>
          <Icon name={SEVERITY_LOOKS[problem.severity].icon} />
          <p>
            {withUnbrokenUnits(sentenceOf(problem, locale))} <LearnMore type={problem.type} />
          </p>
        </div>
      ))}
    </>
  );
}

/** Returns the title of a row, such as "12 devices have a low battery". */
function groupTitle({ first, causes: { length: count } }: ProblemGroup, locale: Locale): string {
  const title = titleOf(first, locale);
  if (count === 1) return title;

  const several = optionalText(locale.t, "severalProblems", first.type, { count });
  return several ?? locale.t("alerts.andSimilar", { title, count: count - 1 });
}

/**
 * Returns the advice for a row. If no text fits the whole group, the first serves as an example.
 */
function describeRemedy({ first, causes }: ProblemGroup, locale: Locale): string {
  const sentence = sentenceOf(first, locale);
  if (causes.length === 1) return sentence;

  const forAll = optionalText(locale.t, "alerts.remedyForAll", first.type);
  if (forAll !== undefined) return forAll;
  if (causes.every(({ problem }) => sentenceOf(problem, locale) === sentence)) return sentence;
  return locale.t("alerts.example", { name: first.subject.name, sentence });
}

/**
 * Returns the name of a problem's room. If there is no room, or if the title already names it, this
 * returns the Pis that reported the problem, or "" if there are none.
 */
function placeOf({ subject, room, reported_by_names: pis = [] }: Problem): string {
  return room !== "" && subject.id !== room ? roomName(room) : pisText(pis);
}

function placesOf({ causes }: ProblemGroup): string {
  const places = causes.map(({ problem }) => placeOf(problem) || roomName(problem.room));
  return pisText([...new Set(places)].filter(Boolean));
}

function searchText(problem: Problem, locale: Locale): string {
  return `${titleOf(problem, locale)} ${placeOf(problem)} ${sentenceOf(problem, locale)}`;
}

/** Any names beyond this number are only counted. */
const NAMES_MAX = 3;

/** Joins the first few names of Pis or rooms, and counts the rest, as in "hall, lab, lobby +2". */
export function pisText(names: readonly string[]): string {
  const more = names.length > NAMES_MAX ? ` +${names.length - NAMES_MAX}` : "";
  return names.slice(0, NAMES_MAX).join(", ") + more;
}

/** Returns the link to the page where someone can fix the problem, or learn more about it. */
function hrefOf(problem: Problem): string {
  const { kind, id, name } = problem.subject;
  const { settingsPage } = rulesOf(problem.type);
  if (settingsPage !== undefined) return settingsHref(settingsPage);
  if (problem.type === "changes-lost") return PROBLEMS_HREF;
  if (kind === "pi") return piHref(id);
  if (kind === "device") return deviceHref(id);
  if (kind === "host") return networkHref("all", name);
  return kind === "office" ? "#/pis" : roomHref(id);
}
