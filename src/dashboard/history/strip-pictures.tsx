// Draws the history of each room as a low bar chart. All rooms share one scale for the height.
// The colour only says whether a value is outside that room's comfort range.

import { groupBy } from "#base/group-by";
import { isBooleanKind } from "#base/readings/kind";
import type { OfficeHistoryDocument } from "#office/history/schemas";
import { figuresOfPoints } from "#office/history/shared/point-figures";
import { roomText } from "../texts/format.ts";

/** A side without a limit is infinite. */
export interface ComfortRange {
  readonly low: number;
  readonly high: number;
}

export type ComfortSide = "below" | "within" | "above";
export type Strip = ReturnType<typeof stripsOf>["strips"][number];

/** This share of the values lies beyond each end of the scale, so that a spike can't flatten it. */
const OUTLIERS = 0.01;
/** The height of a strip in the units of its picture, and that of its lowest bar. */
const HEIGHT = 100;
const BAR_MIN = 15;

export function sideOf(value: number, { low, high }: ComfortRange): ComfortSide {
  if (value > high) return "above";
  return value < low ? "below" : "within";
}

function rangeOf({ comfort }: OfficeHistoryDocument["rooms"][number]): ComfortRange {
  return { low: comfort?.low ?? -Infinity, high: comfort?.high ?? Infinity };
}

/** The picture and the figures of each room, and the steps of their common time axis. */
export function stripsOf(history: OfficeHistoryDocument) {
  const fromMs = Date.parse(history.from);
  const stepMs = history.step_s * 1_000;
  const stepOf = (at: string) => (Date.parse(at) - fromMs) / stepMs;
  const timeOf = (step: number) => new Date(fromMs + step * stepMs).toISOString();
  const steps = stepOf(history.to);
  const ranges = history.rooms.map(rangeOf);
  const heightOf = scaleOf(history, ranges);

  const strips = history.rooms.map((one) => {
    const { room, name, points } = one;
    const range = rangeOf(one);
    const byStep = groupBy(points, ([time]) => stepOf(time));
    const bySide = groupBy(points, ([, mean]) => sideOf(mean, range));
    const figuresAt = (step: number) => {
      const found = byStep.get(step);
      return found && figuresOfPoints(found);
    };
    const bars = (some: typeof points, height: (mean: number) => number) =>
      some
        .map(([time, mean]) => `M${stepOf(time)} ${HEIGHT}v-${height(mean)}h1V${HEIGHT}z`)
        .join("");

    // Two paths for each colour keep 300 rooms fast.
    const picture = (
      <svg viewBox={`0 0 ${steps} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
        <path class="measured" d={bars(points, () => HEIGHT)} />
        {[...bySide].map(([side, some]) => (
          <g key={side} class={side}>
            {side !== "within" && <path class="tint" d={bars(some, () => HEIGHT)} />}
            <path d={bars(some, heightOf)} />
          </g>
        ))}
      </svg>
    );
    return {
      room,
      name: roomText(room, name),
      range,
      picture,
      figures: figuresOfPoints(points),
      figuresAt,
    };
  });
  return { strips, ranges, steps, timeOf };
}

/** The height of a value's bar. The scale includes the comfort range, so calm rooms look calm. */
function scaleOf({ kind, rooms }: OfficeHistoryDocument, ranges: readonly ComfortRange[]) {
  if (isBooleanKind(kind)) return (share: number) => Math.round(share * HEIGHT);

  const means = Float64Array.from(
    rooms.flatMap(({ points }) => points.map(([, mean]) => mean)),
  ).sort();
  const beyond = Math.floor(means.length * OUTLIERS);
  const limits = ranges.flatMap(({ low, high }) => [low, high]).filter(Number.isFinite);
  const low = Math.min(means[beyond] ?? 0, ...limits);
  const high = Math.max(means[means.length - 1 - beyond] ?? 0, ...limits);

  return (value: number) => {
    const share = Math.max(0, Math.min(1, (value - low) / (high - low || 1)));
    return Math.round(BAR_MIN + share * (HEIGHT - BAR_MIN));
  };
}
