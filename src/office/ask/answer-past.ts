import type { Kind } from "../../base/kind.ts";
import { HOUR_MS, type Millis } from "../../base/time.ts";
import type { ChartPoint } from "../history/charts.ts";
import { answerArrivals } from "./answer-people.ts";
import { answerOccupancy, quietMs } from "./answer-presence.ts";
import { freshReadings, isSo, kindInRoom, lineOf, readingOf, sorted } from "./answer-readings.ts";
import type { Intent, Side } from "./intent.ts";
import {
  DAY_MS,
  isMotion,
  LINES_MAX,
  meanOf,
  noPast,
  notAll,
  pastOf,
  qualityText,
  ROOMS_MAX,
  type RoomPast,
  roomsMeasuring,
  STEADY_SHARE,
  STEP_MS,
  STILL_MS,
  sinceLastChange,
  stillnessOf,
} from "./past.ts";
import type { Phrasing } from "./phrasing.ts";
import { type TimeSpan, upTo } from "./time.ts";
import type { AnswerLine, AskView } from "./view.ts";

type Of<Type extends Intent["type"]> = Extract<Intent, { type: Type }>;

/** Values of the past, or the highest or lowest of them with its time. */
export async function answerPast(
  view: AskView,
  phrasing: Phrasing,
  { kind, where, span, side, limit, isYesNo, form, isList = false, isBrief = false }: Of<"past">,
): Promise<readonly AnswerLine[]> {
  const rooms = where.scope === "rooms" ? where.rooms : roomsMeasuring(view, kind, side);
  const all = await pastOf(view, rooms, kind, span);
  const known = all.filter(({ points }) => points.length > 0);
  if (known.length === 0) return [noPast(view, phrasing, rooms, kind)];
  if (kind === "contact") return known.map((one) => wasOpen(phrasing, one, span));
  if (form === "nowOverThen" || form === "thenOverNow") {
    const all = comparedWithNow(view, phrasing, known, { kind, where, span, side, form, isYesNo });
    return [...all, ...notAll(phrasing, where.scope === "office" ? rooms : [])];
  }
  const beyond = side === undefined || !isList ? [] : beyondThen(known, kind, side, limit);
  if (beyond.length > 0 && side !== undefined) {
    const values = beyond.map(
      ({ room, value }) => `${phrasing.room(room)} (${phrasing.value(kind, value)})`,
    );
    const quality = `${qualityText(phrasing, kind, side, limit)} ${phrasing.during(span)}`;
    const slots = { quality, count: String(beyond.length), rooms: phrasing.list(values) };
    return [{ text: phrasing.text("beyond", slots) }, ...notAll(phrasing, rooms)];
  }
  const peak = side && peakOf(known, side);
  if (peak !== undefined && side !== undefined && form === "range" && !span.isMoment) {
    const slots = {
      room: phrasing.room(peak.room),
      value: phrasing.value(kind, peak.value),
      when: phrasing.moment(peak.atMs),
    };
    const text = phrasing.text(side === "above" ? "pastHighest" : "pastLowest", slots);
    // Somebody who asks for "ever" must see how far back the answer goes.
    const isLong = span.toMs - span.fromMs > 7 * DAY_MS;
    const during = { text: phrasing.text("pastSpan", { when: phrasing.during(span) }) };
    const limits = [...(isLong ? [during] : []), ...notAll(phrasing, rooms)];
    if (!isYesNo) return [{ text }, ...limits];
    const answer = phrasing.text(isSo({ kind, value: peak.value }, side, limit) ? "yes" : "no");
    return [{ text: `${answer} ${text}` }, ...limits];
  }
  const lines = known.map(({ room, points }) => {
    const slots = { room: phrasing.room(room), when: phrasing.during(span) };
    if (form === "change") return changeOf(phrasing, { room, points }, kind, span);
    if (form === "mean" && !span.isMoment) {
      const value = phrasing.value(kind, meanOf(points.map(({ mean }) => mean)));
      return { text: phrasing.text("pastMean", { ...slots, value }) };
    }
    const [low, high] = (["below", "above"] as const).map((side) =>
      phrasing.value(kind, peakOf([{ room, points }], side)?.value ?? 0),
    );
    const value = phrasing.value(kind, points[0]?.mean ?? 0);
    if (span.isMoment || low === high)
      return { text: phrasing.text("pastValue", { ...slots, value }) };
    return { text: phrasing.text("past", { ...slots, low: low ?? "", high: high ?? "" }) };
  });
  const mean = meanOf(known.flatMap(({ points }) => points.map((point) => point.mean)));
  const whole = {
    room: phrasing.text(view.isPart ? "allRooms" : "office"),
    when: phrasing.during(span),
  };
  const isWhole = form === "mean" && where.scope === "office" && all.length === rooms.length;
  const text = phrasing.text("pastMean", { ...whole, value: phrasing.value(kind, mean) });
  if (isWhole && isBrief) return [{ text }];
  return [
    ...(isWhole && known.length > 1 ? [{ text }] : []),
    ...lines.slice(0, LINES_MAX),
    ...notAll(phrasing, lines.length > LINES_MAX ? lines : [], LINES_MAX),
  ];
}

