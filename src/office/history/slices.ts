import type { Clock, Millis } from "#base/time/time";
import type { Timers } from "#base/time/timers";

/** A job. It can pause after each step. */
export type Steps = Generator<void, void, void>;

/** A slice ends after the first step that exceeds this. On a Pi, a step takes some milliseconds. */
const SLICE_MS_MAX = 4;
/** Pause between two slices, for the other work of the node. */
const PAUSE_MS = 5;

/** Runs long jobs in short slices, one job after the other, so that messages don't have to wait. */
export class Slices {
  private readonly jobs: Steps[] = [];
  private cancel: (() => void) | undefined;
  private isStopped = false;

  constructor(
    private readonly clock: Clock,
    private readonly timers: Timers,
  ) {}

  run(job: Steps): void {
    this.jobs.push(job);
    this.schedule();
  }

  stop(): void {
    this.isStopped = true;
    this.cancel?.();
  }

  private schedule(): void {
    if (this.cancel !== undefined || this.isStopped || this.jobs.length === 0) return;
    this.cancel = this.timers.set(PAUSE_MS, () => {
      this.cancel = undefined;
      this.runSlice();
      this.schedule();
    });
  }

  private runSlice(): void {
    const endMs: Millis = this.clock.monotonicMs() + SLICE_MS_MAX;
    for (let job = this.jobs[0]; job !== undefined; job = this.jobs[0]) {
      if (job.next().done) this.jobs.shift();
      if (this.clock.monotonicMs() >= endMs) return;
    }
  }
}
