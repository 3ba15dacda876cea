// The pipeline that every reading passes through between its driver and the office:
// - `handle` rejects impossible values and sudden spikes.
// - `accept` rejects the values of stuck sensors, and runs the configured filters. By default, a
//   wired sensor only reports changes and a regular heartbeat.
// - `report` adds the user's calibration offset, and emits the reading.
//
// Each "channel" has its own state. A channel is one kind of reading from one sensor key, such as
// the temperature of one probe. If a channel fails or goes silent, its last value is reported again
// with `everyMs: 0`, which marks it as stale.
//
// A "heartbeat" is a repeated report of an unchanged value. The "spike gate" rejects a sudden jump
// until a second measurement confirms it. An "echo" is a retransmission of that jump, which
// confirms nothing. A "passage" is a person who passes a door counter.

import { isDeepStrictEqual } from "node:util";
import { diagnose } from "#base/problems/diagnoses";
import type { Diagnosis } from "#base/problems/diagnosis";
import { type Fault, fault } from "#base/problems/fault";
import { isPlausible, KINDS, type Kind, targetRange } from "#base/readings/kind";
import type { Passage } from "#base/readings/passage";
import type { Limits, Reading, Sending } from "#base/readings/reading";
import type { Rhythm } from "#base/readings/rhythm";
import {
  type Previous,
  periodicValidity,
  regularValidity,
  rhythmAfter,
  sentValidity,
  type Validity,
  wirelessHoldMs,
} from "#base/readings/validity";
import { DAY_MS, HOUR_MS, type Millis, SECOND_MS } from "#base/time/time";
import { humidityAt } from "./filters/dew-point.ts";
import { type FilterSpec, type FiltersByKind, heartbeatOf } from "./filters/filter-spec.ts";
import { rounded } from "./filters/filter-stages.ts";
import { calibrated, createFilterChain, type FilterChain } from "./filters/filters.ts";
import {
  createSpikeGate,
  createStuckDetector,
  diagnoseImpossible,
  stuckFault,
  whyImpossible,
} from "./filters/plausibility.ts";
import type { Sensor, SensorDeps, SensorHealth, SensorStatus } from "./sensor.ts";

export interface FilterDeps
  extends Pick<
    SensorDeps,
    "clock" | "timers" | "log" | "lastFault" | "hasDevice" | "recall" | "awaited" | "leakAgeMs"
  > {
  /**
   * The type of hardware to check for faults. Spikes are rejected for both types.
   * - "chip" also rejects a value that never changes.
   * - "wireless" passes unchanged values on, and doesn't let values expire, because other Pis may
   *   receive what this one misses.
   */
  readonly guard?: "chip" | "wireless";
  /** Set for a script or board that decides when to send. We learn its pattern, or "rhythm". */
  readonly isProgram?: true;
  /** Kinds that are not reported. */
  readonly leftOut?: readonly Kind[];
}

/** A single rejected value may be a transmission error. This many in a row are a fault. */
const REFUSALS_UNTIL_FAULT = 2;
/** A reading this close to the time of a heartbeat counts as that heartbeat. */
const JITTER_MS = 10 * SECOND_MS;
/** A reading without a timestamp is dated on arrival, so a newer one can seem this much older. */
const TRANSIT_MS_MAX = 30 * SECOND_MS;
/**
 * A sudden rise in temperature is accepted unless the sensor contradicts it within this time. We
 * can't wait for the next reading, which may be an hour away. An overheating alert takes another 2
 * minutes, and must be raised within 3 minutes in total.
 */
const RISE_WAIT_MS = 30 * SECOND_MS;
/** A backlog can contain both "wet" and "dry". The leak lasts this long, so that rules notice it. */
const LATE_LEAK_MS = SECOND_MS;
/** Values are rounded to remove the floating-point noise from adding an offset. */
const DECIMALS = 9;
/** The limits for one device's sensor keys and channels, which use memory on every Pi. */
const PARTS_COUNT_MAX = 64;
const CHANNELS_COUNT_MAX = 256;
export const TOO_MANY = diagnose("too-many-values", {
  parts: PARTS_COUNT_MAX,
  values: CHANNELS_COUNT_MAX,
});

