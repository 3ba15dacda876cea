// The lowest, mean and highest temperature of a room. Reports begin and end at a local midnight,
// so a saved UTC day needs them only twice: before that midnight, and after it.

import * as v from "valibot";
import type { StepFigure } from "../history/chart-steps.ts";

const finite = v.pipe(v.number(), v.finite());

/** A part of a UTC day, in °C. It begins at the minute `from`, and `minutes` of it have a value. */
export const temperaturePartSchema = v.object({
  from: finite,
  minutes: v.pipe(finite, v.minValue(1)),
  min: finite,
  mean: finite,
  max: finite,
});
export type TemperaturePart = v.InferOutput<typeof temperaturePartSchema>;

/** Sums up the minutes of a UTC day, which are NaN where unknown. `midnight` is a minute too. */
export function temperatureParts(
  { min, mean, max }: Readonly<Record<StepFigure, Float64Array>>,
  midnight: number,
): TemperaturePart[] {
  const parts: TemperaturePart[] = [];
  for (const { from, to } of [
    { from: 0, to: midnight },
    { from: midnight, to: mean.length },
  ]) {
    let minutes = 0;
    let sum = 0;
    let lowest = Infinity;
    let highest = -Infinity;
    for (let at = from; at < to; at++) {
      const value = mean[at] ?? Number.NaN;
      if (!Number.isFinite(value)) continue;

      minutes += 1;
      sum += value;
      lowest = Math.min(lowest, min[at] ?? value);
      highest = Math.max(highest, max[at] ?? value);
    }
    if (minutes === 0) continue;

    parts.push({
      from,
      minutes,
      min: rounded(lowest),
      mean: rounded(sum / minutes),
      max: rounded(highest),
    });
  }
  return parts;
}

/** The figures of a report. Each minute counts the same. All are null without any part. */
export function temperatureFigures(parts: readonly TemperaturePart[]) {
  let lowest = Infinity;
  let highest = -Infinity;
  let sum = 0;
  let minutes = 0;
  for (const part of parts) {
    lowest = Math.min(lowest, part.min);
    highest = Math.max(highest, part.max);
    sum += part.mean * part.minutes;
    minutes += part.minutes;
  }

  const figure = (degC: number) => (minutes > 0 ? rounded(degC) : null);
  return {
    temperature_min_degc: figure(lowest),
    temperature_mean_degc: figure(sum / minutes),
    temperature_max_degc: figure(highest),
  };
}

function rounded(degC: number): number {
  return +degC.toFixed(2);
}
