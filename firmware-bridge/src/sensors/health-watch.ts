// Decides when a sensor counts as failing. Corrupted bits and briefly loose cables are normal, so a
// failure only makes the sensor "doubtful" at first. It becomes "failing" if nothing succeeds
// within a grace period, which is called its patience.

import { type Diagnosis, englishOf } from "#base/problems/diagnosis";
import type { Fault } from "#base/problems/fault";
import { deviceFault } from "#base/problems/fault-error";
import type { Millis } from "#base/time/time";
import { HOUR_MS, SECOND_MS } from "#base/time/time";
import type { SensorDeps, SensorHealth } from "./sensor.ts";

/** The grace period for a sensor that has never worked. It is long enough for a few retries. */
const FIRST_PATIENCE_MS = SECOND_MS;
/** A sensor that fails for a moment this many times in an hour is unreliable. */
const UNRELIABLE_COUNT = 5;

/** Call `works` or `fails` after each attempt. Lasting failures and recoveries are logged. */
export class HealthWatch {
  private state: "ok" | "doubtful" | "failing" = "ok";
  private reason: Diagnosis = "";
  /**
   * Wraps `reason` in the type of fault that `health` reports. It comes from the latest failure.
   */
  private toFault = deviceFault;
  private currentPatienceMs = FIRST_PATIENCE_MS;
  private cancelPatienceTimer: (() => void) | undefined;
  /** Counts how often the sensor has become doubtful in the hour that began at `startedMs`. */
  private hour = { startedMs: Number.NEGATIVE_INFINITY, doubts: 0 };
  private readonly sensor: string;
  private readonly patienceMs: Millis;
  private readonly deps: Pick<SensorDeps, "clock" | "timers" | "log">;

  constructor(
    sensor: string,
    patienceMs: Millis,
    deps: Pick<SensorDeps, "clock" | "timers" | "log">,
  ) {
    this.sensor = sensor;
    this.patienceMs = patienceMs;
    this.deps = deps;
  }

  works(): void {
    this.cancelPatienceTimer?.();
    if (this.state === "failing") this.log("info", "sensor is working again", {});
    this.state = "ok";
    this.currentPatienceMs = this.patienceMs;
  }

  /** Records a failure. `reason` is a one-line message that tells the user what to do. */
  fails(reason: Diagnosis, toFault: (reason: Diagnosis) => Fault = deviceFault): void {
    const isNewReason = englishOf(reason) !== englishOf(this.reason);
    this.reason = reason;
    this.toFault = toFault;
    if (this.state === "failing" && isNewReason)
      this.log("warn", "a sensor has stopped working", { error: englishOf(reason) });
    if (this.state !== "ok") return;

    this.state = "doubtful";
    this.countDoubt();
    this.cancelPatienceTimer = this.deps.timers.set(this.currentPatienceMs, () => {
      this.state = "failing";
      this.log("warn", "a sensor has stopped working", { error: englishOf(this.reason) });
    });
  }

  health(): SensorHealth {
    if (this.state !== "failing") return { state: "ok" };
    return { state: "failing", fault: this.toFault(this.reason) };
  }

  stop(): void {
    this.cancelPatienceTimer?.();
  }

  /** Logs at most once an hour that the sensor often fails for a moment. */
  private countDoubt(): void {
    const nowMs = this.deps.clock.monotonicMs();
    if (nowMs - this.hour.startedMs >= HOUR_MS) this.hour = { startedMs: nowMs, doubts: 0 };
    this.hour.doubts += 1;
    if (this.hour.doubts !== UNRELIABLE_COUNT) return;
    this.log("warn", "sensor is unreliable, with frequent brief failures", {
      error: englishOf(this.reason),
    });
  }

  private log(level: "info" | "warn", message: string, fields: Record<string, string>): void {
    this.deps.log.write(level, message, { sensor: this.sensor, ...fields });
  }
}