type ChannelName = Pick<Reading, "sensor" | "kind">;

/** When a value last arrived (monotonic time), and how much later the next one is overdue. */
interface Expectation {
  readonly heardMs: Millis;
  readonly validity: Pick<Validity, "overdueMs">;
}

/** The state of one kind of one sensor key. Times are monotonic. */
interface Channel {
  /** The driver's latest reading, even if it was rejected. It arrived at `heardMs`. */
  last: Reading;
  heardMs: Millis;
  validity: Validity;
  /** The learned sending pattern. It is only set for sensors that decide when to send. */
  rhythm?: Rhythm;
  /** The limits of a wireless value, if its rhythm is regular. */
  limits?: Limits | undefined;
  readonly spikeGate: ReturnType<typeof createSpikeGate>;
  readonly isStuck: ReturnType<typeof createStuckDetector>;
  /** The filters, which are created when the first value is accepted. */
  chain?: FilterChain | undefined;
  /** The newest good value before the filters, and when it was measured. */
  raw?: number;
  measuredMs: Millis;
  /** The last output of the filters, and the value that was reported for it. */
  reported?: { readonly filtered: number; readonly value: number; readonly measuredMs: Millis };
  /** Whether the office was told that the last good value is stale. */
  isStale: boolean;
  cancelExpiry?: () => void;
  /** Until when a leak that arrived late must stay wet. */
  wetUntilMs: Millis;
  /** Discards the reading that `acceptLater` is holding back. */
  cancelDelayed?: () => void;
  /** The number of consecutive rejected values. */
  refusals: number;
  fault?: Fault | undefined;
  /** Cancels the filters' next tick, such as a heartbeat. */
  cancelTimer?: (() => void) | undefined;
}

/** Wraps a driver, and emits its readings once they are checked, filtered and calibrated. */
export class FilteredSensor implements Sensor {
  readonly name: string;
  readonly platform: string;
  private readonly channels = new Map<string, Channel>();
  /** The channels that a script or board sent before this sensor started, but not since. */
  private readonly awaited = new Map<string, Expectation>();
  /** The regular wireless channels that another Pi has published since this Pi last heard them. */
  private readonly published = new Map<string, { heardMs: Millis; validity: Limits }>();
  /** When any of the device's values last changed. */
  private changedMs = Number.NEGATIVE_INFINITY;
  private readonly offsets = new Map<string, number>();
  private readonly refused = new Map<string, number>();
  /** When a reading was last refused because there are too many channels. */
  private limitExceededMs = Number.NEGATIVE_INFINITY;
  protected emit: ((reading: Reading) => void) | undefined;

  constructor(
    private readonly driver: Sensor,
    private readonly filters: FiltersByKind,
    private readonly deps: FilterDeps,
  ) {
    this.name = driver.name;
    this.platform = driver.platform;
  }

  start(emit: (reading: Reading) => void): void {
    this.emit = emit;

    const heardMs = this.deps.clock.monotonicMs();
    for (const { sensor, kind, overdueMs } of this.deps.awaited ?? []) {
      if (this.deps.leftOut?.includes(kind)) continue;
      this.awaited.set(keyOf({ sensor, kind }), { heardMs, validity: { overdueMs } });
    }

    this.driver.start((reading) => this.handle(reading));
  }

  /** Passages are not filtered. */
  onPassage(listener: (passage: Passage) => void): void {
    this.driver.onPassage?.(listener);
  }

  /** Returns the driver's health. If the driver is working, also checks its values for faults. */
  health(): SensorHealth {
    const health = this.driver.health();
    const valueFault = health.state === "ok" ? this.findValueFault() : undefined;
    return valueFault === undefined ? health : { state: "failing", fault: valueFault };
  }

