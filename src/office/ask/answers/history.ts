// Reads the history of rooms for `past.ts` and `past-occupancy.ts`. It limits the resolution and
// the number of rooms, so that answers stay fast on a small Pi.

import type { Kind } from "#base/readings/kind";
import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis } from "#base/time/time";
import type { ChartPoint } from "../../history/charts.ts";
import type { Side, TimeSpan } from "../intent.ts";
import type { AskView } from "../view.ts";
import type { AnswerLine, Phrasing } from "./phrasing.ts";
import { allReadings, noSensor, sortByValue } from "./readings.ts";

/** The default resolution. It is fine enough for "at 13:25", and still fast for a whole day. */
const STEP_MS = 5 * MINUTE_MS;
/** Periods longer than this are read in steps of one hour. */
const FINE_PERIOD_MS_MAX = 2 * DAY_MS;
/**
 * The most rooms whose history is read at once. Reading one day of one room was measured at 6 ms,
 * and takes up to ten times as long on a small Pi.
 */
export const ROOMS_MAX = 40;

export interface RoomPast {
  readonly room: string;
  readonly points: readonly ChartPoint[];
}

/** Reads the history of one kind of reading, for the first `ROOMS_MAX` rooms. */
export async function readRoomHistories(
  view: AskView,
  rooms: readonly string[],
  kind: Kind,
  span: Pick<TimeSpan, "fromMs" | "toMs"> & { readonly stepMs?: Millis },
): Promise<readonly RoomPast[]> {
  const { fromMs, toMs, stepMs = toMs - fromMs > FINE_PERIOD_MS_MAX ? HOUR_MS : STEP_MS } = span;
  const query = { kind, fromMs: Math.floor(fromMs / stepMs) * stepMs, toMs, stepMs };
  // Read the rooms in parallel, because each may have to wait for readings from other Pis.
  return Promise.all(
    rooms
      .slice(0, ROOMS_MAX)
      .map(async (room) => ({ room, points: await view.chart({ ...query, room }) })),
  );
}

/**
 * Replaces the hourly point at `atMs` with finer points, so that an answer can give the time of a
 * peak. A short period is returned unchanged, because it already has fine points.
 */
export async function withExactHour(
  view: AskView,
  { room, points }: RoomPast,
  kind: Kind,
  { span, atMs }: { readonly span: TimeSpan; readonly atMs: Millis },
): Promise<RoomPast> {
  if (span.toMs - span.fromMs <= FINE_PERIOD_MS_MAX) return { room, points };

  const [exact] = await readRoomHistories(view, [room], kind, {
    fromMs: atMs,
    toMs: Math.min(atMs + HOUR_MS, span.toMs),
  });
  const steps = exact?.points ?? [];
  return {
    room,
    points: points.flatMap((point) => (point.atMs === atMs && steps.length > 0 ? steps : point)),
  };
}

export function isMotion({ max }: ChartPoint): boolean {
  return max > 0;
}

export function meanOf(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0) / values.length;
}

/**
 * Returns the rooms that measure a kind. Those with the most extreme current value come first,
 * because an answer may only read the history of the first few.
 */
export function roomsMeasuring(view: AskView, kind: Kind, side: Side = "above"): readonly string[] {
  return sortByValue(allReadings(view, kind), side).map(({ room }) => room);
}

/** Like `roomsMeasuring`, but adds the rooms that only have past readings, such as imported ones. */
export function roomsWithPast(view: AskView, kind: Kind, side?: Side): readonly string[] {
  const past = view
    .roomsWith({ kind })
    .filter((key) => view.rooms.some(({ room }) => room === key));
  return [...new Set([...roomsMeasuring(view, kind, side), ...past])];
}

/** Explains why these rooms have no history: they lack either a sensor or stored readings. */
export function noHistoryLine(
  view: AskView,
  phrasing: Phrasing,
  rooms: readonly string[],
  kind: Kind,
): AnswerLine {
  if (!roomsWithPast(view, kind).some((key) => rooms.includes(key)))
    return noSensor(view, phrasing, rooms, kind);

  const room = phrasing.rooms(rooms);
  return { text: phrasing.noData("pastNone", { room }) };
}
