// Tells systemd when the node is ready, reloading or stopping, and sends the regular messages that
// keep systemd's watchdog from restarting the process.

import type { Log } from "#base/log";
import { type Clock, type Millis, SECOND_MS } from "#base/time/time";
import { repeatEvery, type Timers } from "#base/time/timers";
import { type Supervisor, statusOf } from "./systemd.ts";

/**
 * A node that is waiting for approval reports that it is ready after this time, because installing
 * the package would otherwise block until a person acts. Keep it under half of TimeoutStartSec.
 */
const WAITING_READY_MS = 20 * SECOND_MS;

/** Reports the state of the node to systemd, from start to stop. */
export class ServiceNotifier {
  private readonly watchdog: Watchdog;
  private cancelWaiting: (() => void) | undefined;
  private readonly parts: ServiceParts;

  constructor(parts: ServiceParts) {
    this.parts = parts;
    this.watchdog = new Watchdog(parts);
    this.watchdog.start();
  }

  /** Reports that the node hasn't joined an office yet. `text` says what it is waiting for. */
  waiting(text: string): void {
    const { supervisor, timers } = this.parts;
    void supervisor.notify(statusOf(text));
    this.cancelWaiting ??= timers.set(WAITING_READY_MS, () => void supervisor.notify("READY=1"));
  }

  /** Reports that the configuration is valid, the database is open and the API is listening. */
  ready(text: string): void {
    this.cancelWaiting?.();
    void this.parts.supervisor.notify("READY=1", statusOf(text));
  }

  reloading(): void {
    const { supervisor, monotonicUs } = this.parts;
    const timestamp = `MONOTONIC_USEC=${monotonicUs()}`;
    void supervisor.notify("RELOADING=1", timestamp, statusOf("Reloading the configuration"));
  }

  /** Wait for the promise before the process exits, or the message may get lost. */
  stopping(): Promise<void> {
    this.cancelWaiting?.();
    this.watchdog.stop();
    return this.parts.supervisor.notify("STOPPING=1", statusOf("Stopping"));
  }
}

/** The number of messages to send per watchdog timeout, so that two of them can get lost. */
const MESSAGES_PER_TIMEOUT = 3;
/** How long the event loop may be blocked, as a fraction of the time between messages. */
const LAG_SHARE_MAX = 0.5;
/** How often to measure the delay of the event loop. */
const BEAT_MS = SECOND_MS;

export interface ServiceParts {
  readonly supervisor: Supervisor;
  readonly clock: Clock;
  /** CLOCK_MONOTONIC in microseconds, as systemd needs it. */
  readonly monotonicUs: () => bigint;
  readonly timers: Timers;
  readonly log: Log;
  /** Returns a description of a problem that a restart may fix, or undefined if there is none. */
  check(): Promise<string | undefined>;
}

/**
 * Regularly checks the process, and tells systemd that it is alive. If the check fails or hangs,
 * that message isn't sent, and systemd restarts the process.
 *
 * To notice a blocked event loop, it also runs a short timer, the beat, and measures how late that
 * timer fires.
 */
export class Watchdog {
  /** The time between two messages to systemd. */
  private readonly periodMs: Millis;
  private readonly beatMs: Millis;
  private cancelBeat: () => void = () => {};
  private cancelReport: () => void = () => {};
  /** The longest delay of a beat since the last check. */
  private lagMs: Millis = 0;
  private beatDueMs: Millis = 0;
  private state: "running" | "stopped" = "stopped";
  private problem: string | undefined;
  private readonly parts: ServiceParts;

  constructor(parts: ServiceParts) {
    this.parts = parts;
    this.periodMs =
      (parts.supervisor.watchdogMs ?? Number.POSITIVE_INFINITY) / MESSAGES_PER_TIMEOUT;
    this.beatMs = Math.min(BEAT_MS, this.periodMs / 2);
  }

  /** Does nothing if systemd has no watchdog for this process. */
  start(): void {
    if (this.parts.supervisor.watchdogMs === undefined) return;

    this.state = "running";
    this.scheduleBeat();
    this.cancelReport = repeatEvery(this.parts.timers, this.periodMs, () => void this.report());
  }

  stop(): void {
    this.state = "stopped";
    this.cancelBeat();
    this.cancelReport();
  }

  private scheduleBeat(): void {
    const { clock, timers } = this.parts;
    this.beatDueMs = clock.monotonicMs() + this.beatMs;
    this.cancelBeat = timers.set(this.beatMs, () => {
      this.lagMs = this.worstLagMs();
      this.scheduleBeat();
    });
  }

  private async report(): Promise<void> {
    const { supervisor, check, log } = this.parts;
    const problem = this.checkAndResetLag() ?? (await check());
    if (this.state === "stopped") return;

    const hasChanged = problem !== this.problem;
    this.problem = problem;
    if (problem === undefined) {
      return supervisor.notify("WATCHDOG=1", ...(hasChanged ? [statusOf("Running again")] : []));
    }

    if (hasChanged) await supervisor.notify(statusOf(`Not working: ${problem}`));
    log.write(
      "error",
      "Watercooler isn't working properly. If this continues, systemd will restart it.",
      {
        trouble: problem,
      },
    );
  }

  /** Returns a description if the event loop was blocked for too long since the last call. */
  private checkAndResetLag(): string | undefined {
    // After a block, this may run before the overdue beat, so include that beat's delay too.
    const lagMs = this.worstLagMs();
    this.lagMs = 0;
    // Keep an overdue beat from counting the same delay again when it fires.
    this.beatDueMs = Math.max(this.beatDueMs, this.parts.clock.monotonicMs());

    if (lagMs <= this.periodMs * LAG_SHARE_MAX) return undefined;
    return `the event loop was blocked for ${Math.round(lagMs / SECOND_MS)} s`;
  }

  private worstLagMs(): Millis {
    return Math.max(this.lagMs, this.parts.clock.monotonicMs() - this.beatDueMs);
  }
}
