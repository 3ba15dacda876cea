import type { NodeId } from "#base/id";
import { HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";

/** Smaller differences are ignored: NTP errors and network delay. */
const CLOSE_MS_MAX = 2 * MINUTE_MS;
/**
 * Minimum time between two readings to compare. Old entries arrive all at once, and say nothing
 * about the clock.
 */
const INTERVAL_MS_MIN = 5 * SECOND_MS;
/** Both readings must show the same difference, give or take this. */
const JITTER_MS_MAX = 20 * SECOND_MS;
/** If a clock is wrong by more than this, it may have been right earlier in the chart. */
const WRONG_DATE_MS_MIN = 30 * 24 * HOUR_MS;

interface Observation {
  /** This node's wall clock minus the origin's, when a reading arrived. */
  readonly aheadMs: Millis;
  readonly nowMs: Millis;
}

/** A time range on an origin's clock. Adding `shiftMs` gives this node's time. */
export interface ClockWindow {
  readonly fromMs: Millis;
  readonly toMs: Millis;
  readonly shiftMs: Millis;
}

/**
 * Estimates how wrong the clocks of other nodes are. Only charts use this, so that a Pi whose clock
 * says 1970 still appears in today's chart. Stored readings keep the origin's time.
 */
export class OriginClocks {
  private readonly last = new Map<NodeId, Observation>();
  private readonly shifts = new Map<NodeId, Millis>();

  /** Compares the time of a new reading with this node's clocks. */
  observe(origin: NodeId, atMs: Millis, wallMs: Millis, nowMs: Millis): void {
    const aheadMs = wallMs - atMs;
    const last = this.last.get(origin);
    if (last !== undefined && nowMs - last.nowMs < INTERVAL_MS_MIN) return;
    this.last.set(origin, { aheadMs, nowMs });
    if (Math.abs(aheadMs) < CLOSE_MS_MAX) this.shifts.delete(origin);
    else if (last !== undefined && Math.abs(aheadMs - last.aheadMs) < JITTER_MS_MAX) {
      this.shifts.set(origin, aheadMs);
    }
  }

  /** Converts a time range of this node to the origin's clock. */
  windows(origin: NodeId, fromMs: Millis, toMs: Millis): readonly ClockWindow[] {
    const unshifted = { fromMs, toMs, shiftMs: 0 };
    const shiftMs = this.shifts.get(origin);
    if (shiftMs === undefined) return [unshifted];
    const shifted = { fromMs: fromMs - shiftMs, toMs: toMs - shiftMs, shiftMs };
    // The clock may have been right for a part of the range.
    return Math.abs(shiftMs) > Math.max(WRONG_DATE_MS_MIN, toMs - fromMs)
      ? [unshifted, shifted]
      : [shifted];
  }
}