/** Gives the first and the last value, or the first and the last daily mean of a longer time. */
function changeOf(phrasing: Phrasing, past: RoomPast, kind: Kind, span: TimeSpan): AnswerLine {
  const { room, points } = past;
  const [fromMs = 0, toMs = 0] = [points[0]?.atMs, points.at(-1)?.atMs];
  // Over several days, compare daily means, because mornings are colder.
  const lengthMs = toMs - fromMs > 2 * DAY_MS ? DAY_MS : 1;
  const meanNear = (endMs: Millis) => {
    const near = points.filter(({ atMs }) => Math.abs(atMs - endMs) < lengthMs);
    return phrasing.value(kind, meanOf(near.map(({ mean }) => mean)));
  };
  const [from, to] = [meanNear(fromMs), meanNear(toMs)];
  const slots = { room: phrasing.room(room), when: phrasing.during(span), from, to };
  if (lengthMs === DAY_MS) return { text: phrasing.text("changeOfDays", slots) };
  const [low = "", high = ""] = (["below", "above"] as const).map((side) =>
    phrasing.value(kind, peakOf([past], side)?.value ?? 0),
  );
  const text = phrasing.text(low === high ? "noChange" : "change", slots);
  const isBetween = [low, high].every((value) => value === from || value === to);
  return { text: isBetween ? text : `${text} ${phrasing.text("extremes", { low, high })}` };
}

/** "Was the lab window open yesterday" */
function wasOpen(phrasing: Phrasing, { room, points }: RoomPast, span: TimeSpan): AnswerLine {
  const open = points.findLast(({ min }) => min < 1);
  const slots = { room: phrasing.room(room), when: phrasing.during(span) };
  if (open === undefined) return { text: phrasing.text("wasClosed", slots) };
  return { text: phrasing.text("wasOpen", { ...slots, at: phrasing.moment(open.atMs) }) };
}

/**
 * "Was it warmer yesterday", "is it warmer than yesterday". Days are compared at the same time of
 * day, because every office is cold in the morning. Without a room, all rooms are taken together.
 */
function comparedWithNow(
  view: AskView,
  phrasing: Phrasing,
  known: readonly RoomPast[],
  { kind, where, span, side, form, isYesNo }: Omit<Of<"past">, "type">,
): readonly AnswerLine[] {
  const isDays = span.toMs - span.fromMs > DAY_MS / 2;
  const pairs = known.flatMap(({ room, points }) => {
    const reading = readingOf(view, room, kind);
    const then = isDays ? points.filter(({ atMs }) => isSameTimeOfDay(atMs, view.wallMs)) : points;
    if (reading === undefined || reading.stale || then.length === 0) return [];
    return [{ reading, before: meanOf(then.map(({ mean }) => mean)) }];
  });
  if (pairs.length === 0) {
    const rooms = phrasing.list(known.map(({ room }) => phrasing.room(room)));
    return [{ text: phrasing.noData("pastNone", { room: rooms }) }];
  }
  const when = phrasing.during(span) + (isDays ? ` ${phrasing.text("thisTime")}` : "");
  const compared = (name: string, part: typeof pairs): AnswerLine => {
    const now = meanOf(part.map(({ reading }) => Number(reading.value)));
    const then = meanOf(part.map(({ before }) => before));
    const [value, before] = [now, then].map((one) => phrasing.value(kind, one));
    const text = phrasing.text("compared", {
      ...{ room: name, when },
      ...{ value: value ?? "", before: before ?? "" },
    });
    const readings = part.map(({ reading }) => reading);
    // No yes or no if the time ends now: that would compare the present with itself.
    const isUntilNow = !isDays && span.toMs >= view.wallMs;
    // "Was it warmer yesterday" is about the whole day. A small difference now does not tell.
    const isClose =
      isDays && form === "thenOverNow" && Math.abs(now - then) < STEADY_SHARE * Math.abs(then);
    if (!isYesNo || side === undefined || isUntilNow || isClose) return lineOf(text, readings);
    const isMore = form === "nowOverThen" ? now > then : then > now;
    const isSo = value !== before && isMore === (side === "above");
    return lineOf(`${phrasing.text(isSo ? "yes" : "no")} ${text}`, readings);
  };
  if (where.scope === "office" && pairs.length > 1) {
    return [compared(phrasing.text("allRooms"), pairs)];
  }
  return pairs.map((pair) => compared(phrasing.room(pair.reading.room), [pair]));
}

