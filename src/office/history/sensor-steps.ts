// Divides the readings of one sensor among the steps of a chart. Each value is weighted by the time
// for which it applied, so a step also contains the value that was left over from the step before.
// A monthly report has millions of steps, so the figures are kept in typed arrays.

import type { Kind } from "#base/readings/kind";
import { type Millis, SECOND_MS } from "#base/time/time";
import { lengthOf, type SensorRun, validUntilMs } from "./sensor-runs.ts";
import { emptyTiming, isTimed, readTiming } from "./storage/timing.ts";
import { countSteps, findStep, startOfStep, type TimeAxis } from "./time-axis.ts";

export interface Axis extends TimeAxis {
  readonly kind: Kind;
}

/** An unbroken period in which a sensor had a valid reading. */
export interface ValidPeriod {
  readonly fromMs: Millis;
  toMs: Millis;
}

interface LastingValue {
  value: number;
  fromMs: Millis;
  toMs: Millis;
}

const NEVER: Millis = -Infinity;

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
  // The next fields are reused for each bucket, which spares the garbage collector.
  /** The last value so far, which applies until it is invalid or the next reading comes. */
  private readonly held: LastingValue = { value: Number.NaN, fromMs: NEVER, toMs: NEVER };
  /** The mean and the range of the current bucket, from its first reading to its end. */
  private readonly within = {
    value: Number.NaN,
    fromMs: NEVER,
    toMs: NEVER,
    min: Number.NaN,
    max: Number.NaN,
  };
  private readonly timing = emptyTiming();
  private period: ValidPeriod = { fromMs: NEVER, toMs: NEVER };
  /** The step that was last looked up. Values arrive in order, so it is usually the next one too. */
  private step = -1;
  private stepFromMs: Millis = NEVER;
  private stepToMs: Millis = NEVER;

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
    for (const run of runs) {
      for (let index = 0; index < run.buckets.length; index++) this.addBucket(run, index);
    }
    this.addValue(this.held);
  }

  private addBucket(run: SensorRun, index: number): void {
    const { held, within, timing } = this;
    const { tier, shiftMs } = run;
    const bucket = run.buckets.get(index);
    const { atMs, count, min, max, sum } = bucket;
    readTiming(bucket, tier, timing);

    // Stored minutes know their readings to the second, and single readings must agree with them.
    within.fromMs = Math.floor((atMs + shiftMs + timing.firstMs) / SECOND_MS) * SECOND_MS;
    within.toMs = within.fromMs + timing.endMs - timing.firstMs;
    within.value = sum / count;
    within.min = min;
    within.max = max;

    held.toMs = Math.min(held.toMs, within.fromMs);
    if (held.fromMs < held.toMs) this.addValue(held);
    this.addReadings(within);
    this.addValue(within);

    const validToMs = validUntilMs(run, atMs, atMs + timing.endMs);
    held.value = timing.last;
    held.fromMs = within.toMs;
    held.toMs = validToMs;
    if (min !== max && !isTimed(bucket, tier)) this.noteLostOrder(run);

    // An hour that was imported from an export counts the seconds that it covers.
    const countsSeconds = run.holdMs === 0 && tier === "hour";
    const coveredToMs = countsSeconds ? within.fromMs + count * SECOND_MS : Infinity;
    // A reading counts even if its device failed in the same moment.
    const toMs = Math.max(within.fromMs + 1, Math.min(coveredToMs, validToMs));
    if (within.fromMs <= this.period.toMs) this.period.toMs = toMs;
    else this.beginPeriod(within.fromMs, toMs);
  }

  /** Handles a bucket that has different values, but doesn't say which of them came last. */
  private noteLostOrder(run: SensorRun): void {
    const { kind, stepMs } = this.axis;
    this.hasUntimedHours ||= run.tier === "hour";

    // If a heater was both on and off, we can't repeat its final state in the following steps.
    const isOnOffState = kind === "heating" || kind === "cooling";
    if (isOnOffState && lengthOf(run) <= stepMs) this.held.toMs = this.held.fromMs;
  }

  /** Adds a value to each step that overlaps its period, weighted by the length of the overlap. */
  private addValue({ value, fromMs, toMs }: LastingValue): void {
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
  private addReadings({ fromMs, min, max }: SensorSteps["within"]): void {
    if (fromMs < this.axis.fromMs || fromMs >= this.axis.toMs) return;

    const step = this.findStep(fromMs);
    this.hasReading[step] = 1;
    if (min < (this.min[step] as number)) this.min[step] = min;
    if (max > (this.max[step] as number)) this.max[step] = max;
  }

  private beginPeriod(fromMs: Millis, toMs: Millis): void {
    this.period = { fromMs, toMs };
    this.periods.push(this.period);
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
