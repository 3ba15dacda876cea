import { type Clock, type Millis, SECOND_MS } from "#base/time/time";
import type { Timers } from "#base/time/timers";
import type { Scheduler } from "./scheduler.ts";

/** Wall-clock time at the start of a simulation, for a correct clock. */
export const STARTED_WALL_MS = Date.UTC(2026, 0, 5, 8);

/** The clocks of one machine. They run at its own rate, and the wall clock can be changed. */
export class SimClock implements Clock, Timers {
  private stepMs: Millis = 0;
  private bootedMs: Millis = 0;
  private readonly scheduler: Scheduler;
  private readonly rate: number;

  /** `rate` is the clock's speed, such as 1.0001 for 100 ppm too fast. */
  constructor(scheduler: Scheduler, rate: number) {
    this.scheduler = scheduler;
    this.rate = rate;
  }

  wallMs(): Millis {
    return STARTED_WALL_MS + this.stepMs + this.scheduler.nowMs * this.rate;
  }

  monotonicMs(): Millis {
    return (this.scheduler.nowMs - this.bootedMs) * this.rate;
  }

  set(afterMs: Millis, callback: () => void): () => void {
    return this.scheduler.set(afterMs / this.rate, callback);
  }

  /** Changes the wall clock at once, as the first time synchronisation does. */
  step(spanMs: Millis): void {
    this.stepMs += spanMs;
  }

  /** Sets the wall clock as on a Pi without battery at power-on. */
  startIn1970(): void {
    this.step(30 * SECOND_MS - this.wallMs());
  }

  /** Restarts the monotonic clock, which counts from the start of the process. */
  startProcess(): void {
    this.bootedMs = this.scheduler.nowMs;
  }
}
