import type { Millis } from "../../../base/time/time.ts";
import { DAY_MS } from "../../../base/time/time.ts";
import type { ChartPoint } from "../../history/charts.ts";
import type { TimeSpan, Where } from "../intent.ts";
import { localMs, upTo } from "../reading/time.ts";
import type { AskView } from "../view.ts";
import {
  isMotion,
  noPast,
  pastOf,
  ROOMS_MAX,
  type RoomPast,
  roomsMeasuring,
  STEP_MS,
  STILL_MS,
  stillnessOf,
  withExactHour,
} from "./history.ts";
import { answerPast } from "./past.ts";
import { answerArrivals } from "./people.ts";
import type { Answering, Lines } from "./phrasing.ts";
import { LINES_MAX, notAll, type Phrasing } from "./phrasing.ts";
import { answerOccupancy, bookingText, freeRooms, quietMs } from "./presence.ts";
import { readingOf } from "./readings.ts";

/** Says how long rooms have been free or occupied, or whether somebody was there at some time. */
export const answerVisits: Answering<"visits", Promise<Lines>> = async (
  view,
  phrasing,
  { where, span: asked, wanted, isYesNo, isAboutNames, isAboutFirst },
) => {
  const span = asked?.isMoment
    ? upTo(view.wallMs, asked.fromMs - STILL_MS, asked.fromMs + STILL_MS)
    : asked;
  const today = localMs(view, 0, 0);
  // The history has no names, only motion.
  const isToday = span !== undefined && span.fromMs >= today;
  if (isAboutNames && isToday && where.scope === "office") return answerArrivals(view, phrasing);
  const rooms = where.scope === "rooms" ? where.rooms : roomsMeasuring(view, "motion");
  if (span === undefined) return answerHowLong(view, phrasing, rooms);
  const all: RoomPast[] = [];
  // Somebody locks up when no room had motion. So only then all rooms are read.
  while (all.length < rooms.length && !all.some(({ points }) => points.some(isMotion))) {
    const next = rooms.slice(all.length, all.length + ROOMS_MAX);
    all.push(...(await pastOf(view, next, "motion", span)));
  }
  const unread = notAll(phrasing, all.length < rooms.length ? rooms : [], all.length);
  const when = phrasing.during(span);
  const motionIn = ({ points }: RoomPast) =>
    isAboutFirst ? points.find(isMotion) : points.findLast(isMotion);
  const exact = await Promise.all(
    all.map((one) => {
      const atMs = motionIn(one)?.atMs;
      return atMs === undefined ? one : withExactHour(view, one, "motion", { span, atMs });
    }),
  );
  const visited = exact.flatMap((one) => {
    const room = one.room;
    const point = motionIn(one);
    return point === undefined ? [] : [`${phrasing.room(room)} (${phrasing.moment(point.atMs)})`];
  });
  if (visited.length > 0) {
    const text = phrasing.text(isAboutFirst ? "visitedFirst" : "visited", {
      rooms: phrasing.list(visited),
      when,
    });
    const answer = phrasing.text(wanted === "taken" ? "yes" : "no");
    const isClear = !asked?.isMoment || all.some(({ points }) => isAround(asked.fromMs, points));
    if (isYesNo && isClear) return [{ text: `${answer} ${text}` }, ...unread];
    const names = isAboutNames ? await peopleThen(view, phrasing, where, asked ?? span) : [];
    const still =
      isClear || !asked
        ? []
        : [{ text: phrasing.text("stillThen", { when: phrasing.during(asked) }) }];
    return [...names, { text }, ...still, ...unread];
  }
  const known = all
    .filter(({ points }) => points.length > 0)
    .map(({ room }) => phrasing.room(room));
  if (known.length === 0) return [noPast(view, phrasing, rooms, "motion")];
  const text = phrasing.text("notVisited", { rooms: phrasing.list(known), when });
  const answer = phrasing.text(wanted === "taken" ? "no" : "yes");
  return [
    ...(isAboutNames ? await peopleThen(view, phrasing, where, asked ?? span) : []),
    { text: isYesNo && known.length === rooms.length ? `${answer} ${text}` : text },
  ];
};

/** The history has no names. It has the number of people only for rooms with a door counter. */
async function peopleThen(view: AskView, phrasing: Phrasing, where: Where, span: TimeSpan) {
  const isCounted =
    where.scope === "rooms" && where.rooms.every((room) => readingOf(view, room, "count"));
  if (!isCounted) return [{ text: phrasing.noData("pastPeople") }];
  const about = { type: "past", kind: "count", form: "range", isYesNo: false } as const;
  const counts = await answerPast(view, phrasing, { ...about, where, span });
  return [...counts, { text: phrasing.text("pastNames") }];
}

/** True if there was motion at this moment, or both before and after it. */
function isAround(momentMs: Millis, points: readonly ChartPoint[]): boolean {
  const moved = points.filter(isMotion);
  return (
    moved.some(({ atMs }) => atMs <= momentMs) &&
    moved.some(({ atMs }) => atMs + STEP_MS > momentMs)
  );
}

/** Says how long rooms have been free or occupied. */
async function answerHowLong(
  view: AskView,
  phrasing: Phrasing,
  rooms: readonly string[],
): Promise<Lines> {
  const day = { fromMs: view.wallMs - DAY_MS, toMs: view.wallMs };
  const asked = rooms.slice(0, LINES_MAX);
  const taken = asked.filter((room) => occupancyIn(view, room)?.state === "taken");
  const pasts = await pastOf(view, taken, "motion", day);
  const visits = new Map(pasts.map((one) => [one.room, startOfVisit(one.points.filter(isMotion))]));
  const unknown = asked.filter((one) => !taken.includes(one) && emptyMs(view, one) === undefined);
  const still = await stillnessOf(view, unknown, DAY_MS);
  return asked.flatMap((room): Lines => {
    const from = visits.get(room);
    const stillMs = still.get(room) ?? emptyMs(view, room) ?? 0;
    const slots = { room: phrasing.room(room), span: phrasing.span(stillMs) };
    if (from !== undefined || stillMs > 0) {
      const isFree = freeRooms(view).some((one) => one.room === room);
      const quiet = isFree ? "roomFreeSince" : "roomQuietSince";
      const when = phrasing.moment(from ?? view.wallMs - stillMs);
      const seen = phrasing.text(from ? "takenFor" : quiet, { ...slots, when });
      return [{ text: [seen, bookingText(view, phrasing, room)].join(" ").trim() }];
    }
    const about = { scope: "rooms", rooms: [room] } as const;
    return answerOccupancy(view, phrasing, { where: about, wanted: "free", isYesNo: false });
  });
}

/** Time since the last motion in an empty room. Undefined if it is unknown. */
function emptyMs(view: AskView, room: string): Millis | undefined {
  const found = occupancyIn(view, room);
  const stillMs = quietMs(found);
  return found?.state === "empty" && Number.isFinite(stillMs) ? stillMs : undefined;
}

function occupancyIn(view: AskView, room: string) {
  return view.rooms.find((one) => one.room === room)?.occupancy;
}

/** The first motion after the last long pause. */
function startOfVisit(moved: readonly ChartPoint[]): Millis | undefined {
  return moved.findLast((point, at) => {
    const before = moved[at - 1];
    return before === undefined || point.atMs - before.atMs > STEP_MS + STILL_MS;
  })?.atMs;
}
