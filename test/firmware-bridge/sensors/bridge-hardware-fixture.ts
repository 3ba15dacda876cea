import assert from "node:assert/strict";
import { silentLog } from "#base/log";
import { SeededRandom } from "#base/random";
import type { Reading } from "#base/readings/reading";
import type { HumidityTrim } from "#firmware-bridge/emulated/bme280";
import { type PolledDriver, PolledSensor } from "#firmware-bridge/sensors/polled-sensor";
import { ManualClock, ManualTimers } from "../../support/manual-time.ts";
import { settle } from "../../support/settle.ts";

/** Turns of the event loop before a test counts as stuck. */
const TURNS_MAX = 100_000;

/** A manual clock with timers, which can advance until a promise is settled. */
export class Fixture {
  readonly clock = new ManualClock();
  readonly timers = new ManualTimers(this.clock);

  /** Advances the time by 5 ms in each turn of the event loop, until the promise is settled. */
  async finish<T>(promise: Promise<T>): Promise<T> {
    let state: "open" | "settled" = "open";
    const markSettled = () => {
      state = "settled";
    };
    promise.then(markSettled, markSettled);
    await this.until(() => state === "settled");
    return promise;
  }

  async until(condition: () => boolean): Promise<void> {
    for (let turn = 0; turn < TURNS_MAX; turn++) {
      if (condition()) return;
      await settle();
      if (!condition()) this.timers.advance(5);
    }
    assert.fail("the condition was never true");
  }

  /** Advances the time by this span, in several turns of the event loop. */
  async pass(spanMs: number): Promise<void> {
    const endMs = this.clock.monotonicMs() + spanMs;
    await this.until(() => this.clock.monotonicMs() >= endMs);
  }

  sensor(driver: PolledDriver, updateIntervalMs = 10_000) {
    const { clock, timers } = this;
    const deps = { clock, timers, random: new SeededRandom(1), log: silentLog };
    const sensor = new PolledSensor("test", driver, { name: "s", updateIntervalMs }, deps);
    const readings: Reading[] = [];
    sensor.start((reading) => readings.push(reading));
    return { sensor, readings };
  }
}

/** The datasheet's calculation in integers (BME280, 4.2.3), in percent. */
export function humidityOf(raw: number, tFine: number, trim: HumidityTrim): number {
  const [h1, h2, h3, h4, h5, h6] = [trim.h1, trim.h2, trim.h3, trim.h4, trim.h5, trim.h6].map(
    (word) => BigInt(word),
  ) as [bigint, bigint, bigint, bigint, bigint, bigint];
  const t = BigInt(tFine) - 76_800n;
  const left = ((BigInt(raw) << 14n) - (h4 << 20n) - h5 * t + 16_384n) >> 15n;
  const inner = (((t * h6) >> 10n) * (((t * h3) >> 11n) + 32_768n)) >> 10n;
  const product = left * (((inner + 2_097_152n) * h2 + 8_192n) >> 14n);
  const bent = product - (((((product >> 15n) * (product >> 15n)) >> 7n) * h1) >> 4n);
  if (bent < 0n) return 0;
  const held = bent > 419_430_400n ? 419_430_400n : bent;
  return Number(held >> 12n) / 1_024;
}
