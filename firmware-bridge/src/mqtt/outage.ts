// Decides whether an MQTT sensor's last values are still valid after the broker or the device was
// unreachable. After a short outage they are, and after a long one we wait for a new report.

import { type Fault, fault } from "#base/problems/fault";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { Reception } from "../wireless/wireless-sensor.ts";

/** Shorter outages are ignored, because they also occur at startup or when a device is renamed. */
const OUTAGE_MS_MIN = 10 * SECOND_MS;
/** After a longer outage, changes were probably missed. */
const OUTAGE_MS_MAX = 2 * MINUTE_MS;

export class Outage {
  private beganMs: Millis | undefined;
  /** How long the outage had lasted at the last check that found a fault. */
  private observedMs: Millis = 0;

  /** Forgets the current outage, without reporting anything. */
  end(): void {
    this.beganMs = undefined;
  }

  /**
   * Reports a failure or a recovery to `reception`, which receives the sensor's values and faults.
   * Call this regularly with the current fault, if any, and the time at which the last values
   * expire.
   */
  check(reception: Reception, problem: Fault | undefined, nowMs: Millis, expiresMs: Millis): void {
    // The outage begins at the first check with a fault, and ends at the first check without one.
    // `nowMs - outageMs` is its existing start, or now if it has just begun.
    const outageMs = nowMs - (this.beganMs ?? nowMs);
    this.beganMs = problem === undefined ? undefined : nowMs - outageMs;

    // The checks pause while a Pi reads the broker's retained messages, as it does after a restart.
    // That pause must not turn a brief fault into an outage.
    if (problem !== undefined) this.observedMs = outageMs;
    const wasBrief = this.observedMs < OUTAGE_MS_MIN && outageMs < OUTAGE_MS_MAX;
    if (outageMs < OUTAGE_MS_MIN || wasBrief) return;

    // A message without values confirms that the previous values are still valid. If the outage is
    // over but they aren't, the sensor counts as silent until its next report.
    const isStillValid = outageMs < OUTAGE_MS_MAX && nowMs < expiresMs;
    if (problem === undefined && isStillValid) reception.hear({ values: [] });
    else
      reception.fail(
        problem ?? fault("sensor-silent", { silent_s: Math.floor(outageMs / SECOND_MS) }),
      );
  }
}
