import type { TFunction } from "i18next";
import { isOfType } from "#base/problems/fault";
import { DISCOMFORTS } from "#config/shared/comfort-range";
import type { RoomDocument } from "#office/rooms/schemas";
import { withQuery } from "../browser/address.ts";
import { PROBLEMS_HREF, roomHref } from "../browser/route.ts";
import type { LiveOffice } from "../connection/office.ts";
import { findChartHref } from "../problems/chart-link.ts";
import { type ProblemList, titleOf, titlesOf } from "../problems/reader-problems.ts";
import { canWait, isCritical, isSerious, isSuggestion } from "../problems/room-look.ts";
import { roomName } from "../texts/format.ts";
import { type Locale, useLocale } from "../texts/locale.ts";
import { isFree } from "./room-rows.ts";

/** Problems get this many letters, so that the headline fits a wall screen. */
const TITLES_LENGTH_MAX = 64;
/** This many critical alerts are named, however long their titles are. */
const CRITICAL_TITLES_MAX = 3;
const LENGTH_MIN = 40;

const ATTENTION_HREF = withQuery("#/", { show: "attention" });
export const PEOPLE_IN_HREF = withQuery("#/people", { show: "in" });

/** One part of the line that answers "how is the office" first. */
interface GlancePart {
  readonly tone: "critical" | "trouble" | "info" | "fine" | "plain";
  readonly text: string;
  readonly href?: string;
}

interface Props {
  readonly office: LiveOffice;
  readonly problems: ProblemList;
  /** How to add the numbers of free rooms and of people. */
  readonly counts: "links" | "text" | "none";
}

/** One line that says how the office is: "Lab is stuffy · 3 rooms free · 5 people in". */
export function Glance({ office, problems, counts }: Props) {
  const locale = useLocale();
  const { t } = locale;
  // "Open a window" belongs on the card. The headline already says that the room is stuffy.
  const named = problems.filter((one) => !isSuggestion(one));
  const parts = troubleParts(office, named, locale);
  if ([...office.rooms.values()].some(({ readings }) => Object.keys(readings).length > 0)) {
    if (parts.length === 0) parts.push({ tone: "fine", text: t("allFine") });
    if (counts !== "none") parts.push(...countParts(office, t));
  }

  // A separator is as wide as three letters. The wall screen makes a long text smaller.
  const length = parts.reduce((sum, { text }) => sum + text.length + 3, 0);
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

function troubleParts(office: LiveOffice, problems: ProblemList, locale: Locale): GlancePart[] {
  const { t } = locale;
  const rooms = [...office.rooms.values()].filter((room) => room.out_of_range.length > 0);
  const nameAll = (some: ProblemList) =>
    titlesOf(some, locale).map((title) => troublePart(title, PROBLEMS_HREF));
  const critical = nameCriticalAlerts(problems, locale);
  const warnings = problems.filter(({ severity }) => severity === "warning");
  const infos = nameAll(problems.filter((one) => !isSerious(one)));
  const parts = [
    ...critical,
    ...nameAll(warnings.filter((one) => isOfType(one, "rule"))),
    ...nameAll(warnings.filter((one) => !isOfType(one, "rule") && !canWait(one))),
    ...discomfortParts(rooms, t),
    ...nameAll(warnings.filter(canWait)),
    ...infos.map((part): GlancePart => ({ ...part, tone: "info" })),
  ];

  const titles = parts.map(({ text }) => text);
  const namedMin = Math.min(critical.length, CRITICAL_TITLES_MAX) || 1;
  const named = parts.filter(
    (_, at) => at < namedMin || titles.slice(0, at + 1).join("").length <= TITLES_LENGTH_MAX,
  );
  const omitted = parts.slice(named.length);
  if (omitted.length === 0) return named;

  const total = omitted.some(({ tone, href }) => tone === "critical" || href === PROBLEMS_HREF)
    ? troublePart(t("problemTotal", { count: problems.length }), PROBLEMS_HREF)
    : troublePart(t("outOfRange.total", { count: rooms.length }), ATTENTION_HREF);
  return [...named, total];
}

/** Links each critical alert to its chart. Two sensors in one room can raise the same alert. */
function nameCriticalAlerts(problems: ProblemList, locale: Locale): GlancePart[] {
  const parts = problems.filter(isCritical).map((alert): GlancePart => {
    const href = findChartHref(alert) ?? PROBLEMS_HREF;
    return { tone: "critical", text: titleOf(alert, locale), href };
  });
  return parts.filter(({ text }, at) => parts.findIndex((one) => one.text === text) === at);
}

/** Names a single room, as in "Lab is stuffy", and counts several, as in "2 rooms are stuffy". */
function discomfortParts(rooms: readonly RoomDocument[], t: TFunction<"common">): GlancePart[] {
  return DISCOMFORTS.flatMap((discomfort) => {
    const affected = rooms.filter((room) => room.out_of_range.includes(discomfort));
    const count = affected.length;
    if (count > 1) return troublePart(t(`outOfRange.${discomfort}`, { count }), ATTENTION_HREF);

    return affected.map(({ room }) =>
      troublePart(t(`roomOutOfRange.${discomfort}`, { name: roomName(room) }), roomHref(room)),
    );
  });
}

function troublePart(text: string, href: string): GlancePart {
  return { tone: "trouble", text, href };
}

/** How many rooms are free and how many people are in, as far as anybody knows. */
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

/** The number of people who are in. Undefined if no Pi can tell. */
export function countPeopleIn(office: LiveOffice): number | undefined {
  const people = [...office.people.values()];
  const inside = people.filter((person) => person.in).length;
  // Somebody without a registered phone may be in a room that is taken.
  const isAnybodySeen = [...office.rooms.values()].some(({ occupancy }) => occupancy.occupied);
  const areAllAway = people.length > 0 && people.every((person) => person.in === false);
  return inside > 0 || (areAllAway && !isAnybodySeen) ? inside : undefined;
}
