// Answers questions about the past use of rooms, such as "was anyone in the lab yesterday?", from
// the history of their motion sensors.
//
// In a yes-or-no question, `wanted` is the state that makes the answer yes: "taken" for "was anyone
// there?", and "free" for "was it empty?".

import { DAY_MS, MINUTE_MS, type Millis } from "#base/time/time";
import { pastOccupancy } from "../../rooms/occupancy.ts";
import type { FullRoomView } from "../../rooms/views.ts";
import type { IntentOfType, TimeSpan, Where } from "../intent.ts";
import { localMs } from "../reading/time.ts";
import type { AskView } from "../view.ts";
import {
  isMotion,
  noHistoryLine,
  ROOMS_MAX,
  type RoomPast,
  readRoomHistories,
  roomsMeasuring,
  withExactHour,
} from "./history.ts";
import { answerPast } from "./past.ts";
import { answerArrivals } from "./people.ts";
import type { Answering, Lines, SentenceName } from "./phrasing.ts";
import { LINES_MAX, type Phrasing, truncationNote } from "./phrasing.ts";
import { answerOccupancy, bookingText, freeRooms, quietMs } from "./presence.ts";
import { readingOf } from "./readings.ts";

/** Says how long rooms have been free or occupied, or whether somebody was there at some time. */
export const answerVisits: Answering<"visits", Promise<Lines>> = async (view, phrasing, asked) => {
  const { where, wanted, isYesNo, isAboutNames, isAboutFirst } = asked;
  const rooms = where.scope === "rooms" ? where.rooms : roomsMeasuring(view, "motion");
  if (asked.span === undefined) return answerHowLong(view, phrasing, rooms);

  const span = spanToSearch(view, asked.span);
  // The history contains no names, but for today we can use people's arrival times instead.
  const midnightMs = localMs(view, 0, 0);
  const isToday = span.fromMs >= midnightMs;
  if (isAboutNames && isToday && where.scope === "office") return answerArrivals(view, phrasing);

  const histories = await readUntilMotion(view, rooms, span);
  const known = histories.filter(({ points }) => points.length > 0);
  if (known.length === 0) return [noHistoryLine(view, phrasing, rooms, "motion")];

  const when = phrasing.during(span);
  const visited = await visitedRooms(view, phrasing, asked, histories, span);
  if (visited.length > 0) {
    const sentence = isAboutFirst ? "visitedFirst" : "visited";
    const text = phrasing.text(sentence, { rooms: phrasing.list(visited), when });
    const answer = phrasing.text(wanted === "taken" ? "yes" : "no");
    const unread = truncationNote(phrasing, rooms, histories.length);
    if (isYesNo) return [{ text: `${answer} ${text}` }, ...unread];

    const people = isAboutNames ? await pastPeopleLines(view, phrasing, where, asked.span) : [];
    return [...people, { text }, ...unread];
  }

  const names = known.map(({ room }) => phrasing.room(room));
  const text = phrasing.text("notVisited", { rooms: phrasing.list(names, "or"), when });
  const people = isAboutNames ? await pastPeopleLines(view, phrasing, where, asked.span) : [];
  // A clear yes or no needs the history of every room.
  if (!isYesNo || known.length !== rooms.length) return [...people, { text }];

  const answer = phrasing.text(wanted === "taken" ? "no" : "yes");
  return [...people, { text: `${answer} ${text}` }];
};

/** Widens a moment into the period in which motion would have made a room occupied then. */
function spanToSearch(view: AskView, span: TimeSpan) {
  if (!span.isMoment) return span;

  // After a motion, a room counts as in use for the time in the setting `occupancy.half_life`.
  return { ...span, fromMs: span.fromMs - view.halfLifeMs, isMoment: false, stepMs: MINUTE_MS };
}

/** Reads the history of a few rooms at a time, and stops as soon as one of them had motion. */
async function readUntilMotion(
  view: AskView,
  rooms: readonly string[],
  span: TimeSpan,
): Promise<readonly RoomPast[]> {
  const histories: RoomPast[] = [];
  // While no motion has been found, keep reading. Someone may lock up the office after hearing that
  // there was none, so that answer must cover all rooms.
  while (
    histories.length < rooms.length &&
    !histories.some(({ points }) => points.some(isMotion))
  ) {
    const next = rooms.slice(histories.length, histories.length + ROOMS_MAX);
    histories.push(...(await readRoomHistories(view, next, "motion", span)));
  }
  return histories;
}

