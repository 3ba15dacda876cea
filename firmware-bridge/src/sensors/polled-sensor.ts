// Runs the drivers of sensors that have to be polled, such as I2C chips. A driver only has to take
// one measurement, and `PolledSensor` adds the schedule, the retries and the health.

import { diagnose } from "#base/problems/diagnoses";
import type { Diagnosis } from "#base/problems/diagnosis";
import { fault } from "#base/problems/fault";
import { diagnosisOfError } from "#base/problems/fault-error";
import { jittered } from "#base/random";
import type { Kind } from "#base/readings/kind";
import type { Reading } from "#base/readings/reading";
import { backoffMs } from "#base/time/backoff";
import { withDeadline } from "#base/time/deadline";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { HealthWatch } from "./health-watch.ts";
import {
  type BaseConfig,
  patienceMs,
  type Sensor,
  type SensorDeps,
  type SensorHealth,
  toReading,
} from "./sensor.ts";

export interface Measurement {
  readonly kind: Kind;
  readonly value: number;
  /** Distinguishes several values of the same kind. It is appended to the sensor's name. */
  readonly part?: string | undefined;
  /** The age of the value, if a wireless device has passed on an earlier measurement. */
  readonly ageMs?: Millis;
  /** The Unix time that its sender gave a leak state. */
  readonly ownTimeMs?: Millis | undefined;
  /** A leak state of unknown age, such as one from a retained MQTT message. */
  readonly isCached?: true;
  /** Why the driver couldn't read the value, which is then NaN. */
  readonly unreadable?: Diagnosis;
}

export interface MissingKind {
  readonly kind: Kind;
  /** One line that says why, and what to do. */
  readonly reason: Diagnosis;
}

/**
 * The driver for a chip that is read on request.
 *
 * `measure` never hangs, because all buses and files have timeouts. On failure, it throws a
 * one-line message that says what to do, and the next call sets the chip up again.
 *
 * A bad read must not affect later measurements, so never keep data that came without a checksum.
 */
export interface PolledDriver {
  /** An empty list means that the chip has nothing new. */
  measure(): Promise<readonly Measurement[]>;
  /** Returns the kinds that an otherwise working chip failed to measure. */
  missing?(): readonly MissingKind[];
  close?(): Promise<void>;
}

/**
 * The delay before the first retry, which then doubles each time. It is short, because most
 * failures are a single corrupted bit, and the next attempt succeeds.
 */
const RETRY_MS_MIN = 100;
/** The longest pause, unless the sensor's own interval is longer. */
const RETRY_MS_MAX = MINUTE_MS;
const RETRY_JITTER_SHARE = 0.1;
/** How long a chip may answer without a new value, on top of its interval. */
const EMPTY_MS_MAX = 2 * MINUTE_MS;
/** How long `stop` waits for a running measurement, and then for the driver to close. */
const STOP_MS_MAX = SECOND_MS / 2;

/** Polls a driver at the update interval, and retries failures with exponential backoff. */
export class PolledSensor implements Sensor {
  readonly name: string;
  /**
   * Tracks the sensor's health. A working sensor only counts as failing after `patienceMs` without
   * success.
   */
  private readonly watch: HealthWatch;
  private retries = 0;
  /** Undefined while the sensor is stopped. */
  private emit: ((reading: Reading) => void) | undefined;
  private cancelTimer: (() => void) | undefined;
  private measuring: Promise<void> | undefined;
  private lastReadingMs: Millis = 0;
  readonly platform: string;
  private readonly driver: PolledDriver;
  private readonly config: BaseConfig;
  private readonly deps: SensorDeps;

  constructor(platform: string, driver: PolledDriver, config: BaseConfig, deps: SensorDeps) {
    this.platform = platform;
    this.driver = driver;
    this.config = config;
    this.deps = deps;
    this.name = config.name;
    this.watch = new HealthWatch(config.name, patienceMs(config), deps);
  }

  start(emit: (reading: Reading) => void): void {
    this.emit = emit;
    this.lastReadingMs = this.deps.clock.monotonicMs();
    this.measuring = this.measure();
  }

  health(): SensorHealth {
    return this.watch.health();
  }

  async stop(): Promise<void> {
    this.emit = undefined;
    this.cancelTimer?.();
    this.watch.stop();

    // Close the driver even if it is still measuring. If we closed it later, its replacement might
    // already be using the chip.
    const waitFor = (work: Promise<void> = Promise.resolve()) =>
      withDeadline(this.deps.timers, STOP_MS_MAX, work, () => "hangs").catch(() => {});
    await waitFor(this.measuring);
    await waitFor(this.driver.close?.());
  }

  private async measure(): Promise<void> {
    const { clock, timers } = this.deps;
    const startedMs = clock.monotonicMs();
    let pauseMs: Millis;
    try {
      const measurements = await this.driver.measure();
      if (measurements.length > 0) this.lastReadingMs = startedMs;

      const isEmptyForTooLong =
        startedMs - this.lastReadingMs > EMPTY_MS_MAX + this.config.updateIntervalMs;
      const missing = this.explainMissing();
      if (isEmptyForTooLong) this.watch.fails(diagnose("chip-empty"));
      else if (missing === undefined) this.watch.works();
      else this.watch.fails(missing, (detail) => fault("sensor-value-failing", { detail }));

      this.retries = 0;
      for (const measurement of measurements) this.report(measurement);

      const { updateIntervalMs } = this.config;
      // Align the schedule with other sensors that have the same interval, so that their values are
      // sent together.
      const nextMs = Math.round(startedMs / updateIntervalMs + 1) * updateIntervalMs;
      pauseMs = Math.max(0, nextMs - clock.monotonicMs());
    } catch (error) {
      if (this.emit === undefined) return;
      this.watch.fails(diagnosisOfError(error));
      pauseMs = this.nextRetryDelay();
    }

    if (this.emit === undefined) return;
    this.cancelTimer = timers.set(pauseMs, () => {
      this.measuring = this.measure();
    });
  }

  /** Returns why a kind is missing, ignoring the kinds that the settings leave out. */
  private explainMissing(): Diagnosis | undefined {
    const { leftOut = [] } = this.config;
    return this.driver.missing?.().find(({ kind }) => !leftOut.includes(kind))?.reason;
  }

  private report({ kind, value, part }: Measurement): void {
    const sensor = part === undefined ? this.name : `${this.name}.${part}`;
    this.emit?.(toReading(this.config, { sensor, kind, value }));
  }

  private nextRetryDelay(): Millis {
    const longestMs = Math.max(RETRY_MS_MAX, this.config.updateIntervalMs);
    const pauseMs = backoffMs(this.retries, RETRY_MS_MIN, longestMs);
    this.retries += 1;
    return jittered(this.deps.random, pauseMs, RETRY_JITTER_SHARE);
  }
}
