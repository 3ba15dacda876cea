// A hybrid logical clock (HLC). Its timestamps stay close to real time, but keep increasing when
// the wall clock stands still or goes back.

import { CLOCK_SET_S, type Millis, SECOND_MS } from "./time.ts";

/**
 * The time of a hybrid logical clock (Kulkarni and others, OPODIS 2014, section 3): the highest
 * known wall clock time, and a counter for events within the same millisecond.
 */
export interface Stamp {
  readonly wallMs: Millis;
  readonly counter: number;
}

const NO_STAMP: Stamp = { wallMs: 0, counter: 0 };

/** How far other nodes' stamps can move this clock ahead of the wall clock. */
export const HLC_DRIFT_MS_MAX = 60_000;
export const HLC_COUNTER_MAX = 65_535;

export function compareStamps(left: Stamp, right: Stamp): number {
  return left.wallMs - right.wallMs || left.counter - right.counter;
}

/**
 * The hybrid clock of one node. It only goes back in one case: if it is far ahead of the wall
 * clock, it is reset. Otherwise, a wall clock that was briefly in the future would cause wrong
 * stamps for years. The reset is safe, because writes are ordered by their versions, and stamps
 * only break ties.
 */
export class HybridClock {
  private last: Stamp = NO_STAMP;

  /** The highest stamp created or observed. */
  get latest(): Stamp {
    return this.last;
  }

  /** Returns a stamp that is higher than all earlier ones, unless the clock has to be reset. */
  tick(wallMs: Millis): Stamp {
    const now = { wallMs: Math.max(0, Math.floor(wallMs)), counter: 0 };
    // A wall clock that shows a date before 2025 hasn't been set yet, so it is no reason for a
    // reset.
    const isWallClockSet = wallMs >= CLOCK_SET_S * SECOND_MS;
    if (isWallClockSet && this.last.wallMs > wallMs + HLC_DRIFT_MS_MAX) this.last = NO_STAMP;

    if (now.wallMs > this.last.wallMs) this.last = now;
    else if (this.last.counter < HLC_COUNTER_MAX) {
      this.last = { wallMs: this.last.wallMs, counter: this.last.counter + 1 };
    } else this.last = { wallMs: this.last.wallMs + 1, counter: 0 };
    return this.last;
  }

  /**
   * Moves the clock forward to another node's stamp. Ignores stamps more than HLC_DRIFT_MS_MAX
   * ahead of `wallMs`, so that one Pi with a wrong clock does not affect the others.
   */
  observe(stamp: Stamp, wallMs: Millis): void {
    if (stamp.wallMs > wallMs + HLC_DRIFT_MS_MAX) return;
    if (compareStamps(stamp, this.last) > 0) this.last = stamp;
  }
}
