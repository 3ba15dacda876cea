// Reads a period of any length as rows, a small part at a time. A row is a point of a chart that
// also says how much time its readings cover.

import { freshMs } from "#base/readings/validity";
import { DAY_MS, HOUR_MS, type Millis } from "#base/time/time";
import { offsetMs } from "#base/time/week";
import type { HistoryRow } from "./chart-steps.ts";
import type { ChartPoint, Charts, HistoryQuery, StoredSpan } from "./charts.ts";
import { HOLD_MS_MAX } from "./readings.ts";
import { PLANS, type Tier } from "./storage/tiers.ts";
import { roundDownToStep, startOfStep } from "./time-axis.ts";

/** The limits of a part, which keep its memory and its time on the event loop small. */
const PART_ROWS_MAX = 1_440;
const PART_MS_MAX = 31 * DAY_MS;
/** The longest time for which a reading can stay valid. */
const VALID_MS_MAX = freshMs(HOLD_MS_MAX);
const MINUTES_FIRST: readonly Tier[] = ["minute", "raw", "hour"];

/**
 * Yields the rows of a period in parts, oldest first. Steps without readings have no row, and take
 * no time to skip. Rows are never finer than the stored data, so where only hours are stored, they
 * last an hour even if the query's step is shorter.
 */
export async function* readRows(charts: Charts, query: HistoryQuery): AsyncGenerator<HistoryRow[]> {
  const stored = charts.listStored(query);
  let fromMs = skipGap(stored, query, query.fromMs);

  while (fromMs < query.toMs) {
    const part = planPart(stored, query, fromMs);
    const steps = await charts.steps(part);
    yield steps.rows(fromMs);
    fromMs = skipGap(stored, query, part.toMs);
  }
}

/**
 * Returns the points of a chart. Where midnight falls within a stored hour, as it does in India,
 * days have to be computed from minutes, which are too many to read at once.
 */
export async function drawChart(
  charts: Charts,
  query: HistoryQuery,
): Promise<readonly ChartPoint[]> {
  if (!hasMidnightWithinHour(query)) return charts.draw(query);

  const points: ChartPoint[] = [];
  for await (const rows of readRows(charts, query)) points.push(...rows);
  return points;
}

function hasMidnightWithinHour({ zone, fromMs, toMs, stepMs }: HistoryQuery): boolean {
  if (zone === undefined) return false;

  for (let atMs = fromMs; atMs < toMs; atMs += stepMs) {
    if (offsetMs(zone, atMs) % HOUR_MS !== 0) return true;
  }
  return false;
}

/** Returns the first time from `atMs` on at which there may be a row, or Infinity. */
function skipGap(stored: readonly StoredSpan[], query: HistoryQuery, atMs: Millis): Millis {
  const next = stored.find(({ toMs }) => toMs + VALID_MS_MAX > atMs);
  return next ? Math.max(atMs, roundDownToStep(query, next.fromMs)) : Infinity;
}

/** Returns the query for the part that begins at `atMs`. All of its rows have the same step. */
function planPart(stored: readonly StoredSpan[], query: HistoryQuery, atMs: Millis): HistoryQuery {
  const stepMs = chooseRowStep(stored, query, atMs);
  const axis = { ...query, stepMs, fromMs: roundDownToStep({ ...query, stepMs }, atMs) };
  const stepCount = Math.min(PART_ROWS_MAX, Math.ceil(PART_MS_MAX / stepMs));
  const endMs = Math.min(query.toMs, startOfStep(axis, stepCount));

  const nearby = stored.filter(({ fromMs, toMs }) => fromMs < endMs && toMs > atMs);
  const changes = [...new Set(nearby.flatMap(({ fromMs, toMs }) => [fromMs, toMs]))].filter(
    (edgeMs) => edgeMs > atMs && chooseRowStep(nearby, query, edgeMs) !== stepMs,
  );

  // Unlike hours, minutes show when readings began and ended, and where midnight is in every time
  // zone. However, the minutes of a very long step would take too much memory.
  const readsMinutes = stepMs >= PLANS.minute.bucketMs && stepMs <= PART_MS_MAX;
  const tiers = readsMinutes ? MINUTES_FIRST : undefined;
  return { ...axis, toMs: Math.min(endMs, ...changes), tiers };
}

/** Returns the query's step, or the finest resolution that is stored for a time if that is longer. */
function chooseRowStep(stored: readonly StoredSpan[], query: HistoryQuery, atMs: Millis): Millis {
  const lengths = stored
    .filter(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs)
    .map(({ tier }) => PLANS[tier].bucketMs);
  const finestMs = lengths.length > 0 ? Math.min(...lengths) : PLANS.minute.bucketMs;
  return Math.max(query.stepMs, finestMs);
}
