// The headline of the start page and the wall screen. It sums up the office in one line, such as
// "Lab is stuffy · 3 rooms free to book · 5 people in".

import type { TFunction } from "i18next";
import { isOfType } from "#base/problems/fault";
import { DISCOMFORTS } from "#config/shared/comfort-range";
import type { RoomDocument } from "#office/rooms/schemas";
import { hasReadings } from "#office/rooms/shared/document-readings";
import { withQuery } from "../browser/address.ts";
import { PROBLEMS_HREF, roomHref } from "../browser/route.ts";
import { useIsPhone } from "../browser/screen-size.ts";
import type { LiveOffice } from "../connection/office.ts";
import { findChartHref } from "../problems/chart-link.ts";
import {
  countUnreportedPis,
  type ProblemList,
  titleOf,
  titlesOf,
} from "../problems/reader-problems.ts";
import { canWait, isCritical, isSerious, isSuggestion } from "../problems/room-look.ts";
import { roomName } from "../texts/format.ts";
import { type Locale, useLocale } from "../texts/locale.ts";
import { isFree } from "./room-rows.ts";

/** The number of characters available for problems, so that the headline fits on a wall screen. */
const TITLES_LENGTH_MAX = 64;
/** This many critical alerts are named, however long their titles are. */
const CRITICAL_TITLES_MAX = 3;
/** A shorter headline is sized as if it had this many characters. */
const LENGTH_MIN = 40;
/** A headline of this length leaves most of its second line free on a phone. */
const ONE_LINE_LENGTH = 50;

export const PEOPLE_IN_HREF = withQuery("#/people", { show: "in" });

/** One part of the headline, such as "3 rooms free to book". */
interface GlancePart {
  readonly tone: "critical" | "trouble" | "info" | "fine" | "plain";
  readonly text: string;
  readonly href?: string;
}

interface Props {
  readonly office: LiveOffice;
  readonly problems: ProblemList;
  /** Whether the numbers of free rooms and of people appear as links, as text, or not at all. */
  readonly counts: "links" | "text" | "none";
}

export function Glance({ office, problems, counts }: Props) {
  const locale = useLocale();
  const { t } = locale;
  const parts = troubleParts(office, problems, locale);

  // An office without any readings gets neither "No alerts" nor the counts.
  if ([...office.rooms.values()].some(hasReadings)) {
    if (parts.length === 0) parts.push({ tone: "fine", text: t("noAlerts") });
    if (counts !== "none") parts.push(...countParts(office, t));
  }

  // The wall screen shrinks the font of a long headline. Each separator counts as three characters.
  const length = parts.reduce((sum, { text }) => sum + text.length + 3, 0);
  // A phone shows the mesh far below, but it reserves two lines for the headline.
  if (useIsPhone() && counts === "links" && length <= ONE_LINE_LENGTH && office.nodes.size > 1) {
    const text = t("withoutServer", { count: office.nodes.size });
    parts.push({ tone: "plain", text, href: "#/pis" });
  }

  return (
    <p class="glance" style={{ "--length": Math.max(LENGTH_MIN, length) }}>
      {parts.map(({ text, tone, href }) => (
        <span key={text} class={tone}>
          {href && (tone !== "plain" || counts === "links") ? <a href={href}>{text}</a> : text}
        </span>
      ))}
    </p>
  );
}

/**
 * Names as many problems as fit, the most urgent first. If some are left out, it adds a link that
 * counts everything on the list behind it.
 */