  status(): SensorStatus | undefined {
    return this.driver.status?.();
  }

  /** Whether a channel's last value, which is `ageMs` old, is still valid. */
  holds(name: ChannelName, ageMs: Millis): boolean {
    const channel = this.channels.get(keyOf(name));
    const status = this.status();
    if (!status?.isAlive || channel?.isStale || this.deps.leftOut?.includes(name.kind))
      return false;

    const kinds = [...this.channels.values()].map(({ last }) => last.kind);
    const limits = channel?.limits ?? this.published.get(keyOf(name))?.validity;
    const validMs = limits?.validMs ?? wirelessHoldMs(name.kind, kinds, status.silenceMs);

    // Until this Pi has received any values, it can't tell which channels the device has, so it
    // trusts a value that another Pi published.
    if (channel === undefined) return kinds.length === 0 && ageMs <= validMs;
    return this.deps.clock.monotonicMs() - channel.heardMs <= validMs;
  }

  expect(reading: Pick<Reading, "sensor" | "kind" | "limits">, takenMs: Millis): void {
    const key = keyOf(reading);
    const heardMs = Math.max(takenMs, this.channels.get(key)?.heardMs ?? takenMs);
    if (reading.limits === undefined) this.published.delete(key);
    else this.published.set(key, { heardMs, validity: reading.limits });
  }

  calibrate(sensor: string, kind: Kind, offset: number): void {
    this.offsets.set(keyOf({ sensor, kind }), offset);
    this.reapplyOffset({ sensor, kind });
    // The humidity also depends on the temperature's offset (see `roomHumidity`).
    this.reapplyOffset({ sensor, kind: "humidity" });
  }

  /** Discards a channel's state, because another Pi reports that channel now. */
  forget(name: ChannelName): void {
    const channel = this.channels.get(keyOf(name));
    channel?.cancelTimer?.();
    channel?.cancelExpiry?.();
    channel?.cancelDelayed?.();
    this.channels.delete(keyOf(name));
    this.awaited.delete(keyOf(name));
  }

  refusedReadings(): ReadonlyMap<string, number> {
    return this.refused;
  }

  async stop(): Promise<void> {
    this.emit = undefined;
    for (const { last } of this.channels.values()) this.forget(last);
    await this.driver.stop();
  }

  /**
   * Returns whether these readings fit within the device's channel limits. If they don't, the
   * sensor is reported as failing for an hour.
   */
  protected admit(readings: readonly Reading[]): boolean {
    if (readings.every((reading) => this.channels.has(keyOf(reading)))) return true;

    const combined = [...[...this.channels.values()].map(({ last }) => last), ...readings];
    const parts = new Set(combined.map(({ sensor }) => sensor)).size;
    if (parts <= PARTS_COUNT_MAX && new Set(combined.map(keyOf)).size <= CHANNELS_COUNT_MAX)
      return true;

    this.countRefusal("too many sensors");
    this.limitExceededMs = this.deps.clock.monotonicMs();
    return false;
  }

  /** Checks the calibrated value, because a filter such as `multiply` may convert its unit. */
  protected whyImpossible({ kind, value }: Reading): string | undefined {
    return whyImpossible(kind, calibrated(this.filtersOf(kind), value))?.text;
  }

