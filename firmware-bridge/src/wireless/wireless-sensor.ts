import { type Fault, fault } from "#base/problems/fault";
import { isSlowKind } from "#base/readings/kind";
import type { Reading } from "#base/readings/reading";
import { HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { Measurement } from "../sensors/polled-sensor.ts";
import {
  type BaseConfig,
  type Sensor,
  type SensorDeps,
  type SensorHealth,
  type SensorStatus,
  toReading,
} from "../sensors/sensor.ts";

export interface DeviceMessage extends Omit<SensorStatus, "isAlive"> {
  /** Without an age, they are measured now. NaN: the device says that this sensor has failed. */
  readonly values: readonly Measurement[];
}

export interface Reception {
  /** A message without values says that the last ones still hold. */
  hear(message: DeviceMessage): void;
  /** The fault holds until the next message. */
  fail(found: Fault): void;
}

/** The driver of a device that sends by itself. */
export interface WirelessDriver {
  /** After this time without a message, the device is silent. It may change. */
  readonly silenceMs: Millis;
  /** True if the device has described its values, and none of them is an event such as motion. */
  readonly hasOnlySlowKinds?: boolean;
  /** True while the device's last word is that it is gone. A new listener may not be told that. */
  readonly isSignedOff?: boolean;
  /** The kinds of which the device has several values. Undefined until it has described them. */
  choices?(): SensorStatus["choices"];
  /** Returns the fault to report for a silent device, if the receiver may be the cause. */
  explainSilence?(): Fault | undefined;
  /** Never throws, and retries by itself. Returns the function that stops it. */
  listen(reception: Reception): () => void | Promise<void>;
}

/** A device may send this many messages in each period. Later ones wait for its end. */
const PERIOD_MS = 10 * SECOND_MS;
const MESSAGES_MAX = 100;
/** A change of motion or of a contact counts as this many, because all Pis get it at once. */
const EVENT_COST = 5;
/** A connection that is lost for a shorter time is no problem. */
const PATIENCE_MS = 15 * SECOND_MS;
/** A device is frequent once it has sent values for `forMs` without a longer gap. */
const FREQUENT = { gapMs: 30 * SECOND_MS, forMs: MINUTE_MS };
/** More than a device can have. */
const VALUES_MAX = 256;

/** Turns the messages of a device into readings, and knows whether the device is alive. */
export class WirelessSensor implements Sensor {
  readonly name: string;
  private emit: ((reading: Reading) => void) | undefined;
  private stopDriver: (() => void | Promise<void>) | undefined;
  private cancelWait: (() => void) | undefined;
  /** The newest value of each channel, and whether it has yet to be reported. */
  private readonly values = new Map<string, { measurement: Measurement; isWaiting: boolean }>();
  private period = { endsMs: Number.NEGATIVE_INFINITY, cost: 0 };
  private slowedMs: Millis = Number.NEGATIVE_INFINITY;
  private heardMs: Millis = 0;
  /** For each value, its first and its last message since the last long gap. */
  private readonly streaks = new Map<string, { firstMs: Millis; lastMs: Millis }>();
  private failure: { readonly found: Fault; readonly sinceMs: Millis } | undefined;
  private battery: number | undefined;
  private signal: number | undefined;

  constructor(
    readonly platform: string,
    private readonly driver: WirelessDriver,
    private readonly config: BaseConfig,
    private readonly deps: Pick<SensorDeps, "clock" | "timers">,
  ) {
    this.name = config.name;
  }

  start(emit: (reading: Reading) => void): void {
    this.emit = emit;
    this.heardMs = this.nowMs();
    this.stopDriver = this.driver.listen({
      hear: (message) => this.hear(message),
      fail: (found) => {
        this.failure = { found, sinceMs: this.failure?.sinceMs ?? this.nowMs() };
      },
    });
  }

  health(): SensorHealth {
    const found = this.findFault();
    return found === undefined ? { state: "ok" } : { state: "failing", fault: found };
  }

  status(): SensorStatus {
    const isAlive = this.failure === undefined && !this.isSilent();
    const { silenceMs } = this.driver;
    const signal = isAlive ? this.signal : undefined;
    const isFrequent = this.isFrequent();
    return {
      isAlive,
      isFrequent,
      silenceMs,
      battery: this.battery,
      signal,
      choices: this.choices(),
    };
  }

  async stop(): Promise<void> {
    this.emit = undefined;
    this.cancelWait?.();
    await this.stopDriver?.();
  }

  private choices(): SensorStatus["choices"] {
    return this.driver.choices?.()?.filter(({ kind }) => !this.config.leftOut?.includes(kind));
  }

  private findFault(): Fault | undefined {
    const { failure, driver } = this;
    const nowMs = this.nowMs();
    if (failure && nowMs - failure.sinceMs >= PATIENCE_MS) return failure.found;
    const open = this.choices()?.find(({ used }) => used === undefined);
    if (open) return fault("sensor-channel-unchosen", { names: open.names.join(", ") });
    if (this.isSilent()) {
      const silent = fault("sensor-silent", { silent_s: driver.silenceMs / SECOND_MS });
      return driver.explainSilence?.() ?? silent;
    }
    return nowMs - this.slowedMs < HOUR_MS ? fault("sensor-flooding") : undefined;
  }

  private hear({ values, battery, signal }: DeviceMessage): void {
    if (this.emit === undefined) return;
    const nowMs = this.nowMs();
    this.heardMs = nowMs;
    this.failure = undefined;
    if (battery !== undefined && battery >= 0 && battery <= 100) this.battery = battery;
    if (Number.isFinite(signal)) this.signal = signal;
    if (nowMs >= this.period.endsMs) this.period = { endsMs: nowMs + PERIOD_MS, cost: 0 };
    this.period.cost += 1;
    for (const measurement of values) {
      const key = `${measurement.part} ${measurement.kind}`;
      const before = this.values.get(key)?.measurement.value;
      if (before === undefined && this.values.size >= VALUES_MAX) continue;
      if (!isSlowKind(measurement.kind) && before !== undefined && before !== measurement.value) {
        this.period.cost += EVENT_COST;
      }
      this.values.set(key, { measurement, isWaiting: true });
      this.extendStreak(key, nowMs);
    }
    if (this.period.cost <= MESSAGES_MAX) return this.report();
    this.slowedMs = nowMs;
    this.cancelWait ??= this.deps.timers.set(this.period.endsMs - nowMs, () => this.report());
  }

  private report(): void {
    this.cancelWait?.();
    this.cancelWait = undefined;
    for (const channel of this.values.values()) {
      if (!channel.isWaiting) continue;
      channel.isWaiting = false;
      const { kind, value, part, isCached, ageMs = 0 } = channel.measurement;
      const sensor = part === undefined ? this.name : `${this.name}.${part}`;
      const reading = toReading(this.config, { sensor, kind, value, ...(ageMs > 0 && { ageMs }) });
      this.emit?.(isCached ? { ...reading, isCached } : reading);
    }
  }

  private extendStreak(key: string, nowMs: Millis): void {
    const streak = this.streaks.get(key);
    if (streak && nowMs - streak.lastMs <= FREQUENT.gapMs) streak.lastMs = nowMs;
    else this.streaks.set(key, { firstMs: nowMs, lastMs: nowMs });
  }

  /** Each value counts by itself, because a new listener would lack one that comes seldom. */
  private isFrequent(): boolean {
    if (this.driver.hasOnlySlowKinds !== true || this.streaks.size === 0) return false;

    const streaks = [...this.streaks.values()];
    if (streaks.some(({ firstMs, lastMs }) => lastMs - firstMs < FREQUENT.forMs)) return false;
    // Other Pis would take it for alive, and repeat its last values.
    if (this.driver.isSignedOff === true) return true;

    const nowMs = this.nowMs();
    const isRecent = streaks.every(({ lastMs }) => nowMs - lastMs <= FREQUENT.gapMs);
    return isRecent && this.failure === undefined;
  }

  private isSilent(): boolean {
    return this.nowMs() - this.heardMs > this.driver.silenceMs;
  }

  private nowMs(): Millis {
    return this.deps.clock.monotonicMs();
  }
}
