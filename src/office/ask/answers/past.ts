// Answers questions about past readings, such as "how warm was the lab yesterday?" and "since when
// has it been noisy?".
//
// A question's `side` is "above" if it asks about high values, and "below" for low ones. Its `form`
// says whether it asks for the range of the values or for their mean. `limit` is a number that it
// names, as in "above 25 degrees". `span.isMoment` is true for a single time, such as "at 3 pm".

import { DAY_MS, HOUR_MS, type Millis } from "#base/time/time";
import type { ChartPoint } from "../../history/charts.ts";
import { findCountedLimit, limitSentences } from "../../report/shared/limits.ts";
import type { IntentOfType, Side, TimeSpan } from "../intent.ts";
import type { AskView } from "../view.ts";
import { isUnrated, matchesCondition } from "./comfort.ts";
import {
  meanOf,
  noHistoryLine,
  ROOMS_MAX,
  type RoomPast,
  readRoomHistories,
  roomsWithPast,
  withExactHour,
} from "./history.ts";
import type { Answering, Lines, SentenceName } from "./phrasing.ts";
import {
  type AnswerLine,
  firstLines,
  LINES_MAX,
  type Phrasing,
  qualityText,
  truncationNote,
} from "./phrasing.ts";
import { freshReadings, readingOf, roomReadingLine, sortByValue, unratedLine } from "./readings.ts";

/** If more than this fraction of a period is missing at its start, the answer says so. */
const LATE_SHARE = 0.1;

/** The highest value ("above") or the lowest ("below"), with its room and time. */
interface Peak {
  readonly side: Side;
  readonly room: string;
  readonly atMs: Millis;
  readonly value: number;
}

/** Gives the values during a period, or the highest or lowest value with its time. */
export const answerPast: Answering<"past", Promise<Lines>> = async (view, phrasing, asked) => {
  const { kind, where, span, side } = asked;
  const rooms = where.scope === "rooms" ? where.rooms : roomsWithPast(view, kind, side);
  const histories = await readRoomHistories(view, rooms, kind, span);
  const known = histories.filter(({ points }) => points.length > 0);
  if (known.length === 0) return [noHistoryLine(view, phrasing, rooms, kind)];

  const exact = await withExactPeak(view, asked, known);
  const lines = await linesOfPast(view, phrasing, asked, rooms, exact);
  return [...lines, ...lateStartLines(phrasing, span, known)];
};

/** Points out that the history begins well after the start of the period. */
function lateStartLines(phrasing: Phrasing, span: TimeSpan, known: readonly RoomPast[]): Lines {
  // "The average of last month" must not look complete if the Pis are a week old.
  const firstMs = Math.min(...known.map(({ points }) => points[0]?.atMs ?? span.toMs));
  const missingMs = firstMs - span.fromMs;
  const toleratedMs = Math.max(HOUR_MS, LATE_SHARE * (span.toMs - span.fromMs));
  if (missingMs <= toleratedMs) return [];

  return [{ text: phrasing.text("pastMissing", { span: phrasing.span(missingMs) }) }];
}

/** Reads the hour of the highest or lowest value in finer steps, to find its exact time. */
async function withExactPeak(
  view: AskView,
  { kind, span, side, form }: IntentOfType<"past">,
  known: readonly RoomPast[],
): Promise<readonly RoomPast[]> {
  if (side === undefined || form !== "range") return known;

  const peak = findPeak(known, side);
  return Promise.all(
    known.map((past) => {
      if (past.room !== peak?.room) return past;
      return withExactHour(view, past, kind, { span, atMs: peak.atMs });
    }),
  );
}

/** Builds the answer's main lines. `known` holds the histories of the rooms that have values. */
async function linesOfPast(
  view: AskView,
  phrasing: Phrasing,
  asked: IntentOfType<"past">,
  rooms: readonly string[],
  known: readonly RoomPast[],
): Promise<Lines> {
  const { kind, span, side, form } = asked;
  if (kind === "contact") return known.map((past) => wasOpenLine(phrasing, past, span));
  if (kind === "leak") return known.map((past) => wasWetLine(phrasing, past, span));

  if (form === "hours") return (await countHours(view, phrasing, asked, rooms)).lines;

  const peak = side && findPeak(known, side);
  if (peak !== undefined && form === "range" && !span.isMoment) {
    const lines = await peakLines(view, phrasing, asked, rooms, peak);
    return [...lines, ...truncationNote(phrasing, rooms, ROOMS_MAX)];
  }

  return [
    ...overallMeanLines(view, phrasing, asked, rooms, known),
    ...known.slice(0, LINES_MAX).map((past) => roomLine(phrasing, asked, past)),
    ...truncationNote(phrasing, known, LINES_MAX),
  ];
}