  /** Checks a new reading, and either accepts or rejects it. */
  protected handle(received: Reading): void {
    const reading = this.putLeakInOrder(received);
    const { kind, value } = reading;
    if (this.emit === undefined || this.deps.leftOut?.includes(kind)) return;

    if (this.isOutOfOrder(received)) return this.countRefusal("out of order");

    const known = this.channels.get(keyOf(reading));
    if (known === undefined && !this.admit([reading])) return;

    const nowMs = this.deps.clock.monotonicMs();
    const channel = known ?? this.addChannel(reading);
    if (value !== channel.last.value) this.changedMs = nowMs;
    if (this.deps.isProgram || this.deps.guard === "wireless")
      this.learnRhythm(channel, reading, nowMs);
    channel.last = reading;
    channel.heardMs = nowMs;

    const corrected = calibrated(this.filtersOf(kind), value);
    if (!isPlausible(kind, corrected)) {
      return this.refuse(
        channel,
        `implausible ${kind}`,
        diagnoseImpossible("value-impossible", kind, corrected),
      );
    }

    const spikeResult = this.checkSpike(channel, nowMs);
    if (spikeResult === "echo") return;

    channel.cancelDelayed?.();
    if (this.mayBeLateLeak(received)) channel.wetUntilMs = nowMs + LATE_LEAK_MS;
    if (value === 0 && nowMs < channel.wetUntilMs) {
      return this.acceptLater(channel, reading, LATE_LEAK_MS);
    }

    if (spikeResult === "believed") return this.accept(channel, reading, nowMs);

    this.refuse(channel, `${kind} spike`, diagnose("value-jumps", { kind }));
    if (this.mayBeOverheating(channel, corrected)) this.acceptLater(channel, reading, RISE_WAIT_MS);
  }

  /**
   * Whether a spike is a rise in temperature that should be accepted without a second reading. In a
   * room with a cooler, a false rise would start that cooler, so there the temperature must also
   * exceed every possible target.
   */
  private mayBeOverheating({ last, raw = last.value }: Channel, degC: number): boolean {
    if (last.kind !== "temperature" || last.value <= raw) return false;
    return degC > targetRange("temperature").max || !this.deps.hasDevice?.("cooling", last.room);
  }

  /**
   * Accepts a reading after `delayMs`. The spike gate doesn't learn about this, so it
   * immediately accepts a return to the earlier temperature.
   */
  private acceptLater(channel: Channel, reading: Reading, delayMs: Millis): void {
    const { clock, timers } = this.deps;
    const aged = { ...reading, ageMs: (reading.ageMs ?? 0) + delayMs };
    channel.cancelDelayed = timers.set(delayMs, () => {
      this.accept(channel, aged, clock.monotonicMs());
    });
  }

  /** Passes a believable reading to the filters, unless its sensor is stuck. */
  private accept(channel: Channel, reading: Reading, nowMs: Millis): void {
    const { sensor, kind, value, ageMs = 0 } = reading;
    const isChip = this.deps.guard === "chip";
    channel.refusals = 0;

    const isFirst = channel.raw === undefined;
    // A sensor that was stuck at this value before a restart is still stuck, without waiting
    // another day.
    const wasStuck = isFirst && isDeepStrictEqual(this.deps.lastFault, stuckFault(kind, value));
    // A device that keeps repeating a day-old temperature may have a dead thermometer.
    const isOutdated = kind === "temperature" && ageMs > DAY_MS;
    if (isOutdated || (isChip && (channel.isStuck(value, nowMs) || wasStuck))) {
      return this.fail(channel, stuckFault(kind, value));
    }

    channel.fault = undefined;
    channel.raw = value;
    channel.measuredMs = nowMs - ageMs;

    channel.cancelExpiry?.();
    const freshMs = Math.max(0, channel.validity.validMs - ageMs);
    if (this.deps.guard !== "wireless") {
      channel.cancelExpiry = this.deps.timers.set(freshMs, () => this.expire(channel));
    }

    // Reset the filters, so that values from before a fault or silence don't affect a median.
    if (channel.isStale) channel.chain = undefined;
    channel.isStale = false;
    channel.chain ??= createFilterChain(this.filtersOf(kind), reading.everyMs || JITTER_MS);
    // Passages bypass the filters, because even a repeated value changes the room's count.
    this.handleFilterOutput(
      channel,
      reading.isPassage ? value : channel.chain.input(value, nowMs),
      nowMs,
    );
    // The humidity is corrected using the temperature, but some chips report the humidity first.
    if (isFirst && kind === "temperature") this.reapplyOffset({ sensor, kind: "humidity" });
  }