/** Names each room that had motion, with the time of its first or last motion. */
async function visitedRooms(
  view: AskView,
  phrasing: Phrasing,
  { isAboutFirst }: IntentOfType<"visits">,
  histories: readonly RoomPast[],
  span: TimeSpan,
): Promise<readonly string[]> {
  const motionIn = ({ points }: RoomPast) =>
    isAboutFirst ? points.find(isMotion) : points.findLast(isMotion);
  // Read the hour of that motion again in finer steps, to find its exact time.
  const exact = await Promise.all(
    histories.map((past) => {
      const atMs = motionIn(past)?.atMs;
      if (atMs === undefined) return past;
      return withExactHour(view, past, "motion", { span, atMs });
    }),
  );

  return exact.flatMap((past) => {
    const point = motionIn(past);
    if (point === undefined) return [];
    return `${phrasing.room(past.room)} ${phrasing.at(point.atMs, span)}`;
  });
}

/** Explains that the history has no names, and gives headcounts if the rooms have door counters. */
async function pastPeopleLines(view: AskView, phrasing: Phrasing, where: Where, span: TimeSpan) {
  const isCounted =
    where.scope === "rooms" && where.rooms.every((room) => readingOf(view, room, "count"));
  if (!isCounted) return [{ text: phrasing.noData("pastPeople") }];

  const about = { type: "past", kind: "count", form: "range", isYesNo: false } as const;
  const counts = await answerPast(view, phrasing, { ...about, where, span });
  return [...counts, { text: phrasing.text("pastNames") }];
}

/** Says how long rooms have been free or occupied. */
async function answerHowLong(
  view: AskView,
  phrasing: Phrasing,
  rooms: readonly string[],
): Promise<Lines> {
  const day = { fromMs: view.wallMs - DAY_MS, toMs: view.wallMs, stepMs: MINUTE_MS };
  const pasts = await readRoomHistories(view, rooms.slice(0, LINES_MAX), "motion", day);
  return pasts.flatMap((past) => howLongLines(view, phrasing, past));
}

function howLongLines(view: AskView, phrasing: Phrasing, past: RoomPast): Lines {
  const { room } = past;
  const { occupancy } = view.rooms.find((candidate) => candidate.room === room) ?? {};
  const spanMs = timeInStateMs(view, past, occupancy);
  if (spanMs === undefined) {
    // Without a duration, the room's present state is the best answer.
    const where = { scope: "rooms", rooms: [room] } as const;
    return answerOccupancy(view, phrasing, { where, wanted: "free", isYesNo: false });
  }

  const seen = phrasing.text(howLongSentence(view, room, occupancy), {
    room: phrasing.room(room),
    span: phrasing.span(spanMs),
    when: phrasing.moment(view.wallMs - spanMs),
  });
  return [{ text: [seen, bookingText(view, phrasing, room)].join(" ").trim() }];
}

/** Returns how long a room has been occupied or empty, or undefined if that is unknown. */
function timeInStateMs(
  view: AskView,
  { points }: RoomPast,
  occupancy: FullRoomView["occupancy"],
): Millis | undefined {
  if (occupancy?.state === undefined) return undefined;

  if (occupancy.state === "taken") {
    // Replay the motion history, to find the last point at which the room counted as empty.
    const peopleAt = pastOccupancy(view.halfLifeMs);
    const lastEmpty = points.map(({ atMs, max }) => peopleAt(atMs, max)).lastIndexOf("empty");
    const start = points[lastEmpty + 1];
    return start && view.wallMs - start.atMs;
  }

  // `quietMs` is the time since someone last moved or passed a door, or Infinity if that's unknown.
  if (Number.isFinite(quietMs(occupancy))) return quietMs(occupancy);

  // After a restart, only the history has the last motion.
  const lastMotion = points.findLast(isMotion);
  return lastMotion && view.wallMs - lastMotion.atMs;
}

function howLongSentence(
  view: AskView,
  room: string,
  occupancy: FullRoomView["occupancy"],
): SentenceName {
  if (occupancy?.state === "taken") return "takenFor";

  const isFree = freeRooms(view).some((candidate) => candidate.room === room);
  return isFree ? "roomFreeSince" : "roomQuietSince";
}
