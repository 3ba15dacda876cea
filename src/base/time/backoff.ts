// Exponential backoff, for everything that tries again after a failure.
//
// A first failure is often brief, such as a network that isn't ready yet after a restart. So it
// must not cost a whole polling period, while a lasting failure must not cause constant requests.

import type { Millis } from "./time.ts";

/**
 * Returns the pause before the next attempt. It is `firstMs` if there have been no `retries` yet,
 * and doubles with each of them, up to `longestMs`.
 */
export function backoffMs(retries: number, firstMs: Millis, longestMs: Millis): Millis {
  return Math.min(longestMs, firstMs * 2 ** retries);
}
