import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { humidityAt } from "#firmware-bridge/sensors/filters/dew-point";
import type { FilterSpec } from "#firmware-bridge/sensors/filters/filter-spec";
import { calibrateLinear } from "#firmware-bridge/sensors/filters/filter-stages";
import { calibrated, createFilterChain } from "#firmware-bridge/sensors/filters/filters";
import { createSpikeGate } from "#firmware-bridge/sensors/stages/spikes";

const temperature = fc.double({ min: -10, max: 50, noNaN: true });
const humidity = fc.double({ min: 1, max: 99, noNaN: true });

/** Calculates the dew point in °C with the Magnus formula (Sonntag 1990). */
function dewPoint(degrees: number, percent: number): number {
  const gamma = Math.log(percent / 100) + (17.62 * degrees) / (243.12 + degrees);
  return (243.12 * gamma) / (17.62 - gamma);
}

test("the test's dew point formula agrees with reference tables", () => {
  assert.ok(Math.abs(dewPoint(20, 50) - 9.27) < 0.05);
  assert.ok(Math.abs(dewPoint(25, 60) - 16.7) < 0.05);
  assert.ok(Math.abs(dewPoint(21, 100) - 21) < 1e-9);
});

test("converting humidity to another temperature keeps the dew point, up to 100 %", async () => {
  await fc.assert(
    fc.property(temperature, temperature, humidity, (measured, truth, percent) => {
      const corrected = humidityAt(percent, measured, truth);
      assert.ok(corrected >= 0 && corrected <= 100);
      if (corrected === 100) return;
      assert.ok(Math.abs(dewPoint(truth, corrected) - dewPoint(measured, percent)) < 1e-6);
      assert.ok(Math.abs(humidityAt(corrected, truth, measured) - percent) < 1e-6);
    }),
  );
});

test("a sensor warmed by 4 degrees measures a humidity that is a fifth too low", () => {
  assert.ok(Math.abs(humidityAt(40, 26, 22) - 50.9) < 0.3);
});

test("calibrate_linear fits a straight line to scattered points", () => {
  const datapoints = [
    [0, 0],
    [10, 20],
    [20, 22],
  ] as const;
  const line = calibrateLinear(datapoints);
  assert.ok(Math.abs(line(10) - 14) < 1e-9 && Math.abs(line(20) - 25) < 1e-9);
});

test("calibrate_linear reproduces any line from points that lie on it", async () => {
  const slope = fc.double({ min: 0.1, max: 3, noNaN: true });
  const rawValues = fc.uniqueArray(fc.integer({ min: -50, max: 50 }), {
    minLength: 2,
    maxLength: 6,
  });
  await fc.assert(
    fc.property(slope, temperature, rawValues, temperature, (a, b, xs, value) => {
      const datapoints = xs.map((x) => [x, a * x + b] as const);
      const result = calibrateLinear(datapoints)(value);
      assert.ok(Math.abs(result - (a * value + b)) < 1e-6);
    }),
  );
});

test("a calibration uses only the calibrating filters", () => {
  const specs: FilterSpec[] = [
    { median: 5 },
    { offset: -1 },
    { delta: 3 },
    { multiply: 2 },
    { round: 0 },
  ];
  assert.equal(calibrated(specs, 10.25), 18.5);
  assert.equal(calibrated([], 10.25), 10.25);
});

/** Feeds `[time in ms, value]` pairs to a filter chain, and returns its output in that form. */
function play(specs: readonly FilterSpec[], steps: readonly (readonly [number, number])[]) {
  const chain = createFilterChain(specs);
  const reported: [number, number][] = [];
  const ticks = (untilMs: number) => {
    for (
      let dueMs = chain.dueMs();
      dueMs !== undefined && dueMs <= untilMs;
      dueMs = chain.dueMs()
    ) {
      const value = chain.tick(dueMs);
      if (value !== undefined) reported.push([dueMs, value]);
    }
  };

  for (const [atMs, input] of steps) {
    ticks(atMs);
    const value = chain.input(input, atMs);
    if (value !== undefined) reported.push([atMs, value]);
  }
  ticks(1e6);
  return reported;
}

