// Picks the rows that are worth a closer look.
import { reportColumn, rounded } from "../report.ts";

export interface Result {
  readonly usedMs: number;
  /** The size of the answer. */
  readonly bytes: number;
  readonly refusal: string | undefined;
}

/** The results of one operation in each office, and with the other checkout's program. */
export type Row = { readonly name: string } & Readonly<
  Record<"usual" | "large" | "otherUsual" | "otherLarge", Result | undefined>
>;

const COSTLIEST = 15;
/** Below this time, neither growth nor a difference from the other checkout matters to anyone. */
const NOTICEABLE_MS = 5;
/** A row is listed if its time grows this many times as much as its answer. */
const GROWTH_MAX = 2;
const RATIO_MAX = 1.2;

const timeOf = (result: Result | undefined) =>
  result === undefined || result.refusal !== undefined ? Number.NaN : result.usedMs;

function figuresOf({ usual, large, otherUsual, otherLarge }: Row) {
  return {
    usualMs: timeOf(usual),
    largeMs: timeOf(large),
    answerGrowth: Math.max(1, (large?.bytes ?? 0) / Math.max(1, usual?.bytes ?? 0)),
    usualRatio: timeOf(usual) / timeOf(otherUsual),
    largeRatio: timeOf(large) / timeOf(otherLarge),
  };
}

export function describeRow(row: Row): string {
  const { usualMs, largeMs, usualRatio, largeRatio } = figuresOf(row);
  const refusal = row.usual?.refusal ?? row.large?.refusal;
  if (refusal !== undefined) return `${row.name}: refused with ${refusal}`;

  const times = `${row.name}: ${rounded(usualMs)} and ${rounded(largeMs)} ms`;
  if (Number.isNaN(usualRatio)) return times;
  return `${times}, ${rounded(usualRatio)} and ${rounded(largeRatio)} of the other checkout`;
}

export function reportFindings(rows: readonly Row[]): void {
  const timed = rows
    .map((row) => ({ name: row.name, ...figuresOf(row) }))
    .filter(({ largeMs }) => Number.isFinite(largeMs))
    .toSorted((left, right) => right.largeMs - left.largeMs);
  const noticeable = timed.filter(({ largeMs }) => largeMs >= NOTICEABLE_MS);

  const tables = {
    [`The costliest of ${timed.length} operations`]: timed.slice(0, COSTLIEST),
    "Operations that grow faster than their answer": noticeable.filter(
      ({ usualMs, largeMs, answerGrowth }) => largeMs / usualMs > GROWTH_MAX * answerGrowth,
    ),
    "Operations that are slower than in the other checkout": noticeable.filter(
      ({ usualRatio, largeRatio }) => usualRatio > RATIO_MAX || largeRatio > RATIO_MAX,
    ),
  };
  for (const [title, listed] of Object.entries(tables)) {
    for (const { name, usualMs, largeMs, answerGrowth, usualRatio, largeRatio } of listed) {
      reportColumn(title, "usual, ms", { [name]: usualMs });
      reportColumn(title, "large, ms", { [name]: largeMs });
      reportColumn(title, "growth of the answer", { [name]: answerGrowth });
      if (Number.isNaN(usualRatio)) continue;

      reportColumn(title, "usual, against the other", { [name]: usualRatio });
      reportColumn(title, "large, against the other", { [name]: largeRatio });
    }
  }

  for (const { name, usual, large } of rows) {
    const refusal = usual?.refusal ?? large?.refusal;
    if (refusal !== undefined) reportColumn("Refused operations", "reason", { [name]: refusal });
  }
}
