import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import type { FilterSpec } from "#firmware-bridge/sensors/filters/filter-spec";
import { createFilterChain } from "#firmware-bridge/sensors/filters/filters";

/** Returns a filter chain's output for values that arrive one second apart. */
function outputs(specs: readonly FilterSpec[], values: readonly number[]): (number | undefined)[] {
  const chain = createFilterChain(specs);
  return values.map((value, index) => chain.input(value, index * 1_000));
}

test("each filter works as in ESPHome, in the order of the list", () => {
  const none = undefined;
  assert.deepEqual(outputs([{ offset: -1.5 }, { multiply: 2 }], [10]), [17]);
  assert.deepEqual(outputs([{ multiply: 2 }, { offset: -1.5 }], [10]), [18.5]);
  assert.deepEqual(outputs([{ median: 2 }], [1.7e308, 1.7e308]), [1.7e308, 1.7e308]);
  assert.deepEqual(outputs([{ median: 3 }], [5, 1, 9, 100, 2]), [5, 3, 5, 9, 9]);
  assert.deepEqual(outputs([{ delta: 1 }], [5, 5.5, 6, 5.1, 5]), [5, none, 6, none, 5]);
  assert.deepEqual(outputs([{ delta: { share: 0.1 } }], [0, 0, 1, 1.05, 1.2]), [
    0,
    none,
    1,
    none,
    1.2,
  ]);
  assert.deepEqual(outputs([{ delta: { share: 0.1, min_value: 2 } }], [1, 2, 3]), [1, none, 3]);
  assert.deepEqual(outputs([{ round: 1 }], [21.26, -0.04]), [21.3, 0]);
});

test("a heartbeat passes on a new measurement, and stops when the measurements stop", () => {
  const chain = createFilterChain([{ delta: 1 }, { heartbeat: 300 }], 100);
  assert.equal(chain.input(20, 0), 20);
  assert.equal(chain.input(20.1, 201), undefined);
  assert.equal(chain.input(20.2, 299), 20.2);
  assert.equal(chain.input(20.3, 400), undefined);
  assert.deepEqual([chain.dueMs(), chain.tick(10_000)], [undefined, undefined]);
});

test("delayed_off reports an initial 0 at once, so that a new motion sensor shows a value", () => {
  assert.deepEqual(outputs([{ delayed_off: 60_000 }], [0, 1, 0]), [0, 1, undefined]);
});

test("heartbeats keep repeating 1 during a long delayed_off", () => {
  const specs = [{ delayed_off: 9_000 }, { heartbeat: 2_000 }];
  assert.deepEqual(outputs(specs, [1, 0, 0, 0, 0]), [1, undefined, 1, undefined, 1]);
});

const value = fc.double({ min: -100, max: 100, noNaN: true });
const step = fc.record({ value, gapMs: fc.integer({ min: 1, max: 400 }) });

/** Runs a chain as a sensor does. */
function drive(specs: readonly FilterSpec[], steps: readonly { value: number; gapMs: number }[]) {
  const chain = createFilterChain(specs);
  const reported: { value: number; atMs: number; by: "input" | "tick" }[] = [];
  const times: number[] = [];
  let nowMs = 0;
  const note = (result: number | undefined, atMs: number, by: "input" | "tick") => {
    if (result !== undefined) reported.push({ value: result, atMs, by });
  };

  for (const { value: input, gapMs } of steps) {
    for (let dueMs = chain.dueMs(); dueMs !== undefined && dueMs <= nowMs + gapMs;) {
      note(chain.tick(dueMs), dueMs, "tick");
      const nextMs = chain.dueMs();
      assert.notEqual(nextMs, dueMs, "nothing is due after a tick on time");
      dueMs = nextMs;
    }
    nowMs += gapMs;
    note(chain.input(input, nowMs), nowMs, "input");
    times.push(nowMs);
  }
  return { reported, times };
}

test("a chain is never silent for longer than its heartbeat interval", async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 1 }), (steps) => {
      const { reported, times } = drive([{ median: 3 }, { delta: 50 }, { heartbeat: 500 }], steps);
      for (const atMs of times) {
        const last = reported.filter((item) => item.atMs <= atMs).at(-1);
        assert.ok(last !== undefined && atMs - last.atMs <= 500);
      }
    }),
  );
});

test("reported values differ by at least delta, except for heartbeats", async () => {
  await fc.assert(
    fc.property(fc.array(step), fc.double({ min: 0.1, max: 40, noNaN: true }), (steps, delta) => {
      const { reported } = drive([{ delta }, { heartbeat: 500 }], steps);
      for (const [index, item] of reported.entries()) {
        const before = reported[index - 1];
        if (before === undefined || item.atMs - before.atMs >= 500) continue;
        assert.ok(Math.abs(item.value - before.value) >= delta);
      }
    }),
  );
});

test("a median always lies within the values of its window", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.double({ noNaN: true, noDefaultInfinity: true }), { minLength: 1 }),
      fc.integer({ min: 1, max: 9 }),
      (values, size) => {
        for (const [index, result] of outputs([{ median: size }], values).entries()) {
          const window = values.slice(Math.max(0, index - size + 1), index + 1);
          assert.ok(result !== undefined);
          assert.ok(result >= Math.min(...window) && result <= Math.max(...window));
        }
      },
    ),
  );
});

const anyNumber = fc.double();
const anySpec: fc.Arbitrary<FilterSpec> = fc.oneof(
  fc.record({ offset: anyNumber }),
  fc.record({ multiply: anyNumber }),
  fc.record({ median: fc.integer({ min: 1, max: 3_600 }) }),
  fc.record({ delta: anyNumber }),
  fc.record({ delta: fc.record({ share: anyNumber }) }),
  fc.record({ heartbeat: fc.nat() }),
  fc.record({ calibrate_linear: fc.array(fc.tuple(anyNumber, anyNumber), { minLength: 2 }) }),
  fc.record({ delayed_on: fc.nat(1_000) }),
  fc.record({ round: fc.nat(9) }),
);

test("no filter chain returns NaN, infinity or negative zero", async () => {
  await fc.assert(
    fc.property(fc.array(anySpec), fc.array(fc.double()), (specs, values) => {
      const chain = createFilterChain(specs);
      for (const [index, input] of values.entries()) {
        for (const result of [chain.input(input, index * 700), chain.tick(index * 700 + 350)]) {
          if (result === undefined) continue;
          assert.ok(Number.isFinite(result) && !Object.is(result, -0));
        }
      }
    }),
  );
});
