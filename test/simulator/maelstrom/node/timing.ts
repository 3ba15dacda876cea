import type { Millis } from "../../../../src/base/time/time.ts";

/** The clocks and timers of a process, which tests replace. */
export interface Timing {
  /** The monotonic clock. */
  nowMs(): Millis;
  wallMs(): Millis;
  /** Runs something later. Returns a function that cancels it. */
  after(spanMs: Millis, run: () => void): () => void;
}