  /** Updates a channel's rhythm, building on what another Pi or an earlier run has learned. */
  private learnRhythm(channel: Channel, reading: Reading, nowMs: Millis): void {
    const { rhythm: known, last, heardMs } = channel;
    const previous: Previous | undefined = known
      ? { value: last.value, rhythm: known, pauseMs: nowMs - heardMs }
      : this.deps.recall?.(reading);

    const steadyMs = nowMs - this.changedMs;
    const rhythm = rhythmAfter(reading, previous && { ...previous, steadyMs });
    channel.rhythm = rhythm;

    if (this.deps.guard === "wireless") {
      channel.limits = this.status()?.hasNoTimer
        ? undefined
        : regularValidity(reading.kind, rhythm);
      this.published.delete(keyOf(reading));
      return;
    }

    const heartbeatMs = heartbeatOf(this.filtersOf(reading.kind));
    channel.validity = sentValidity(reading, { rhythm, before: previous?.value }, heartbeatMs);
    this.awaited.delete(keyOf(reading));
  }

  /** Whether a reading is older than the current one, as when a script or board sends a backlog. */
  protected isOutOfOrder(reading: Reading): boolean {
    const { kind, value, ageMs = 0 } = reading;
    if (ageMs === 0) return false;

    const behindMs = ageMs - this.findCurrentAge(reading);
    // "Wet" always counts, because a wrong clock must not hide a leak. Times are often rounded to
    // whole seconds.
    if (kind === "leak") return value === 0 && behindMs > SECOND_MS;
    return this.deps.guard === undefined && behindMs > TRANSIT_MS_MAX;
  }

  /** Whether a reading is a "wet" that may be late, and isn't from a log that was already sent. */
  private mayBeLateLeak(reading: Reading): boolean {
    const { kind, value, ageMs = 0 } = reading;
    if (kind !== "leak" || value === 0) return false;
    if (ageMs > 0) return ageMs < this.findCurrentAge(reading);

    // A message without a time may also have waited, for example while the Wi-Fi was down.
    return this.deps.isProgram === true || this.deps.guard === "wireless";
  }

  /** Dates a leak state no earlier than the one that it replaces. */
  private putLeakInOrder(reading: Reading): Reading {
    if (reading.kind !== "leak" || !reading.ageMs) return reading;
    return { ...reading, ageMs: Math.min(reading.ageMs, this.findCurrentAge(reading)) };
  }

  /** Returns the age of a channel's current value, or Infinity if there is none. */
  private findCurrentAge(name: ChannelName): Millis {
    const { clock, leakAgeMs } = this.deps;
    const channel = this.channels.get(keyOf(name));
    const ageMs = channel?.raw === undefined ? Infinity : clock.monotonicMs() - channel.measuredMs;
    return name.kind === "leak" && leakAgeMs ? Math.min(ageMs, leakAgeMs(name.sensor)) : ageMs;
  }

  /**
   * Checks the latest reading for a spike. A jump from a script or board (which has no `guard`) may
   * be intentional, so we accept it unless it could start a heater or cooler.
   */
  private checkSpike({ spikeGate, last, raw = last.value }: Channel, nowMs: Millis) {
    const spikeResult = spikeGate(last.value, nowMs, last.ageMs);
    if (spikeResult === "believed" || this.deps.guard !== undefined) return spikeResult;

    const affectedKind = last.value < raw ? "heating" : "cooling";
    return this.deps.hasDevice?.(affectedKind, last.room) ? spikeResult : "believed";
  }