function troubleParts(office: LiveOffice, problems: ProblemList, locale: Locale): GlancePart[] {
  const { t } = locale;
  const rooms = [...office.rooms.values()].filter((room) => room.out_of_range.length > 0);
  const nameAll = (selected: ProblemList) =>
    titlesOf(selected, locale).map((title) => troublePart(title, PROBLEMS_HREF));
  const critical = nameCriticalAlerts(problems, locale);
  const warnings = problems.filter(({ severity }) => severity === "warning");
  // Suggestions such as "Open a window" belong on the room's card. The headline already says that
  // the room is stuffy.
  const infos = nameAll(
    problems.filter((problem) => !isSerious(problem) && !isSuggestion(problem)),
  );
  const allAlerts = troublePart(t("problemCount", { count: problems.length }), PROBLEMS_HREF);
  const offline = countUnreportedPis(office, problems);
  const discomforts = discomfortParts(rooms, t);
  const offlinePis = troublePart(t("severalProblems.pi-offline", { count: offline }), "#/pis");

  // The order of urgency is: critical alerts, warnings from the office's rules, offline Pis, other
  // warnings, uncomfortable rooms, low batteries (`canWait`), and finally information.
  const parts = [
    ...critical,
    ...nameAll(warnings.filter((problem) => isOfType(problem, "rule"))),
    ...(offline > 0 ? [offlinePis] : []),
    ...nameAll(warnings.filter((problem) => !isOfType(problem, "rule") && !canWait(problem))),
    ...discomforts,
    ...nameAll(warnings.filter(canWait)),
    ...infos.map((part): GlancePart => ({ ...part, tone: "info" })),
  ];

  if (parts.length === 0 && problems.length > 0) return [{ ...allAlerts, tone: "info" }];

  const titles = parts.map(({ text }) => text);
  // Always name the first part and the first few critical alerts, and then as many as fit.
  const namedMin = Math.max(1, Math.min(critical.length, CRITICAL_TITLES_MAX));
  const named = parts.filter(
    (_, index) =>
      index < namedMin || titles.slice(0, index + 1).join("").length <= TITLES_LENGTH_MAX,
  );
  const omitted = parts.slice(named.length);
  if (omitted.length === 0) return named;

  if (omitted.some(({ tone, href }) => tone === "critical" || href === PROBLEMS_HREF)) {
    return [...named, allAlerts];
  }
  // The total replaces the rooms that were named, which would otherwise be counted twice.
  return [...named.filter((part) => !discomforts.includes(part)), totalPart(rooms, t)];
}

/**
 * Links each critical alert to its chart. Duplicate titles are removed, because two sensors in one
 * room can raise the same alert.
 */
function nameCriticalAlerts(problems: ProblemList, locale: Locale): GlancePart[] {
  const parts = problems.filter(isCritical).map((alert): GlancePart => {
    const href = findChartHref(alert) ?? PROBLEMS_HREF;
    return { tone: "critical", text: titleOf(alert, locale), href };
  });
  return parts.filter(({ text }, index) => parts.findIndex((part) => part.text === text) === index);
}

/**
 * Names a single room, as in "Lab is stuffy", and counts several, as in "2 rooms are stuffy". If the
 * counts would add up to more rooms than are affected, it only gives the total.
 */
function discomfortParts(rooms: readonly RoomDocument[], t: TFunction<"common">): GlancePart[] {
  const hasOverlap = rooms.some((room) => room.out_of_range.length > 1);
  if (hasOverlap && rooms.length > 1) return [totalPart(rooms, t)];

  return DISCOMFORTS.flatMap((discomfort) => {
    const affected = rooms.filter((room) => room.out_of_range.includes(discomfort));
    const count = affected.length;
    const href = withQuery("#/", { show: discomfort });
    if (count > 1) return troublePart(t(`outOfRange.${discomfort}`, { count }), href);

    return affected.map(({ room }) =>
      troublePart(t(`roomOutOfRange.${discomfort}`, { name: roomName(room) }), roomHref(room)),
    );
  });
}

function totalPart({ length: count }: readonly RoomDocument[], t: TFunction<"common">): GlancePart {
  return troublePart(t("outOfRange.total", { count }), withQuery("#/", { show: "out-of-range" }));
}

function troublePart(text: string, href: string): GlancePart {
  return { tone: "trouble", text, href };
}

/** Returns the parts that count the free rooms and the people who are in, where these are known. */
function countParts(office: LiveOffice, t: TFunction<"common">): readonly GlancePart[] {
  const parts: GlancePart[] = [];
  if (knowsFreeRooms(office)) {
    const count = [...office.rooms.values()].filter((room) => isFree({ room })).length;
    const href = withQuery("#/", { show: "free" });
    parts.push({ tone: "plain", text: t("roomsFree", { count }), href });
  }

  const count = countPeopleIn(office);
  if (count !== undefined) {
    parts.push({ tone: "plain", text: t("peopleIn", { count }), href: PEOPLE_IN_HREF });
  }
  return parts;
}

/** Whether a sensor or a calendar knows the state of any room that can be booked. */
export function knowsFreeRooms({ rooms }: LiveOffice): boolean {
  return [...rooms.values()].some(({ bookable, state }) => bookable && state !== "unknown");
}

/** Returns the number of people who are in, or undefined if the Pis can't tell. */
export function countPeopleIn(office: LiveOffice): number | undefined {
  const people = [...office.people.values()];
  const inside = people.filter((person) => person.in).length;
  if (inside > 0) return inside;

  // Don't claim that no one is in while a room is occupied, because not everyone has registered a
  // phone.
  const isAnybodySeen = [...office.rooms.values()].some(({ occupancy }) => occupancy.occupied);
  const areAllAway = people.length > 0 && people.every((person) => person.in === false);
  return areAllAway && !isAnybodySeen ? 0 : undefined;
}
