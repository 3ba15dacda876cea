import type { Kind } from "#base/readings/kind";
import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis } from "#base/time/time";
import type { ChartPoint } from "../../history/charts.ts";
import type { Side, TimeSpan } from "../intent.ts";
import type { AskView } from "../view.ts";
import type { AnswerLine, Phrasing } from "./phrasing.ts";
import { noSensor, readingOf, sorted } from "./readings.ts";

/** Fine enough for "at 13:25", and still quick for a day. */
const STEP_MS = 5 * MINUTE_MS;
/** Longer times are read in hours. */
const STEPS_MS_MAX = 2 * DAY_MS;
/**
 * An answer reads the past of this many rooms at most. One day of one room takes 6 ms (measured),
 * and up to ten times longer on a small Pi.
 */
export const ROOMS_MAX = 40;

export interface RoomPast {
  readonly room: string;
  readonly points: readonly ChartPoint[];
}

/** The past readings of rooms, of the first ones if there are too many. */
export async function pastOf(
  view: AskView,
  rooms: readonly string[],
  kind: Kind,
  span: Pick<TimeSpan, "fromMs" | "toMs"> & { readonly stepMs?: Millis },
): Promise<readonly RoomPast[]> {
  const { fromMs, toMs, stepMs = toMs - fromMs > STEPS_MS_MAX ? HOUR_MS : STEP_MS } = span;
  const query = { kind, fromMs: Math.floor(fromMs / stepMs) * stepMs, toMs, stepMs };
  // Together, because each may wait for readings from peers.
  return Promise.all(
    rooms
      .slice(0, ROOMS_MAX)
      .map(async (room) => ({ room, points: await view.chart({ ...query, room }) })),
  );
}

/**
 * Several days are read in hours. Replaces the hour of one point by its smaller steps, so that an
 * answer can name the time of a peak.
 */
export async function withExactHour(
  view: AskView,
  { room, points }: RoomPast,
  kind: Kind,
  { span, atMs }: { readonly span: TimeSpan; readonly atMs: Millis },
): Promise<RoomPast> {
  if (span.toMs - span.fromMs <= STEPS_MS_MAX) return { room, points };
  const [exact] = await pastOf(view, [room], kind, {
    fromMs: atMs,
    toMs: Math.min(atMs + HOUR_MS, span.toMs),
  });
  const steps = exact?.points ?? [];
  return {
    room,
    points: points.flatMap((one) => (one.atMs === atMs && steps.length > 0 ? steps : one)),
  };
}

export function isMotion({ max }: ChartPoint): boolean {
  return max > 0;
}

export function meanOf(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0) / values.length;
}

/** The rooms that measure a kind, the most likely ones first: an answer reads only some of them. */
export function roomsMeasuring(view: AskView, kind: Kind, side: Side = "above"): readonly string[] {
  const readings = view.rooms.flatMap((room) => room.readings.filter((one) => one.kind === kind));
  return sorted(readings, side).map(({ room }) => room);
}

/** Why these rooms have no past values. */
export function noPast(
  view: AskView,
  phrasing: Phrasing,
  rooms: readonly string[],
  kind: Kind,
): AnswerLine {
  if (!rooms.some((one) => readingOf(view, one, kind)))
    return noSensor(view, phrasing, rooms, kind);
  const room = phrasing.rooms(rooms);
  return { text: phrasing.noData("pastNone", { room }) };
}
