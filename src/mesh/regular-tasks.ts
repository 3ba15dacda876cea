// The scheduler behind `MeshDriver.every`. It lets periodic tasks share one timer (timer
// coalescing), so that an idle Pi wakes up as rarely as possible.

import { type Millis, SECOND_MS } from "#base/time/time";

interface Task {
  readonly spanMs: Millis;
  readonly callback: () => unknown;
  dueMs: Millis;
}

/**
 * How much earlier or later than planned a task can run, as a fraction of its interval. For
 * `EARLY`, at most one second of the interval counts. A task that is due in 10 s can therefore run
 * after 9.8 to 15 s.
 */
const EARLY = 1 / 5;
const LATE = 1 / 2;

/**
 * Tasks that repeat until they return "stop". They may run a little early or late, so that they
 * share wake-ups.
 */
export class RegularTasks {
  private readonly tasks: Task[] = [];

  add(spanMs: Millis, nowMs: Millis, callback: () => unknown): void {
    this.tasks.push({ spanMs, callback, dueMs: nowMs + spanMs });
  }

  /** Returns the latest monotonic time at which `run` must next be called. */
  latestMs(): Millis {
    return Math.min(...this.tasks.map(({ dueMs, spanMs }) => dueMs + spanMs * LATE));
  }

  /** Runs the tasks that are due, or will be within a fraction of a second. */
  run(nowMs: Millis): void {
    for (const task of [...this.tasks]) {
      if (nowMs < task.dueMs - Math.min(SECOND_MS, task.spanMs) * EARLY) continue;
      task.dueMs = nowMs + task.spanMs;
      if (task.callback() === "stop") this.tasks.splice(this.tasks.indexOf(task), 1);
    }
  }
}