function isSameTimeOfDay(atMs: Millis, nowMs: Millis): boolean {
  const apartMs = Math.abs(nowMs - atMs) % DAY_MS;
  return Math.min(apartMs, DAY_MS - apartMs) <= HOUR_MS / 2;
}

/** Says since when it is hot, noisy and so on: in the given room, or where it is most so. */
export async function answerSince(
  view: AskView,
  phrasing: Phrasing,
  { kind, side, limit, where, isChange = false }: Of<"since">,
): Promise<readonly AnswerLine[]> {
  const [most] = sorted(freshReadings(view, kind), side);
  const rooms = where.scope === "rooms" ? where.rooms : most === undefined ? [] : [most.room];
  const span = { fromMs: view.wallMs - DAY_MS, toMs: view.wallMs, isMoment: false };
  const all = await pastOf(view, rooms, kind, span);
  return all.map(({ room, points }): AnswerLine => {
    const reading = readingOf(view, room, kind);
    if (reading === undefined || reading.stale) return kindInRoom(view, phrasing, room, kind);
    const quality = qualityText(phrasing, kind, side, limit);
    const slots = {
      room: phrasing.room(room),
      quality,
      value: phrasing.value(kind, reading.value),
    };
    const isBeyond = ({ mean }: ChartPoint) => isSo({ kind, value: mean }, side, limit);
    const recent = isChange ? sinceLastChange(points, side) : points;
    const peak = peakOf([{ room, points: recent }], side);
    if (peak === undefined) return { text: phrasing.noData("pastNone", slots) };
    if (isSo(reading, side, limit)) {
      const before = points.findLastIndex((point) => !isBeyond(point));
      const from = points[before + 1]?.atMs ?? view.wallMs;
      if (before < 0) return { text: phrasing.text("sinceAlways", slots) };
      return { text: phrasing.text("since", { ...slots, when: phrasing.moment(from) }) };
    }
    const last = points.findLast(isBeyond);
    const before = recent.filter(({ atMs }) => atMs < peak.atMs).reverse();
    const start = peakOf([{ room, points: before }], side === "above" ? "below" : "above");
    if (isChange && start !== undefined) {
      const [from = "", to = ""] = [start, peak].map(
        ({ value, atMs }) => `${phrasing.value(kind, value)} (${phrasing.moment(atMs)})`,
      );
      return { text: phrasing.text("changed", { ...slots, from, to }) };
    }
    if (last !== undefined) {
      return { text: phrasing.text("sinceOver", { ...slots, when: phrasing.moment(last.atMs) }) };
    }
    if (kind === "contact") return wasOpen(phrasing, { room, points }, span);
    const closest = { peak: phrasing.value(kind, peak.value), when: phrasing.moment(peak.atMs) };
    const text = phrasing.text("sinceNever", { ...slots, ...closest });
    // Add the earlier value, because a rise can bother people although it is not hot.
    if (start === undefined || start.value === peak.value) return { text };
    const from = { value: phrasing.value(kind, start.value), when: phrasing.moment(start.atMs) };
    return { text: `${text} ${phrasing.text("beforeThat", from)}` };
  });
}

