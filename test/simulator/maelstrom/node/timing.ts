import type { Millis } from "#base/time/time";

/** The clocks and timers of a process, which tests replace. */
export interface Timing {
  /** The monotonic clock. */
  nowMs(): Millis;
  wallMs(): Millis;
  /** Runs something later. Returns a function that cancels it. */
  after(spanMs: Millis, run: () => void): () => void;
}
