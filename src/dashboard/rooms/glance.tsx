import type { TFunction } from "i18next";
import { withQuery } from "../browser/address.ts";
import { PROBLEMS_HREF } from "../browser/route.ts";
import type { LiveOffice } from "../connection/office.ts";
import { type ProblemList, titlesOf } from "../problems/reader-problems.ts";
import { canWait } from "../problems/room-look.ts";
import { type Locale, useLocale } from "../texts/locale.ts";
import { isFree } from "./room-rows.ts";

/** Problems get this many letters, so that the headline fits a wall screen. */
const TITLES_LENGTH_MAX = 64;
const LENGTH_MIN = 40;

export const PEOPLE_IN_HREF = withQuery("#/people", { show: "in" });

/** One part of the line that answers "how is the office" first. */
interface GlancePart {
  readonly tone: "trouble" | "fine" | "plain";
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
  const parts = troubleParts(problems, locale);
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
          {href && (tone === "trouble" || counts === "links") ? <a href={href}>{text}</a> : text}
        </span>
      ))}
    </p>
  );
}

function troubleParts(problems: ProblemList, locale: Locale): GlancePart[] {
  const titles = [
    ...titlesOf(
      problems.filter((one) => !canWait(one)),
      locale,
    ),
    ...titlesOf(problems.filter(canWait), locale),
  ];
  const named = titles.filter(
    (_, at) => at === 0 || titles.slice(0, at + 1).join("").length <= TITLES_LENGTH_MAX,
  );
  if (named.length < titles.length) {
    named.push(locale.t("problemTotal", { number: problems.length }));
  }
  return named.map((text) => ({ tone: "trouble", text, href: PROBLEMS_HREF }));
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