/** Gives the highest or lowest value, after a yes or no if the question calls for one. */
async function peakLines(
  view: AskView,
  phrasing: Phrasing,
  asked: IntentOfType<"past">,
  rooms: readonly string[],
  peak: Peak,
): Promise<Lines> {
  const { kind, span, limit, isYesNo } = asked;
  const text = phrasing.text(peak.side === "above" ? "pastHighest" : "pastLowest", {
    room: phrasing.room(peak.room),
    value: phrasing.amount(kind, peak.value),
    when: phrasing.at(peak.atMs, span),
    kind: phrasing.measure(kind),
    during: phrasing.during(span),
  });
  if (!isYesNo) return [{ text }];

  if (limit !== undefined || findCountedLimit(asked) === undefined) {
    const isBeyond = matchesCondition(view, { ...peak, kind }, peak.side, limit);
    return [{ text: `${phrasing.text(isBeyond ? "yes" : "no")} ${text}` }];
  }

  const { verdict, lines } = await countHours(view, phrasing, asked, rooms);
  return [{ text: verdict ? `${phrasing.text(verdict)} ${text}` : text }, ...lines];
}

/**
 * Lists the hours outside the comfort range as the report counts them, and the limit that it used.
 * `verdict` answers a question such as "was it too warm?", unless the report can't tell.
 */
async function countHours(
  view: AskView,
  phrasing: Phrasing,
  asked: IntentOfType<"past">,
  rooms: readonly string[],
): Promise<{ readonly lines: Lines; readonly verdict?: SentenceName }> {
  const explain = (why: SentenceName) => ({ lines: [{ text: phrasing.noData(why) }] });
  const counted = findCountedLimit(asked);
  const report = await view.report([asked.span.fromMs, asked.span.toMs]);
  if (counted === undefined || report.length === 0) return explain("figuresNotReady");

  const rows = report
    .filter((row) => rooms.includes(row.room) && row[counted.figure] !== null)
    .map((row) => ({ ...row, hours: row[counted.figure] ?? 0 }))
    .sort((left, right) => right.hours - left.hours);
  if (rows.length === 0) return explain("hoursNone");

  const used = rows.flatMap((row) => row.limits_used[counted.limit]);
  if (used.some((limit) => limit !== (asked.limit ?? limit))) return explain("hoursOtherLimit");

  const lines = rows.map(({ room, hours }) => {
    const value = phrasing.withUnit(hours, "hour");
    return { text: phrasing.text("reading", { room: phrasing.room(room), value }) };
  });
  const limits = { text: limitSentences(rows, phrasing, [counted]).join(" ") };
  // "notWhileRated" says: not during working hours, and not while the room was in use.
  const verdict = rows.some(({ hours }) => hours > 0) ? "yes" : "notWhileRated";
  return { lines: [...firstLines(phrasing, lines), limits], verdict };
}

/** Gives one room's average, its value at a moment, or the range of its values. */
function roomLine(
  phrasing: Phrasing,
  { kind, span, form }: IntentOfType<"past">,
  past: RoomPast,
): AnswerLine {
  const { room, points } = past;
  const slots = {
    room: phrasing.room(room),
    kind: phrasing.measure(kind),
    when: phrasing.during(span),
  };
  if (form === "mean" && !span.isMoment) {
    const value = phrasing.amount(kind, meanOf(points.map(({ mean }) => mean)));
    return { text: phrasing.text("pastMean", { ...slots, value }) };
  }

  const low = findPeak([past], "below")?.value ?? 0;
  const high = findPeak([past], "above")?.value ?? 0;
  if (span.isMoment || phrasing.amount(kind, low) === phrasing.amount(kind, high)) {
    const value = phrasing.amount(kind, points[0]?.mean ?? 0);
    return { text: phrasing.text("pastValue", { ...slots, value }) };
  }
  return { text: phrasing.text("past", { ...slots, ...phrasing.range(kind, low, high) }) };
}

/** Gives the average of all rooms together, if there are several and all of them were read. */
function overallMeanLines(
  view: AskView,
  phrasing: Phrasing,
  { kind, where, span, form }: IntentOfType<"past">,
  rooms: readonly string[],
  known: readonly RoomPast[],
): Lines {
  if (form !== "mean" || where.scope !== "office") return [];
  if (rooms.length > ROOMS_MAX || known.length < 2) return [];

  const mean = meanOf(known.flatMap(({ points }) => points.map((point) => point.mean)));
  const text = phrasing.text("pastMean", {
    room: phrasing.text(view.isFloorOrBuilding ? "theseRooms" : "office"),
    when: phrasing.during(span),
    kind: phrasing.measure(kind),
    value: phrasing.amount(kind, mean),
  });
  return [{ text }];
}

