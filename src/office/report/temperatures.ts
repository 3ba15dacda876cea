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
    const known = (all: Float64Array) => all.subarray(from, to).filter(Number.isFinite);
    const means = known(mean);
    if (means.length === 0) continue;

    parts.push({
      from,
      minutes: means.length,
      min: rounded(Math.min(...known(min))),
      mean: rounded(means.reduce((sum, one) => sum + one) / means.length),
      max: rounded(Math.max(...known(max))),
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
