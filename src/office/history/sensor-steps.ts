// Divides the readings of one sensor among the steps of a chart. Each value is weighted by the time
// for which it applied, so a step also contains the value that was left over from the step before.
// A monthly report has millions of steps, so the figures are kept in typed arrays.

import type { Kind } from "#base/readings/kind";
import { type Millis, SECOND_MS } from "#base/time/time";
import { type SensorRun, validUntilMs } from "./sensor-runs.ts";
import { isTimed, readTiming } from "./storage/timing.ts";
import { countSteps, findStep, startOfStep, type TimeAxis } from "./time-axis.ts";

export interface Axis extends TimeAxis {
  readonly kind: Kind;
}

/** An unbroken period in which a sensor had a valid reading. */
export interface ValidPeriod {
  readonly fromMs: Millis;
  toMs: Millis;
}

/** A sensor's figures for each step, in the stored unit, such as hundredths. NaN means no value. */
export class SensorSteps {
  readonly mean: Float64Array;
  readonly min: Float64Array;
  readonly max: Float64Array;
  /** The time for which each step has a value. */
  readonly validMs: Float64Array;
  /** This is 1 for a step in which a reading arrived, and 0 if it only repeats an earlier value. */
  readonly hasReading: Uint8Array;
  /** The valid periods, oldest first. They can reach beyond the chart. */
  readonly periods: ValidPeriod[] = [];
  /** Whether the mean of an hour was stored without weighting its readings by time. */
  hasUntimedHours = false;
  /** The step that was last looked up. Values arrive in order, so it is usually the next one too. */
  private step = -1;
  private stepFromMs: Millis = 0;
  private stepToMs: Millis = 0;

  /** The runs must be in the order of `sortRuns`. */
  constructor(
    private readonly axis: Axis,
    runs: readonly SensorRun[],
  ) {
    const length = countSteps(axis);
    this.mean = new Float64Array(length);
    this.min = new Float64Array(length).fill(Infinity);
    this.max = new Float64Array(length).fill(-Infinity);
    this.validMs = new Float64Array(length);
    this.hasReading = new Uint8Array(length);

    this.addRuns(runs);
    this.turnSumsIntoMeans();
  }

  private addRuns(runs: readonly SensorRun[]): void {
    const { kind, stepMs } = this.axis;
    const isOnOffState = kind === "heating" || kind === "cooling";
    // The last value so far, and the period for which it applies unless a reading comes first.
    let held = Number.NaN;
    let heldFromMs = 0;
    let heldToMs = 0;

    for (const run of runs) {
      const { tier, buckets, shiftMs } = run;
      // An hour that was imported from an export counts the seconds that it covers.
      const countsSeconds = run.holdMs === 0 && tier === "hour";

      for (let index = 0; index < buckets.length; index++) {
        const bucket = buckets.get(index);
        const { atMs, count, min, max, sum } = bucket;
        const timing = readTiming(bucket, tier);
        // Stored minutes know their readings to the second, and single readings must agree with them.
        const fromMs = Math.floor((atMs + shiftMs + timing.firstMs) / SECOND_MS) * SECOND_MS;
        const toMs = fromMs + timing.endMs - timing.firstMs;

        this.addValue(held, heldFromMs, Math.min(heldToMs, fromMs));
        this.addReadings(min, max, fromMs);
        this.addValue(sum / count, fromMs, toMs);

        const isOrderLost = min !== max && !isTimed(bucket, tier);
        this.hasUntimedHours ||= isOrderLost && tier === "hour";
        // If a heater was both on and off in such a bucket, we don't know its final state.
        const isUnknown = isOrderLost && isOnOffState && timing.endMs <= stepMs;
        held = isUnknown ? Number.NaN : timing.last;
        heldFromMs = toMs;
        heldToMs = validUntilMs(run, atMs, atMs + timing.endMs);

        const coveredToMs = countsSeconds ? fromMs + count * SECOND_MS : Infinity;
        // A reading counts even if its device failed in the same moment.
        this.addPeriod(fromMs, Math.max(fromMs + 1, Math.min(coveredToMs, heldToMs)));
      }
    }
    this.addValue(held, heldFromMs, heldToMs);
  }

  /** Adds a value to each step that overlaps a period, weighted by the length of the overlap. */
  private addValue(value: number, fromMs: Millis, toMs: Millis): void {
    if (Number.isNaN(value)) return;

    const { mean, min, max, validMs } = this;
    const endMs = Math.min(toMs, this.axis.toMs);
    for (let atMs = Math.max(fromMs, this.axis.fromMs); atMs < endMs; atMs = this.stepToMs) {
      const step = this.findStep(atMs);
      const lengthMs = Math.min(endMs, this.stepToMs) - atMs;
      mean[step] = (mean[step] as number) + value * lengthMs;
      validMs[step] = (validMs[step] as number) + lengthMs;
      if (value < (min[step] as number)) min[step] = value;
      if (value > (max[step] as number)) max[step] = value;
    }
  }

  /** Adds the range of a bucket's readings to the step in which they begin. */
  private addReadings(lowest: number, highest: number, atMs: Millis): void {
    if (atMs < this.axis.fromMs || atMs >= this.axis.toMs) return;

    const { min, max } = this;
    const step = this.findStep(atMs);
    this.hasReading[step] = 1;
    if (lowest < (min[step] as number)) min[step] = lowest;
    if (highest > (max[step] as number)) max[step] = highest;
  }

  private addPeriod(fromMs: Millis, toMs: Millis): void {
    const last = this.periods[this.periods.length - 1];
    if (last !== undefined && fromMs <= last.toMs) last.toMs = toMs;
    else this.periods.push({ fromMs, toMs });
  }

  private findStep(atMs: Millis): number {
    if (atMs >= this.stepFromMs && atMs < this.stepToMs) return this.step;

    this.step = findStep(this.axis, atMs);
    this.stepFromMs = startOfStep(this.axis, this.step);
    this.stepToMs = startOfStep(this.axis, this.step + 1);
    return this.step;
  }

  private turnSumsIntoMeans(): void {
    const { mean, min, max, validMs } = this;
    for (let step = 0; step < mean.length; step++) {
      const lowest = min[step] as number;
      const highest = max[step] as number;
      const lengthMs = validMs[step] as number;

      if (lowest > highest) {
        mean[step] = Number.NaN;
        min[step] = Number.NaN;
        max[step] = Number.NaN;
        continue;
      }

      // Readings that were only valid for an instant have no weight, but still give a value.
      const weighted = lengthMs > 0 ? (mean[step] as number) / lengthMs : (lowest + highest) / 2;
      // Rounding errors must not move the mean out of the range.
      mean[step] = Math.min(highest, Math.max(lowest, weighted));
    }
  }
}
