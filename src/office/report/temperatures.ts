// Computes the lowest, mean and highest temperature of a room. Reports begin and end at local
// midnight, so a saved UTC day only needs these figures for two parts: the time before that
// midnight, and the time after it.

import * as v from "valibot";
import type { StepFigure } from "../history/chart-steps.ts";

const finite = v.pipe(v.number(), v.finite());

/**
 * The temperatures during part of a UTC day, in °C. `from` is the minute at which the part begins,
 * and `minutes` is how many of its minutes have a reading.
 */
export const temperaturePartSchema = v.object({
  from: finite,
  minutes: v.pipe(finite, v.minValue(1)),
  min: finite,
  mean: finite,
  max: finite,
});
export type TemperaturePart = v.InferOutput<typeof temperaturePartSchema>;

/**
 * Summarises a UTC day in up to two parts. The arrays have a value for each minute, which is NaN if
 * it is unknown. `midnight` is the minute of the UTC day at which local midnight falls.
 */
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
    for (let minute = from; minute < to; minute++) {
      const value = mean[minute] ?? Number.NaN;
      if (!Number.isFinite(value)) continue;

      minutes += 1;
      sum += value;
      lowest = Math.min(lowest, min[minute] ?? value);
      highest = Math.max(highest, max[minute] ?? value);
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

/**
 * Combines parts into the temperature figures of a report, giving each minute the same weight. All
 * figures are null if there are no parts.
 */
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
