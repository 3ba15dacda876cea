import type { Millis } from "./time.ts";
import type { Timers } from "./timers.ts";

/** The last part of a time limit, see `withDeadline`. */
const GRACE_SHARE = 0.1;

/**
 * Rejects with `reason` if `promise` takes longer than `limitMs`. The operation itself continues,
 * because a blocked system call can't be cancelled.
 *
 * The time runs in two parts. When a busy process could not do anything for seconds, its timers run
 * before it reads the answers that have arrived. The second part leaves time to read them.
 */
export function withDeadline<T>(
  timers: Timers,
  limitMs: Millis,
  promise: Promise<T>,
  reason: () => string | Error,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const graceMs = Math.floor(limitMs * GRACE_SHARE);
    let cancel = timers.set(limitMs - graceMs, () => {
      cancel = timers.set(graceMs, () => reject(asError(reason())));
    });
    promise.then(
      (value) => {
        cancel();
        resolve(value);
      },
      (error: unknown) => {
        cancel();
        reject(asError(error));
      },
    );
  });
}

function asError(reason: unknown): Error {
  return reason instanceof Error ? reason : new Error(String(reason));
}

/** Waits for `work`, but not for longer than `limitMs`. */
export function atMost(timers: Timers, limitMs: Millis, work: Promise<void>): Promise<void> {
  return new Promise((resolve, reject) =>
    work.then(resolve, reject).finally(timers.set(limitMs, resolve)),
  );
}

export function pause(timers: Timers, spanMs: Millis): Promise<void> {
  return new Promise((resolve) => timers.set(spanMs, resolve));
}

/** The first line of an error's message. */
export function messageOf(error: unknown): string {
  const text = error instanceof Error ? error.message : String(error);
  return text.split("\n", 1)[0] ?? "";
}
