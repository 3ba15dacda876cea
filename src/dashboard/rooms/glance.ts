import type { TFunction } from "i18next";
import type { RoomDocument } from "#office/rooms/schemas";
import type { LiveOffice } from "../connection/office.ts";
import { type ProblemList, titlesOf } from "../problems/reader-problems.ts";
import type { Locale } from "../texts/locale.ts";

/** Problems get this many letters, so that the headline fits a wall screen. */
const TITLES_LENGTH_MAX = 64;

/** One part of the line that answers "how is the office" first. */
interface GlancePart {
  readonly tone: "trouble" | "fine" | "plain";
  readonly text: string;
}

/** For example "Meeting room is stuffy", "3 rooms free" and "5 people in". */
export function glanceParts(
  office: LiveOffice,
  problems: ProblemList,
  locale: Locale,
): readonly GlancePart[] {
  const { t } = locale;
  const titles = titlesOf(problems, locale);
  const named = titles.filter(
    (_, at) => at === 0 || titles.slice(0, at + 1).join("").length <= TITLES_LENGTH_MAX,
  );
  if (named.length < titles.length) named.push(t("moreProblems"));
  const troubles = named.map((text) => ({ tone: "trouble", text }) as const);

  const rooms = [...office.rooms.values()];
  if (rooms.every(({ readings }) => Object.keys(readings).length === 0)) return troubles;
  return [
    ...(troubles.length > 0 ? troubles : [{ tone: "fine", text: t("allFine") } as const]),
    ...counts(rooms, office, t).map((text) => ({ tone: "plain", text }) as const),
  ];
}

/** How many rooms are free and how many people are in, as far as anybody knows. */
function counts(
  rooms: readonly RoomDocument[],
  office: LiveOffice,
  t: TFunction<"common">,
): readonly string[] {
  const states = rooms.filter(({ bookable }) => bookable).map(({ state }) => state);
  const free = states.filter((state) => state === "free").length;
  const people = [...office.people.values()];
  const inside = people.filter((person) => person.in).length;
  // Somebody without a registered phone may be in a room that is taken.
  const isAnybodySeen = rooms.some(({ occupancy }) => occupancy.occupied === true);
  const areAllAway = people.length > 0 && people.every((person) => person.in === false);
  const isPeopleKnown = inside > 0 || (areAllAway && !isAnybodySeen);
  return [
    ...(states.some((state) => state !== "unknown") ? [t("roomsFree", { count: free })] : []),
    ...(isPeopleKnown ? [t("peopleIn", { count: inside })] : []),
  ];
}