/** Says whether a door or window was open during a period, and when it was last open. */
function wasOpenLine(phrasing: Phrasing, { room, points }: RoomPast, span: TimeSpan): AnswerLine {
  // A contact reads 1 while it is closed, so a lower minimum means that it was open.
  const open = points.findLast(({ min }) => min < 1);
  const slots = { room: phrasing.room(room), when: phrasing.during(span) };
  if (open === undefined) return { text: phrasing.text("wasClosed", slots) };
  return { text: phrasing.text("wasOpen", { ...slots, at: phrasing.at(open.atMs, span) }) };
}

/** Says whether a leak sensor was wet at any time during a period. */
function wasWetLine(phrasing: Phrasing, { room, points }: RoomPast, span: TimeSpan): AnswerLine {
  const sentence = points.some(({ max }) => max > 0) ? "wasWet" : "wasDry";
  return {
    text: phrasing.text(sentence, { room: phrasing.room(room), when: phrasing.during(span) }),
  };
}

/** Finds the highest or lowest value in all the rooms. In a tie, the first one wins. */
function findPeak(histories: readonly RoomPast[], side: Side): Peak | undefined {
  const isMoreExtreme = (value: number, other: number) =>
    side === "above" ? value > other : value < other;

  let peak: Peak | undefined;
  for (const { room, points } of histories) {
    for (const { atMs, min, max } of points) {
      const value = side === "above" ? max : min;
      if (peak === undefined || isMoreExtreme(value, peak.value))
        peak = { side, room, atMs, value };
    }
  }
  return peak;
}

/** Says since when a room has been hot, noisy and so on, looking back at most one day. */
export const answerSince: Answering<"since", Promise<Lines>> = async (view, phrasing, asked) => {
  const span = { fromMs: view.wallMs - DAY_MS, toMs: view.wallMs, isMoment: false };
  const histories = await readRoomHistories(view, roomsInQuestion(view, asked), asked.kind, span);
  return histories.map((past) => sinceLine(view, phrasing, asked, past, span));
};

/** Returns the rooms that the question names, or else the room with the most extreme reading. */
function roomsInQuestion(
  view: AskView,
  { kind, side, where }: IntentOfType<"since">,
): readonly string[] {
  if (where.scope === "rooms") return where.rooms;

  const [extreme] = sortByValue(freshReadings(view, kind), side);
  return extreme === undefined ? [] : [extreme.room];
}

/** Describes when one room went beyond the limit, or when it last was beyond it. */
function sinceLine(
  view: AskView,
  phrasing: Phrasing,
  { kind, side, limit }: IntentOfType<"since">,
  { room, points }: RoomPast,
  span: TimeSpan,
): AnswerLine {
  const reading = readingOf(view, room, kind);
  if (reading === undefined || reading.stale) return roomReadingLine(view, phrasing, room, kind);
  // Comfort isn't rated while a room is unused outside working hours.
  if (limit === undefined && isUnrated(view, reading)) return unratedLine(phrasing, [reading]);

  const quality = qualityText(phrasing, kind, side, limit);
  const slots = { room: phrasing.room(room), quality, value: phrasing.value(kind, reading.value) };
  const line = (name: SentenceName, more = {}) => ({
    text: phrasing.text(name, { ...slots, ...more }),
  });
  const peak = findPeak([{ room, points }], side);
  if (peak === undefined) return { text: phrasing.noData("pastNone", slots) };

  const isBeyond = ({ mean }: ChartPoint) =>
    matchesCondition(view, { room, kind, value: mean }, side, limit);
  if (matchesCondition(view, reading, side, limit)) {
    const lastWithin = points.findLastIndex((point) => !isBeyond(point));
    if (lastWithin < 0) return line("sinceAlways");
    return line("since", { when: phrasing.moment(points[lastWithin + 1]?.atMs ?? view.wallMs) });
  }

  // The room is within the limit now, so look for the last time that it was not.
  const last = points.findLast(isBeyond);
  if (last !== undefined) return line("sinceOver", { when: phrasing.moment(last.atMs) });
  if (kind === "contact") return wasOpenLine(phrasing, { room, points }, span);
  return line("sinceNever", {
    peak: phrasing.value(kind, peak.value),
    when: phrasing.at(peak.atMs),
  });
}
