import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { SeededRandom } from "#base/random";
import type { Kind } from "#base/readings/kind";
import { isPlausible } from "#base/readings/kind";
import type { Reading } from "#base/readings/reading";
import { HOUR_MS, MINUTE_MS } from "#base/time/time";
import { SimulatedDriver } from "#firmware-bridge/sensors/simulated";
import type { SimulatedKind } from "#firmware-bridge/sensors/simulated-office";
import { SIMULATED_KINDS } from "#firmware-bridge/sensors/simulated-office";
import { ManualClock, ManualTimers } from "../../support/manual-time.ts";

function simulate(
  seed: number,
  startMs: number,
  spanMs: number,
  updateIntervalMs: number,
): Reading[] {
  const clock = new ManualClock(startMs);
  const timers = new ManualTimers(clock);
  const kinds: readonly SimulatedKind[] = SIMULATED_KINDS;
  const random = new SeededRandom(seed);
  const driver = new SimulatedDriver(
    { name: "s", kinds, updateIntervalMs },
    { clock, timers, random },
  );
  const readings: Reading[] = [];
  driver.start((reading) => readings.push(reading));
  timers.advance(spanMs);
  return readings;
}

function range(readings: readonly Reading[], kind: Kind) {
  const values = readings.filter((item) => item.kind === kind).map((item) => item.value);
  return { min: Math.min(...values), max: Math.max(...values), set: new Set(values) };
}

test("a simulated week has only plausible values, all marked as simulated", async () => {
  await fc.assert(
    fc.property(fc.nat(), (seed) => {
      const week = simulate(seed, Date.UTC(2026, 0, 5), 7 * 24 * HOUR_MS, 5 * MINUTE_MS);
      for (const { kind, value, simulated } of week) {
        assert.ok(simulated);
        assert.ok(isPlausible(kind, value), `${kind} ${value}`);
      }
      const co2 = range(week, "co2");
      assert.ok(co2.min < 600 && co2.max > 800 && co2.max < 2_000, `${co2.min} to ${co2.max}`);
      const degrees = range(week, "temperature");
      assert.ok(degrees.min > 15 && degrees.max < 30 && degrees.max - degrees.min > 1.5);
    }),
    { numRuns: 15 },
  );
});

test("simulated people come and go within half an hour, even at night", () => {
  let activeRuns = 0;
  for (let seed = 0; seed < 20; seed++) {
    const night = simulate(seed, new Date(2026, 0, 5, 3).getTime(), 30 * MINUTE_MS, 10_000);
    if (range(night, "motion").set.size === 2 && range(night, "co2").set.size > 50) activeRuns++;
  }
  assert.ok(activeRuns >= 18, `${activeRuns} of 20`);
});

test("the same seed and clock give the same office", () => {
  const start = Date.UTC(2026, 0, 5);
  const once = simulate(7, start, HOUR_MS, 10_000);
  assert.deepEqual(simulate(7, start, HOUR_MS, 10_000), once);
  assert.notDeepEqual(simulate(8, start, HOUR_MS, 10_000), once);
});
