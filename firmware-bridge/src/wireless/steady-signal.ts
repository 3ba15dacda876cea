import { MINUTE_MS, type Millis } from "#base/time/time";

/** With smaller steps, the strongest Pi changed 20 times an hour in a recorded office. */
export const SIGNAL_STEP_DB = 6;
/** A Pi that seldom listens must not follow two stray packets. */
const SAMPLES_MIN = 4;

/** A signal in whole dBm that changes only when it has differed by a step for a minute. */
export class SteadySignal {
  value: number | undefined;
  /** The latest samples, which all differ from the value in the same direction. */
  private drift: { readonly sinceMs: Millis; sum: number; count: number } | undefined;

  add(sample: number | undefined, nowMs: Millis): void {
    if (sample === undefined) return;
    this.value ??= Math.round(sample);
    const difference = sample - this.value;
    const isNear = Math.abs(difference) < SIGNAL_STEP_DB;
    if (isNear || difference * (this.drift?.sum ?? 0) < 0) this.drift = undefined;
    if (isNear) return;
    this.drift ??= { sinceMs: nowMs, sum: 0, count: 0 };
    this.drift.sum += difference;
    if (++this.drift.count < SAMPLES_MIN || nowMs - this.drift.sinceMs < MINUTE_MS) return;
    this.value += Math.round(this.drift.sum / this.drift.count);
    this.drift = undefined;
  }
}