  private findValueFault(): Fault | undefined {
    const nowMs = this.deps.clock.monotonicMs();
    if (nowMs - this.limitExceededMs < HOUR_MS) {
      return fault("sensor-value-failing", { detail: TOO_MANY });
    }

    const status = this.status();
    const channels = [...this.channels.values()];
    const isRecent = ({ heardMs, validity }: Channel) =>
      nowMs - heardMs <= (status?.silenceMs ?? validity.validMs);
    const valueFault = channels.find(
      (channel) => channel.fault !== undefined && isRecent(channel),
    )?.fault;
    if (valueFault !== undefined) return valueFault;
    if (status === undefined) return detectSilence([...channels, ...this.awaited.values()], nowMs);

    // If a wireless device only sends changes, its driver looks out for signs of life instead.
    const heard = channels.map(({ heardMs, limits }) => ({
      heardMs,
      validity: limits ?? { overdueMs: Infinity },
    }));
    return detectSilence([...heard, ...this.published.values()], nowMs);
  }

  private countRefusal(reason: string): void {
    this.refused.set(reason, (this.refused.get(reason) ?? 0) + 1);
    this.deps.log.write("warn", "refused a reading", { sensor: this.name, reason });
  }

  /** Counts a rejected value, and fails the channel if that repeats or the device sent an error. */
  private refuse(channel: Channel, label: string, why: Diagnosis): void {
    this.countRefusal(label);
    channel.refusals += 1;
    const hasFailed = this.deps.guard === "wireless" && Number.isNaN(channel.last.value);
    if (channel.refusals < REFUSALS_UNTIL_FAULT && !hasFailed) return;

    // The sensor key is `DEVICE.PART`, or just `DEVICE` if the device has no parts.
    const part = channel.last.sensor.slice(this.name.length + 1);
    const reason = hasFailed ? diagnose("value-failed", { kind: channel.last.kind }) : why;
    const detail = part === "" ? reason : diagnose("value-of-part", { part, reason });
    this.fail(channel, fault("sensor-value-failing", { detail }));
  }

  private fail(channel: Channel, valueFault: Fault): void {
    channel.fault = valueFault;
    channel.cancelTimer?.();
    this.expire(channel);
  }

  /** Tells the office that the last good value is stale. */
  private expire(channel: Channel): void {
    if (channel.isStale) return;
    channel.isStale = true;
    this.report(channel, channel.reported, this.deps.clock.monotonicMs());
  }

  /** Reports the filters' output, if there is any, and schedules their next tick. */
  private handleFilterOutput(channel: Channel, filtered: number | undefined, nowMs: Millis) {
    // A value that a filter has delayed keeps the time of its measurement.
    const { chain, last, measuredMs } = channel;
    const dueMs = chain?.dueMs();
    channel.cancelTimer?.();
    if (dueMs !== undefined) {
      // Wait at least 1 ms, because a timer that fires slightly early would cause a busy loop.
      channel.cancelTimer = this.deps.timers.set(Math.max(1, Math.ceil(dueMs - nowMs)), () => {
        const laterMs = this.deps.clock.monotonicMs();
        this.handleFilterOutput(channel, chain?.tick(laterMs), laterMs);
      });
    }

    if (filtered === undefined) return;
    if (isPlausible(last.kind, filtered)) this.report(channel, { filtered, measuredMs }, nowMs);
    else this.countRefusal(`implausible ${last.kind}`);
  }

  /** Reports the last value again, with its age, if an offset has changed it. */
  private reapplyOffset(name: ChannelName): void {
    const channel = this.channels.get(keyOf(name));
    const reported = channel?.reported;
    if (!reported || this.withOffset(name, reported.filtered) === reported.value) return;
    this.report(channel, reported, this.deps.clock.monotonicMs());
  }

