// A rate limiter that allows short bursts.

import { type Millis, SECOND_MS } from "./time/time.ts";

/** A bucket that holds up to `burst` tokens. It starts full, and gains `perSecond` each second. */
export class TokenBucket {
  private tokens: number;
  private refilledMs: Millis = Number.NEGATIVE_INFINITY;
  private readonly perSecond: number;
  private readonly burst: number;

  constructor(perSecond: number, burst: number) {
    this.perSecond = perSecond;
    this.burst = burst;
    this.tokens = burst;
  }

  has(amount: number, nowMs: Millis): boolean {
    this.refill(nowMs);
    return this.tokens >= amount;
  }

  /** Removes tokens. The balance can become negative, down to `-burst`. */
  spend(amount: number, nowMs: Millis): void {
    this.refill(nowMs);
    this.tokens = Math.max(-this.burst, this.tokens - amount);
  }

  /** Removes tokens if there are enough. Returns false otherwise. */
  take(amount: number, nowMs: Millis): boolean {
    if (!this.has(amount, nowMs)) return false;
    this.tokens -= amount;
    return true;
  }

  isFull(nowMs: Millis): boolean {
    this.refill(nowMs);
    return this.tokens >= this.burst;
  }

  private refill(nowMs: Millis): void {
    if (nowMs <= this.refilledMs) return;
    const gained = ((nowMs - this.refilledMs) / SECOND_MS) * this.perSecond;
    this.tokens = Math.min(this.burst, this.tokens + gained);
    this.refilledMs = nowMs;
  }
}
