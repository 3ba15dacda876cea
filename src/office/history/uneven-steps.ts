// Finds the steps of a chart in which a sensor comes or goes. Such a step is divided into parts, so
// that a sensor that was only there for a minute doesn't count for the whole step.

import { getOrCreate } from "#base/maps";
import { MINUTE_MS, type Millis } from "#base/time/time";
import type { SensorSteps } from "./sensor-steps.ts";
import { findStep, startOfStep, type TimeAxis } from "./time-axis.ts";

interface Line {
  readonly figures: SensorSteps;
}

/** The part of a step in which the same sensors have valid readings. */
export interface StepPart<T> {
  readonly lengthMs: Millis;
  readonly lines: readonly T[];
}

/** Returns the parts of each step that has more than one. They consist of whole minutes. */
export function findUnevenSteps<T extends Line>(
  axis: TimeAxis,
  lines: readonly T[],
): ReadonlyMap<number, readonly StepPart<T>[]> {
  if (lines.length < 2 || axis.stepMs <= MINUTE_MS) return new Map();

  const partsByStep = new Map<number, StepPart<T>[]>();
  for (const { fromMs, toMs, valid } of listTurns(axis, lines)) {
    // The steps in between have the same sensors throughout.
    for (const step of new Set([findStep(axis, fromMs), findStep(axis, Math.ceil(toMs) - 1)])) {
      const measuring = valid.filter(({ figures }) => !Number.isNaN(figures.mean[step]));
      if (measuring.length === 0) continue;

      const startMs = Math.max(fromMs, startOfStep(axis, step));
      const lengthMs = Math.min(toMs, startOfStep(axis, step + 1)) - startMs;
      getOrCreate(partsByStep, step, () => []).push({ lengthMs, lines: measuring });
    }
  }
  return new Map([...partsByStep].filter(([, parts]) => parts.length > 1));
}

/** Cuts the chart's period wherever a sensor starts or stops having valid readings. */
function* listTurns<T extends Line>(axis: TimeAxis, lines: readonly T[]) {
  const edges = lines.flatMap((line) =>
    line.figures.periods.flatMap(({ fromMs, toMs }) => [
      { line, atMs: Math.floor(fromMs / MINUTE_MS) * MINUTE_MS, change: 1 },
      { line, atMs: Math.ceil(toMs / MINUTE_MS) * MINUTE_MS, change: -1 },
    ]),
  );

  // Two periods of one sensor can share a minute, so the open ones are counted.
  const open = new Map<T, number>();
  let fromMs = axis.fromMs;
  for (const { line, atMs, change } of edges.sort((left, right) => left.atMs - right.atMs)) {
    const toMs = Math.min(atMs, axis.toMs);
    if (toMs > fromMs) {
      yield { fromMs, toMs, valid: lines.filter((other) => (open.get(other) ?? 0) > 0) };
      fromMs = toMs;
    }
    open.set(line, (open.get(line) ?? 0) + change);
  }
}
