// Smooths the strength of a radio signal. The Pis with the strongest signal listen to a sensor, so
// every fluctuation could otherwise move the sensor to another Pi.

import { MINUTE_MS, type Millis } from "#base/time/time";

/**
 * The smallest change that counts. With smaller steps, the Pi with the strongest signal changed 20
 * times an hour in a recording of an office.
 */
export const SIGNAL_STEP_DB = 6;
/** The fewest samples for a change, so that stray packets don't sway a Pi that rarely listens. */
const SAMPLES_MIN = 4;

/** A signal in whole dBm that changes only when it has differed by a step for a minute. */
export class SteadySignal {
  value: number | undefined;
  /**
   * Sums up how far the latest samples were from `value`. It only covers an unbroken series of
   * samples that were all at least a step above it, or all at least a step below it.
   */
  private drift: { readonly sinceMs: Millis; sum: number; count: number } | undefined;

  add(sample: number | undefined, nowMs: Millis): void {
    if (sample === undefined) return;

    this.value ??= Math.round(sample);
    const difference = sample - this.value;
    const isNear = Math.abs(difference) < SIGNAL_STEP_DB;
    const hasChangedDirection = difference * (this.drift?.sum ?? 0) < 0;
    if (isNear || hasChangedDirection) this.drift = undefined;
    if (isNear) return;

    this.drift ??= { sinceMs: nowMs, sum: 0, count: 0 };
    this.drift.sum += difference;
    this.drift.count += 1;
    if (this.drift.count < SAMPLES_MIN || nowMs - this.drift.sinceMs < MINUTE_MS) return;

    this.value += Math.round(this.drift.sum / this.drift.count);
    this.drift = undefined;
  }
}
