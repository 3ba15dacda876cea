// Time limits and delays for promises. They take a `Timers`, so that tests can control time.

import { type Diagnosis, DiagnosisError } from "../problems/diagnosis.ts";
import type { Millis } from "./time.ts";
import type { Timers } from "./timers.ts";

/** The fraction of a time limit that `withDeadline` keeps for its second timer. */
const GRACE_SHARE = 0.1;

/**
 * Rejects with `reason` if `promise` takes longer than `limitMs`. The operation itself continues,
 * because a blocked system call can't be cancelled.
 *
 * The limit is split into two consecutive timers. After the process has been blocked for seconds,
 * Node.js runs overdue timers before it reads pending input. The second timer leaves time to read a
 * response that has already arrived.
 */
export function withDeadline<T>(
  timers: Timers,
  limitMs: Millis,
  promise: Promise<T>,
  reason: () => Diagnosis | Error,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const graceMs = Math.floor(limitMs * GRACE_SHARE);
    let cancelTimer = timers.set(limitMs - graceMs, () => {
      cancelTimer = timers.set(graceMs, () => {
        const why = reason();
        reject(why instanceof Error ? why : new DiagnosisError(why));
      });
    });
    const settled = promise.then(resolve, (error: unknown) => reject(asError(error)));
    void settled.finally(() => cancelTimer());
  });
}

function asError(reason: unknown): Error {
  return reason instanceof Error ? reason : new Error(String(reason));
}

/** Waits for `work`, but not for longer than `limitMs`. */
export function atMost(timers: Timers, limitMs: Millis, work: Promise<unknown>): Promise<void> {
  return new Promise((resolve, reject) => {
    const settled = work.then(() => resolve(), reject);
    const cancelTimer = timers.set(limitMs, resolve);
    void settled.finally(cancelTimer);
  });
}

export function pause(timers: Timers, spanMs: Millis): Promise<void> {
  return new Promise((resolve) => timers.set(spanMs, resolve));
}

/** Returns the first line of an error's message. */
export function messageOf(error: unknown): string {
  const text = error instanceof Error ? error.message : String(error);
  return text.split("\n", 1)[0] ?? "";
}