  private report(
    channel: Channel,
    output: { readonly filtered: number; readonly measuredMs: Millis } | undefined,
    nowMs: Millis,
  ): void {
    if (output === undefined) return;

    const { filtered, measuredMs } = output;
    const value = this.withOffset(channel.last, filtered);
    channel.reported = { filtered, value, measuredMs };

    const heartbeatMs = heartbeatOf(this.filtersOf(channel.last.kind));
    const everyMs = channel.isStale ? 0 : Math.max(channel.validity.everyMs, heartbeatMs);
    const ageMs = Math.round(nowMs - measuredMs);
    const sending = this.deps.isProgram && describeSending(channel, measuredMs);
    const { limits } = channel;
    // We use `Object.assign`, because a spread that adds a field is slow in Node 20.
    this.emit?.(
      Object.assign(
        {},
        channel.last,
        { value, everyMs, ageMs },
        sending && { sending },
        limits && { limits },
      ),
    );
  }

  /** Adds the offset, and clamps the result to the kind's range, so that 99% plus 3 gives 100%. */
  private withOffset(name: ChannelName, filtered: number): number {
    const { min, max } = KINDS[name.kind];
    const value = name.kind === "humidity" ? this.roomHumidity(name.sensor, filtered) : filtered;
    const sum = rounded(value + (this.offsets.get(keyOf(name)) ?? 0), DECIMALS);

    // `|| 0` turns -0 into 0.
    return Math.min(max, Math.max(min, sum)) || 0;
  }

  /** Converts a humidity from the temperature at the sensor to the temperature of the room. */
  private roomHumidity(sensor: string, humidity: number): number {
    const key = keyOf({ sensor, kind: "temperature" });
    const measured = this.channels.get(key)?.raw;
    if (measured === undefined) return humidity;

    const room = calibrated(this.filtersOf("temperature"), measured) + (this.offsets.get(key) ?? 0);
    return humidityAt(humidity, measured, room);
  }

  /** Returns a kind's filters. By default, only changes pass, unless the sensor is wireless. */
  private filtersOf(kind: Kind): readonly FilterSpec[] {
    const usual = this.deps.guard === "wireless" ? [] : [{ delta: KINDS[kind].deadband }];
    return this.filters[kind] ?? usual;
  }

  private addChannel(reading: Reading): Channel {
    const { kind } = reading;
    const channel = {
      last: reading,
      heardMs: 0,
      measuredMs: 0,
      wetUntilMs: -Infinity,
      validity: periodicValidity(reading, heartbeatOf(this.filtersOf(kind))),
      spikeGate: createSpikeGate(kind, this.deps.guard ?? "program"),
      isStuck: createStuckDetector(kind),
      isStale: false,
      refusals: 0,
    };
    this.channels.set(keyOf(reading), channel);
    return channel;
  }
}

/**
 * Returns a fault if the device has gone silent. All channels with a deadline must have missed it.
 * In addition, the channels without one (`overdueMs` is Infinity) must have been quiet for the
 * shortest of those deadlines.
 */
function detectSilence(channels: readonly Expectation[], nowMs: Millis): Fault | undefined {
  const expected = channels.filter(({ validity }) => validity.overdueMs < Infinity);
  if (expected.some((channel) => nowMs - channel.heardMs <= channel.validity.overdueMs))
    return undefined;

  const silentMs = Math.min(...expected.map(({ validity }) => validity.overdueMs));
  if (expected.length === 0 || channels.some((channel) => nowMs - channel.heardMs <= silentMs))
    return undefined;
  return fault("sensor-silent", { silent_s: Math.round(silentMs / SECOND_MS) });
}

/**
 * Returns a channel's rhythm, and the age at which the reported value is overdue. That value was
 * measured at `measuredMs`, but the filters may have held back later ones, which extend the
 * deadline.
 */
function describeSending(channel: Channel, measuredMs: Millis): Sending | undefined {
  const { rhythm, validity, heardMs } = channel;
  if (rhythm === undefined || validity.overdueMs === Infinity) return rhythm;
  return { ...rhythm, overdueMs: Math.ceil(heardMs - measuredMs + validity.overdueMs) };
}

export function keyOf({ sensor, kind }: ChannelName): string {
  return `${sensor} ${kind}`;
}