/** Says how long rooms have been free or occupied, or whether somebody was there at some time. */
export async function answerVisits(
  view: AskView,
  phrasing: Phrasing,
  {
    where,
    span: asked,
    wanted,
    isYesNo,
    isAboutNames = false,
    isAboutFirst = false,
    isLongestFirst = false,
  }: Of<"visits">,
): Promise<readonly AnswerLine[]> {
  const span = asked?.isMoment
    ? upTo(view.wallMs, asked.fromMs - STILL_MS, asked.fromMs + STILL_MS)
    : asked;
  const today = new Date(view.wallMs).setHours(0, 0, 0, 0);
  // The history has no names, only motion.
  const isToday = span !== undefined && span.fromMs >= today;
  if (isAboutNames && isToday && where.scope === "office") return answerArrivals(view, phrasing);
  const rooms = where.scope === "rooms" ? where.rooms : roomsMeasuring(view, "motion");
  if (span === undefined) {
    return answerHowLong(view, phrasing, isLongestFirst ? await longestFree(view, rooms) : rooms);
  }
  const all: RoomPast[] = [];
  // Somebody locks up when no room had motion. So only then all rooms are read.
  while (all.length < rooms.length && !all.some(({ points }) => points.some(isMotion))) {
    const next = rooms.slice(all.length, all.length + ROOMS_MAX);
    all.push(...(await pastOf(view, next, "motion", span)));
  }
  const unread = notAll(phrasing, all.length < rooms.length ? rooms : [], all.length);
  const when = phrasing.during(span);
  const visited = all.flatMap(({ room, points }) => {
    const point = isAboutFirst ? points.find(isMotion) : points.findLast(isMotion);
    return point === undefined ? [] : [`${phrasing.room(room)} (${phrasing.moment(point.atMs)})`];
  });
  if (visited.length > 0) {
    const text = phrasing.text(isAboutFirst ? "visitedFirst" : "visited", {
      rooms: phrasing.list(visited),
    });
    const answer = phrasing.text(wanted === "taken" ? "yes" : "no");
    const isClear = !asked?.isMoment || all.some(({ points }) => isAround(asked.fromMs, points));
    if (isYesNo && isClear) return [{ text: `${answer} ${text}` }, ...unread];
    const names = isAboutNames ? [{ text: phrasing.noData("pastPeople") }] : [];
    return [...names, { text }, ...unread];
  }
  const known = all
    .filter(({ points }) => points.length > 0)
    .map(({ room }) => phrasing.room(room));
  if (known.length === 0) return [noPast(view, phrasing, rooms, "motion")];
  const text = phrasing.text("notVisited", { rooms: phrasing.list(known), when });
  const answer = phrasing.text(wanted === "taken" ? "no" : "yes");
  return [
    ...(isAboutNames ? [{ text: phrasing.noData("pastPeople") }] : []),
    { text: isYesNo && known.length === rooms.length ? `${answer} ${text}` : text },
  ];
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
): Promise<readonly AnswerLine[]> {
  const day = { fromMs: view.wallMs - DAY_MS, toMs: view.wallMs };
  const asked = rooms.slice(0, LINES_MAX);
  const [taken, others] = [true, false].map((is) =>
    asked.filter((one) => isTaken(view, one) === is),
  );
  const visits = new Map(
    (await pastOf(view, taken ?? [], "motion", day)).map(({ room, points }) => [
      room,
      startOfVisit(points.filter(isMotion)),
    ]),
  );
  const unknown = (others ?? []).filter((room) => emptyMs(view, room) === undefined);
  const still = await stillnessOf(view, unknown, DAY_MS);
  return asked.flatMap((room): readonly AnswerLine[] => {
    const from = visits.get(room);
    const stillMs = still.get(room) ?? emptyMs(view, room) ?? 0;
    const slots = { room: phrasing.room(room), span: phrasing.span(stillMs) };
    if (from !== undefined) {
      return [{ text: phrasing.text("takenFor", { ...slots, when: phrasing.moment(from) }) }];
    }
    if (stillMs > 0) {
      const when = phrasing.moment(view.wallMs - stillMs);
      return [{ text: phrasing.text("roomFreeSince", { ...slots, when }) }];
    }
    const about = { scope: "rooms", rooms: [room] } as const;
    return answerOccupancy(view, phrasing, { where: about, wanted: "free", isYesNo: false });
  });
}

/** The rooms that have been free for longest come first. */
async function longestFree(view: AskView, rooms: readonly string[]): Promise<readonly string[]> {
  const unknown = rooms.filter((room) => !isTaken(view, room) && emptyMs(view, room) === undefined);
  const still = await stillnessOf(view, unknown, DAY_MS);
  const stillMs = (room: string) => emptyMs(view, room) ?? still.get(room) ?? 0;
  return [...rooms].sort((one, other) => stillMs(other) - stillMs(one));
}

/** Time since the last motion in an empty room. Undefined if it is unknown. */
function emptyMs(view: AskView, room: string): Millis | undefined {
  const found = view.rooms.find((one) => one.room === room)?.occupancy;
  const stillMs = quietMs(found);
  return found?.state === "empty" && Number.isFinite(stillMs) ? stillMs : undefined;
}

function isTaken(view: AskView, room: string): boolean {
  return view.rooms.find((one) => one.room === room)?.occupancy?.state === "taken";
}

/** The first motion after the last long pause. */
function startOfVisit(moved: readonly ChartPoint[]): Millis | undefined {
  return moved.findLast((point, at) => {
    const before = moved[at - 1];
    return before === undefined || point.atMs - before.atMs > STEP_MS + STILL_MS;
  })?.atMs;
}

/** The rooms where it was so, with their highest or lowest values. */
function beyondThen(all: readonly RoomPast[], kind: Kind, side: Side, limit: number | undefined) {
  return all.flatMap((one) => {
    const peak = peakOf([one], side);
    return peak !== undefined && isSo({ kind, value: peak.value }, side, limit) ? [peak] : [];
  });
}

function peakOf(all: readonly RoomPast[], side: Side) {
  const sign = side === "above" ? 1 : -1;
  const peaks = all.flatMap(({ room, points }) =>
    points.map(({ atMs, min, max }) => ({ room, atMs, value: side === "above" ? max : min })),
  );
  return peaks.reduce<(typeof peaks)[number] | undefined>(
    (best, next) => (best === undefined || sign * (next.value - best.value) > 0 ? next : best),
    undefined,
  );
}
