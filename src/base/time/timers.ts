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

/** Calls `task` after every `intervalMs`, and returns a function that ends the repetition. */
export function repeatEvery(timers: Timers, intervalMs: Millis, task: () => void): () => void {
  const run = () => {
    // Set the next timer first, so that the task can cancel it, and an error doesn't prevent it.
    cancel = timers.set(intervalMs, run);
    task();
  };
  let cancel = timers.set(intervalMs, run);
  return () => cancel();
}
