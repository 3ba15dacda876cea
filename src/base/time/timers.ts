// An interface for timers, so that tests and the simulator can replace the real ones.

import type { Millis } from "./time.ts";

export interface Timers {
  /**
   * Calls `callback` once after `afterMs`, and returns a function that cancels it. With 0 ms, the
   * callback runs after all pending input was read.
   */
  set(afterMs: Millis, callback: () => void): () => void;
}

/** The longest delay that Node.js supports. A timer with a longer one would fire immediately. */
const SPAN_MS_MAX = 2 ** 31 - 1;

export const systemTimers: Timers = {
  set: (afterMs, callback) => {
    if (afterMs <= 0) {
      const soon = setImmediate(callback);
      return () => clearImmediate(soon);
    }
    const timer = setTimeout(callback, Math.min(SPAN_MS_MAX, afterMs));
    return () => clearTimeout(timer);
  },
};
