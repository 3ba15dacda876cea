import { jittered } from "#base/random";
import { messageOf } from "#base/time/deadline";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { HealthWatch } from "../../sensors/health-watch.ts";
import {
  PORT_PATIENCE_MS,
  PORT_STEADY_MS,
  type SensorDeps,
  type SensorHealth,
} from "../../sensors/sensor.ts";
import type { GpioLine, LineLevel, LineRequest, OpenLine } from "./port.ts";

/** The first and the longest pause before a line is opened again. It doubles. */
const RETRY_MS_MIN = SECOND_MS;
const RETRY_MS_MAX = MINUTE_MS;
const RETRY_JITTER_SHARE = 0.1;
/** A missed change is noticed after this time. Reading again takes some milliseconds. */
const REREAD_MS = MINUTE_MS;

/** For sensors on GPIO lines. */
export interface LineDeps extends SensorDeps {
  readonly hardware: { readonly openLine: OpenLine };
}

export interface LineListener {
  readonly name: string;
  /** Gets the first level and each change. */
  readonly level: (level: LineLevel) => void;
  readonly lost?: () => void;
}

/** Keeps a line open. If it can't be opened or is lost, it retries with growing pauses. */
export class LineWatch {
  private state: "stopped" | "running" = "stopped";
  private line: GpioLine | undefined;
  private opening: Promise<void> | undefined;
  private cancelTimer: (() => void) | undefined;
  private retryMs = RETRY_MS_MIN;
  private readonly watch: HealthWatch;

  constructor(
    private readonly request: LineRequest,
    private readonly deps: LineDeps,
    private readonly listener: LineListener,
  ) {
    this.watch = new HealthWatch(listener.name, PORT_PATIENCE_MS, deps);
  }

  start(): void {
    this.state = "running";
    this.opening = this.tryOpen();
  }

  get isOpen(): boolean {
    return this.line !== undefined;
  }

  health(): SensorHealth {
    return this.watch.health();
  }

  async stop(): Promise<void> {
    this.state = "stopped";
    this.cancelTimer?.();
    await this.opening;
    await this.line?.close();
    this.watch.stop();
    this.line = undefined;
  }

  private async tryOpen(): Promise<void> {
    let lostReason: string | undefined;
    try {
      const line = await this.deps.hardware.openLine(this.request, {
        level: (level) => {
          if (this.state === "running") this.listener.level(level);
        },
        closed: (reason) => {
          lostReason = reason;
          if (this.line === undefined) return;
          this.line = undefined;
          this.listener.lost?.();
          this.fail(reason);
        },
      });
      if (lostReason !== undefined) return this.fail(lostReason);
      this.line = line;
      if (this.state === "stopped") return;
      this.cancelTimer = this.deps.timers.set(PORT_STEADY_MS, () => {
        this.retryMs = RETRY_MS_MIN;
        this.watch.works();
        if (line.canMissChange) this.reopenLater(line);
      });
    } catch (error) {
      this.fail(messageOf(error));
    }
  }

  /** Reads the level again from time to time, in case that a change was missed. */
  private reopenLater(line: GpioLine): void {
    this.cancelTimer = this.deps.timers.set(REREAD_MS, () => {
      this.line = undefined;
      this.opening = line.close().then(() => this.tryOpen());
    });
  }

  private fail(reason: string): void {
    this.cancelTimer?.();
    if (this.state === "stopped") return;
    this.watch.fails(reason);
    const { random, timers } = this.deps;
    const pauseMs = jittered(random, this.retryMs, RETRY_JITTER_SHARE);
    this.retryMs = Math.min(RETRY_MS_MAX, this.retryMs * 2);
    this.cancelTimer = timers.set(pauseMs, () => {
      this.opening = this.tryOpen();
    });
  }
}
