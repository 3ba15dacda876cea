// Watches a GPIO input pin, which Linux calls a "line", for a sensor such as a motion detector. It
// also tracks the input's health.

import type { Diagnosis } from "#base/problems/diagnosis";
import { diagnosisOfError } from "#base/problems/fault-error";
import { jittered } from "#base/random";
import { backoffMs } from "#base/time/backoff";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { repeatEvery } from "#base/time/timers";
import { HealthWatch } from "../../sensors/health-watch.ts";
import {
  PORT_PATIENCE_MS,
  PORT_STEADY_MS,
  type SensorDeps,
  type SensorHealth,
} from "../../sensors/sensor.ts";
import type { GpioLine, LineLevel, LineRequest, OpenLine } from "./port.ts";

/** The delay before a retry starts at the minimum, and doubles up to the maximum. */
const RETRY_MS_MIN = SECOND_MS;
const RETRY_MS_MAX = MINUTE_MS;
const RETRY_JITTER_SHARE = 0.1;
/** How often to read a line's level again. */
const REREAD_MS = 10 * SECOND_MS;
/** Reopening is done less often, because it leaves the line unwatched for a few milliseconds. */
const REOPEN_MS = MINUTE_MS;

/** The dependencies of a sensor that is wired to a GPIO pin. */
export interface LineDeps extends SensorDeps {
  readonly hardware: { readonly openLine: OpenLine };
}

export interface LineListener {
  readonly name: string;
  /** Called with the initial level, and then on each change. */
  readonly level: (level: LineLevel) => void;
  readonly lost?: () => void;
}

/** Keeps a line open. If opening fails or the line is lost, it retries with exponential backoff. */
export class LineWatch {
  private state: "stopped" | "running" = "stopped";
  private line: GpioLine | undefined;
  private opening: Promise<void> | undefined;
  /** Cancels the only pending timer, which retries, marks the line as healthy, or rereads it. */
  private cancelTimer: (() => void) | undefined;
  private retries = 0;
  private readonly healthWatch: HealthWatch;
  private readonly request: LineRequest;
  private readonly deps: LineDeps;
  private readonly listener: LineListener;

  constructor(request: LineRequest, deps: LineDeps, listener: LineListener) {
    this.request = request;
    this.deps = deps;
    this.listener = listener;
    this.healthWatch = new HealthWatch(listener.name, PORT_PATIENCE_MS, deps);
  }

  start(): void {
    this.state = "running";
    this.opening = this.tryOpen();
  }

  get isOpen(): boolean {
    return this.line !== undefined;
  }

  health(): SensorHealth {
    return this.healthWatch.health();
  }

  async stop(): Promise<void> {
    this.state = "stopped";
    this.cancelTimer?.();
    await this.opening;
    await this.line?.close();
    this.healthWatch.stop();
    this.line = undefined;
  }

  private async tryOpen(): Promise<void> {
    let lostReason: Diagnosis | undefined;
    let lastLevel: LineLevel | undefined;
    try {
      const line = await this.deps.hardware.openLine(this.request, {
        level: (level) => {
          if (this.state === "stopped" || level === lastLevel) return;
          lastLevel = level;
          this.listener.level(level);
        },
        closed: (reason) => {
          lostReason = reason;
          if (this.line === undefined) return;
          this.line = undefined;
          this.listener.lost?.();
          this.fail(reason);
        },
      });
      // The line can close before `openLine` resolves. The callback above then only notes the
      // reason.
      if (lostReason !== undefined) return this.fail(lostReason);

      // Keep the line even if we were stopped meanwhile, because `stop` is waiting to close it.
      this.line = line;
      if (this.state === "stopped") return;

      // The line only counts as healthy once it has stayed open for a while.
      this.cancelTimer = this.deps.timers.set(PORT_STEADY_MS, () => {
        this.retries = 0;
        this.healthWatch.works();
        // Without a new read, a missed or misread change would last until the next change.
        if (line.reread === undefined) this.reopenLater(line);
        else this.cancelTimer = repeatEvery(this.deps.timers, REREAD_MS, () => line.reread?.());
      });
    } catch (error) {
      this.fail(diagnosisOfError(error));
    }
  }

  /** Reopens the line later to read its level again, in case a change was missed. */
  private reopenLater(line: GpioLine): void {
    this.cancelTimer = this.deps.timers.set(REOPEN_MS, () => {
      this.line = undefined;
      this.opening = line.close().then(() => this.tryOpen());
    });
  }

  private fail(reason: Diagnosis): void {
    this.cancelTimer?.();
    if (this.state === "stopped") return;

    this.healthWatch.fails(reason);
    const { random, timers } = this.deps;
    const baseMs = backoffMs(this.retries, RETRY_MS_MIN, RETRY_MS_MAX);
    const pauseMs = jittered(random, baseMs, RETRY_JITTER_SHARE);
    this.retries += 1;
    this.cancelTimer = timers.set(pauseMs, () => {
      this.opening = this.tryOpen();
    });
  }
}
