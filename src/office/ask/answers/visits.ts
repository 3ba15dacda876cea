import { DAY_MS, MINUTE_MS } from "#base/time/time";
import { pastOccupancy } from "../../rooms/occupancy.ts";
import type { TimeSpan, Where } from "../intent.ts";
import { localMs } from "../reading/time.ts";
import type { AskView } from "../view.ts";
import {
  isMotion,
  noPast,
  pastOf,
  ROOMS_MAX,
  type RoomPast,
  roomsMeasuring,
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
  // A room stays in use for one half-life after a motion.
  const span = asked?.isMoment
    ? { ...asked, fromMs: asked.fromMs - view.halfLifeMs, isMoment: false, stepMs: MINUTE_MS }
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
    if (isYesNo) return [{ text: `${answer} ${text}` }, ...unread];
    const names = isAboutNames ? await peopleThen(view, phrasing, where, asked ?? span) : [];
    return [...names, { text }, ...unread];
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

/** Says how long rooms have been free or occupied. */
async function answerHowLong(
  view: AskView,
  phrasing: Phrasing,
  rooms: readonly string[],
): Promise<Lines> {
  const day = { fromMs: view.wallMs - DAY_MS, toMs: view.wallMs, stepMs: MINUTE_MS };
  const pasts = await pastOf(view, rooms.slice(0, LINES_MAX), "motion", day);
  return pasts.flatMap(({ room, points }): Lines => {
    const { occupancy } = view.rooms.find((one) => one.room === room) ?? {};
    const peopleAt = pastOccupancy(view.halfLifeMs);
    const start =
      points[points.map(({ atMs, max }) => peopleAt(atMs, max)).lastIndexOf("empty") + 1];
    const isTaken = occupancy?.state === "taken";
    // After a restart, only the history has the last motion.
    const since = isTaken ? start : points.findLast(isMotion);
    const isKnown = !isTaken && Number.isFinite(quietMs(occupancy));
    const spanMs = isKnown ? quietMs(occupancy) : since && view.wallMs - since.atMs;
    if (spanMs === undefined || occupancy?.state === undefined) {
      const where = { scope: "rooms", rooms: [room] } as const;
      return answerOccupancy(view, phrasing, { where, wanted: "free", isYesNo: false });
    }

    const isFree = freeRooms(view).some((one) => one.room === room);
    const quiet = isFree ? "roomFreeSince" : "roomQuietSince";
    const when = phrasing.moment(view.wallMs - spanMs);
    const slots = { room: phrasing.room(room), span: phrasing.span(spanMs), when };
    const seen = phrasing.text(isTaken ? "takenFor" : quiet, slots);
    return [{ text: [seen, bookingText(view, phrasing, room)].join(" ").trim() }];
  });
}
