import { DAY_MS, HOUR_MS } from "#base/time/time";
import type { ChartPoint } from "../../history/charts.ts";
import type { Of, Side, TimeSpan } from "../intent.ts";
import type { AskView } from "../view.ts";
import { isSo, isUnrated } from "./comfort.ts";
import {
  meanOf,
  noPast,
  pastOf,
  ROOMS_MAX,
  type RoomPast,
  roomsMeasuring,
  withExactHour,
} from "./history.ts";
import type { Answering, Lines, SentenceName } from "./phrasing.ts";
import { type AnswerLine, LINES_MAX, notAll, type Phrasing, qualityText } from "./phrasing.ts";
import { freshReadings, kindInRoom, readingOf, sorted, unratedLine } from "./readings.ts";

/** An answer mentions that the history lacks more than this share of the time. */
const LATE_SHARE = 0.1;

/** The report has decided these, by the limits and the working hours of that time. */
const FIGURES: Readonly<Record<string, "too_warm_h" | "too_cold_h" | "bad_air_h">> = {
  "temperature above": "too_warm_h",
  "temperature below": "too_cold_h",
  "co2 above": "bad_air_h",
};

/** Values of the past, or the highest or lowest of them with its time. */
export const answerPast: Answering<"past", Promise<Lines>> = async (view, phrasing, asked) => {
  const { kind, where, span, side } = asked;
  const rooms = where.scope === "rooms" ? where.rooms : roomsMeasuring(view, kind, side);
  const all = await pastOf(view, rooms, kind, span);
  const known = all.filter(({ points }) => points.length > 0);
  if (known.length === 0) return [noPast(view, phrasing, rooms, kind)];
  // "The average of last month" must not look complete if the Pis are a week old.
  const firstMs = Math.min(...known.map(({ points }) => points[0]?.atMs ?? span.toMs));
  const isLate = firstMs - span.fromMs > Math.max(HOUR_MS, LATE_SHARE * (span.toMs - span.fromMs));
  const gap = {
    text: phrasing.text("pastMissing", { span: phrasing.span(firstMs - span.fromMs) }),
  };
  const peak = side && asked.form === "range" ? peakOf(known, side) : undefined;
  const exact = await Promise.all(
    known.map((one) =>
      one.room === peak?.room ? withExactHour(view, one, kind, { span, atMs: peak.atMs }) : one,
    ),
  );
  return [...(await linesOfPast(view, phrasing, asked, rooms, exact)), ...(isLate ? [gap] : [])];
};

/** `known`: those of the `rooms` that have values. */
async function linesOfPast(
  view: AskView,
  phrasing: Phrasing,
  asked: Of<"past">,
  rooms: readonly string[],
  known: readonly RoomPast[],
): Promise<Lines> {
  const { kind, where, span, side, limit, isYesNo, form } = asked;
  if (kind === "contact") return known.map((one) => wasOpen(phrasing, one, span));
  const peak = side && peakOf(known, side);
  if (peak !== undefined && side !== undefined && form === "range" && !span.isMoment) {
    const slots = {
      room: phrasing.room(peak.room),
      value: phrasing.value(kind, peak.value),
      when: phrasing.moment(peak.atMs),
      kind: phrasing.kind(kind),
      during: phrasing.during(span),
    };
    const text = phrasing.text(side === "above" ? "pastHighest" : "pastLowest", slots);
    const limits = notAll(phrasing, rooms, ROOMS_MAX);
    if (!isYesNo) return [{ text }, ...limits];
    const figure = limit === undefined ? FIGURES[`${kind} ${side}`] : undefined;
    if (figure !== undefined) {
      const rows = await view.report([span.fromMs, span.toMs]);
      const hours = rows.flatMap((row) => (rooms.includes(row.room) ? (row[figure] ?? []) : []));
      const verdict = phrasing.text(hours.some((one) => one > 0) ? "yes" : "notWhileRated");
      return [{ text: hours.length === 0 ? text : `${verdict} ${text}` }, ...limits];
    }

    const answer = phrasing.text(isSo(view, { kind, ...peak }, side, limit) ? "yes" : "no");
    return [{ text: `${answer} ${text}` }, ...limits];
  }
  const lines = known.map(({ room, points }) => {
    const slots = { room: phrasing.room(room), when: phrasing.during(span) };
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
    room: phrasing.text(view.isPart ? "theseRooms" : "office"),
    when: phrasing.during(span),
  };
  const isWhole = form === "mean" && where.scope === "office" && rooms.length <= ROOMS_MAX;
  const text = phrasing.text("pastMean", { ...whole, value: phrasing.value(kind, mean) });
  return [
    ...(isWhole && known.length > 1 ? [{ text }] : []),
    ...lines.slice(0, LINES_MAX),
    ...notAll(phrasing, lines.length > LINES_MAX ? lines : [], LINES_MAX),
  ];
}

/** "Was the lab window open yesterday" */
function wasOpen(phrasing: Phrasing, { room, points }: RoomPast, span: TimeSpan): AnswerLine {
  const open = points.findLast(({ min }) => min < 1);
  const slots = { room: phrasing.room(room), when: phrasing.during(span) };
  if (open === undefined) return { text: phrasing.text("wasClosed", slots) };
  return { text: phrasing.text("wasOpen", { ...slots, at: phrasing.moment(open.atMs) }) };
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

/** Says since when it is hot, noisy and so on: in the given room, or where it is most so. */
export const answerSince: Answering<"since", Promise<Lines>> = async (view, phrasing, asked) => {
  const { kind, side, where } = asked;
  const [most] = sorted(freshReadings(view, kind), side);
  const rooms = where.scope === "rooms" ? where.rooms : most === undefined ? [] : [most.room];
  const span = { fromMs: view.wallMs - DAY_MS, toMs: view.wallMs, isMoment: false };
  const all = await pastOf(view, rooms, kind, span);
  return all.map((past) => sinceLine(view, phrasing, asked, past, span));
};

function sinceLine(
  view: AskView,
  phrasing: Phrasing,
  { kind, side, limit }: Of<"since">,
  { room, points }: RoomPast,
  span: TimeSpan,
): AnswerLine {
  const reading = readingOf(view, room, kind);
  if (reading === undefined || reading.stale) return kindInRoom(view, phrasing, room, kind);
  if (limit === undefined && isUnrated(view, reading)) return unratedLine(phrasing, [reading]);
  const quality = qualityText(phrasing, kind, side, limit);
  const slots = { room: phrasing.room(room), quality, value: phrasing.value(kind, reading.value) };
  const line = (name: SentenceName, more = {}) => ({
    text: phrasing.text(name, { ...slots, ...more }),
  });
  const peak = peakOf([{ room, points }], side);
  if (peak === undefined) return { text: phrasing.noData("pastNone", slots) };
  const isBeyond = ({ mean }: ChartPoint) => isSo(view, { room, kind, value: mean }, side, limit);
  const before = points.findLastIndex((point) => !isBeyond(point));
  if (isSo(view, reading, side, limit) && before >= 0) {
    return line("since", { when: phrasing.moment(points[before + 1]?.atMs ?? view.wallMs) });
  }
  if (isSo(view, reading, side, limit)) return line("sinceAlways");
  const last = points.findLast(isBeyond);
  if (last !== undefined) return line("sinceOver", { when: phrasing.moment(last.atMs) });
  if (kind === "contact") return wasOpen(phrasing, { room, points }, span);
  return line("sinceNever", {
    peak: phrasing.value(kind, peak.value),
    when: phrasing.moment(peak.atMs),
  });
}