test("delayed_on and delayed_off suppress values that don't last", () => {
  const steps = [
    [0, 0],
    [10, 1],
    [20, 0],
    [30, 1],
    [90, 1],
    [200, 0],
    [210, 1],
  ] as const;
  assert.deepEqual(play([{ delayed_on: 100 }], steps), [
    [0, 0],
    [20, 0],
    [130, 1],
    [200, 0],
    [310, 1],
  ]);
  assert.deepEqual(
    play(
      [{ delayed_off: 100 }],
      [
        [0, 1],
        [10, 0],
        [50, 1],
        [60, 0],
      ],
    ),
    [
      [0, 1],
      [50, 1],
      [160, 0],
    ],
  );
});

test("settle reports a change at once, and the next one only when the input is steady", () => {
  const steps = [
    [0, 0],
    [200, 1],
    [210, 0],
    [220, 1],
    [500, 0],
    [510, 1],
    [515, 0],
  ] as const;
  assert.deepEqual(play([{ settle: 100 }], steps), [
    [0, 0],
    [200, 1],
    [500, 0],
  ]);
  assert.deepEqual(
    play(
      [{ settle: 100 }],
      [
        [0, 0],
        [10, 1],
      ],
    ),
    [
      [0, 0],
      [110, 1],
    ],
  );
});

const edge = fc.record({ gapMs: fc.integer({ min: 1, max: 300 }), level: fc.constantFrom(0, 1) });

test("binary filters always end on the last level, and settle limits the rate of reports", async () => {
  const spec = fc.constantFrom<FilterSpec>(
    { settle: 100 },
    { delayed_on: 100 },
    { delayed_off: 100 },
  );
  await fc.assert(
    fc.property(spec, fc.array(edge, { minLength: 1 }), (filter, edges) => {
      let atMs = 0;
      const steps = edges.map(({ gapMs, level }) => {
        atMs += gapMs;
        return [atMs, level] as const;
      });

      const reported = play([filter], steps);
      assert.equal(reported.at(-1)?.[1], steps.at(-1)?.[1]);
      if (!("settle" in filter)) return;

      const changes = reported.filter(([, value], index) => value !== reported[index - 1]?.[1]);
      for (const [index, [whenMs]] of changes.entries()) {
        const beforeMs = changes[index - 2]?.[0] ?? -Infinity;
        assert.ok(whenMs - beforeMs >= 100);
      }
    }),
  );
});

test("the spike filter drops 99 % of wrong values, and almost no good ones", () => {
  let seed = 7;
  const next = () => {
    seed = (seed * 1_103_515_245 + 12_345) % 2 ** 31;
    return seed / 2 ** 31;
  };

  const gate = createSpikeGate("temperature", 600_000);
  const count = { wild: 0, caught: 0, good: 0, lost: 0 };
  for (let index = 0; index < 20_000; index++) {
    const truth = 21 + 2 * Math.sin(index / 500) + 0.1 * next();
    const isWild = index > 0 && next() < 0.01;
    const value = isWild ? truth + (10 + 60 * next()) * (next() < 0.5 ? -1 : 1) : truth;
    const passed = gate(value, index * 10_000) === "believed";
    count[isWild ? "wild" : "good"]++;
    if (isWild && !passed) count.caught++;
    if (!isWild && !passed) count.lost++;
  }

  assert.ok(count.wild > 150 && count.caught / count.wild >= 0.99, JSON.stringify(count));
  assert.ok(count.lost / count.good <= 0.001, JSON.stringify(count));
});

test("a jump is accepted at its second reading, and any value after a long silence", () => {
  const gate = createSpikeGate("temperature", 600_000);
  assert.equal(gate(21, 0), "believed");
  assert.equal(gate(35, 10_000), "spike");
  assert.equal(gate(35.2, 20_000), "believed");
  assert.equal(gate(5, 20_000 + 600_000), "believed");

  const light = createSpikeGate("light", 600_000);
  light(0, 0);
  assert.equal(light(100_000, 1), "believed", "a lamp is not a spike");
});
