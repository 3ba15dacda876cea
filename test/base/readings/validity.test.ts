import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import type { Kind } from "#base/readings/kind";
import { FIRST_READING } from "#base/readings/pauses";
import { countReading, limitsOfPauses, limitsOfState } from "#base/readings/validity";
import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";

/**
 * Simulates a sensor that sends one reading, and another after each pause. Returns the limits of the
 * last reading, and the pauses during which the sensor was overdue.
 */
function simulateSender(
  pausesMs: readonly Millis[],
  kind: Kind = "temperature",
  valueAt = (index: number) => 20 + (index % 2),
) {
  let pauses = FIRST_READING;
  let last = { kind, value: valueAt(0) };
  const alarms: Millis[] = [];
  for (const [index, pauseMs] of pausesMs.entries()) {
    if (pauseMs > (limitsOfPauses(last, pauses)?.overdueMs ?? Infinity)) alarms.push(pauseMs);

    const next = { kind, value: valueAt(index + 1) };
    pauses = countReading(pauses, pauseMs, next, last.value);
    last = next;
  }
  return { limits: limitsOfPauses(last, pauses), alarms };
}

const times = (count: number, pauseMs: Millis) => Array.from({ length: count }, () => pauseMs);

test("a measurement is stale and overdue after twice its longest pause plus 2 minutes, or 3 hours", async () => {
  const pauseMs = fc.integer({ min: 10, max: 7_200 }).map((seconds) => seconds * SECOND_MS);
  await fc.assert(
    fc.property(fc.array(pauseMs, { minLength: 9, maxLength: 20 }), (pausesMs) => {
      const validMs = Math.min(2 * Math.max(...pausesMs) + 2 * MINUTE_MS, 3 * HOUR_MS);
      assert.deepEqual(simulateSender(pausesMs).limits, { validMs, overdueMs: validMs });
    }),
  );
});

test("a sensor has no interval after nine readings or a burst, but a fast one soon has", () => {
  assert.equal(simulateSender(times(8, MINUTE_MS)).limits, undefined);
  assert.equal(simulateSender(times(50, 500)).limits, undefined);
  assert.equal(simulateSender(times(100, SECOND_MS)).limits?.validMs, 122 * SECOND_MS);
});

test("a long pause counts for today and tomorrow, and is then forgotten", () => {
  const validAfter = (hours: number) =>
    simulateSender([HOUR_MS, ...times(hours * 12, 5 * MINUTE_MS)]).limits?.validMs;
  assert.equal(validAfter(46), 122 * MINUTE_MS);
  assert.equal(validAfter(48), 12 * MINUTE_MS);
});

test("a long failure doesn't hide the next one for more than 3 hours", () => {
  const working = times(20, MINUTE_MS);
  const { alarms } = simulateSender([...working, 8 * HOUR_MS, ...working, 3 * HOUR_MS + SECOND_MS]);
  assert.deepEqual(alarms, [8 * HOUR_MS, 3 * HOUR_MS + SECOND_MS]);
});

test("a state only has an interval if it is repeated while nothing happens", () => {
  const overdueMsOf = (kind: Kind, valueAt: (index: number) => number) =>
    simulateSender(times(60, MINUTE_MS), kind, valueAt).limits?.overdueMs;
  const changingInPairs = (index: number) => Math.floor(index / 2) % 2;
  const resting = () => 0;
  const detecting = () => 1;

  for (const kind of ["motion", "leak"] as const) {
    assert.equal(overdueMsOf(kind, changingInPairs), undefined);
    assert.equal(overdueMsOf(kind, detecting), undefined);
    assert.equal(overdueMsOf(kind, resting), 10 * MINUTE_MS);
  }
});

test("motion and an open window hold for 3 hours, and their opposites for a long weekend", () => {
  const validMsOf = (kind: Kind, value: number) =>
    limitsOfState({ kind, value }, 1 - value).validMs;
  assert.deepEqual([validMsOf("motion", 1), validMsOf("contact", 0)], [3 * HOUR_MS, 3 * HOUR_MS]);
  assert.deepEqual([validMsOf("motion", 0), validMsOf("contact", 1)], [5 * DAY_MS, 5 * DAY_MS]);
});
