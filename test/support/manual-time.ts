import type { Clock, Millis } from "#base/time/time";
import type { Timers } from "#base/time/timers";

/** A clock for tests and the simulator. It only moves when `advance` is called. */
export class ManualClock implements Clock {
  private elapsedMs: Millis = 0;
  private startedWallMs: Millis;

  constructor(startedWallMs: Millis = Date.UTC(2026, 0, 1)) {
    this.startedWallMs = startedWallMs;
  }

  wallMs(): Millis {
    return this.startedWallMs + this.elapsedMs;
  }

  monotonicMs(): Millis {
    return this.elapsedMs;
  }

  /** Moves both clocks forward. */
  advance(spanMs: Millis): void {
    this.elapsedMs += spanMs;
  }

  /** Changes only the wall clock, as the first time synchronisation does. */
  stepWall(spanMs: Millis): void {
    this.startedWallMs += spanMs;
  }
}

interface PendingTimer {
  readonly dueMs: Millis;
  readonly callback: () => void;
}

/** Timers for tests. They only fire when `advance` is called. */
export class ManualTimers implements Timers {
  private pending: PendingTimer[] = [];
  private readonly clock: ManualClock;

  constructor(clock: ManualClock) {
    this.clock = clock;
  }

  get count(): number {
    return this.pending.length;
  }

  /** When the next timer fires, on the monotonic clock. This is Infinity if there is none. */
  get nextDueMs(): Millis {
    return this.earliest(Infinity)?.dueMs ?? Infinity;
  }

  set(afterMs: Millis, callback: () => void): () => void {
    const timer = { dueMs: this.clock.monotonicMs() + Math.max(0, afterMs), callback };
    this.pending.push(timer);
    return () => {
      this.pending = this.pending.filter((other) => other !== timer);
    };
  }

  /** Moves the clock forward, and runs each timer at its own time. */
  advance(spanMs: Millis): void {
    const endMs = this.clock.monotonicMs() + spanMs;
    for (let next = this.earliest(endMs); next !== undefined; next = this.earliest(endMs)) {
      const fired = next;
      this.pending = this.pending.filter((other) => other !== fired);
      this.clock.advance(Math.max(0, fired.dueMs - this.clock.monotonicMs()));
      fired.callback();
    }
    this.clock.advance(endMs - this.clock.monotonicMs());
  }

  private earliest(endMs: Millis): PendingTimer | undefined {
    let first: PendingTimer | undefined;
    for (const timer of this.pending) {
      if (timer.dueMs > endMs) continue;
      if (first === undefined || timer.dueMs < first.dueMs) first = timer;
    }
    return first;
  }
}
