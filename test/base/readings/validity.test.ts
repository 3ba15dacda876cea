import assert from "node:assert/strict";
import test from "node:test";
import type { Kind } from "#base/readings/kind";
import { HEARTBEAT_MS, type Previous, rhythmAfter, sentValidity } from "#base/readings/validity";
import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";

/**
 * Simulates a script that sends one reading, and another after each pause. Returns the validity of
 * the last reading, together with `alarms` (the pauses during which a reading became overdue) and
 * `longestMs` (the longest time for which any reading was valid).
 */
function simulateSender(
  pausesMs: readonly Millis[],
  valueAt = (_: number) => 21,
  kind: Kind = "temperature",
) {
  let previous: Previous | undefined;
  const validities = [...pausesMs, 0].map((pauseMs, index) => {
    const sent = { kind, value: valueAt(index), everyMs: 0 };
    const rhythm = rhythmAfter(sent, previous);
    const validity = sentValidity(sent, { rhythm, before: previous?.value }, HEARTBEAT_MS);
    previous = { value: sent.value, rhythm, pauseMs };
    return { ...validity, pauseMs };
  });

  const alarms = validities.filter(({ pauseMs, overdueMs }) => pauseMs > overdueMs);
  const longestMs = Math.max(...validities.map(({ validMs }) => validMs));
  return {
    ...(validities.at(-1) ?? assert.fail()),
    alarms: alarms.map((alarm) => alarm.pauseMs),
    longestMs,
  };
}

const times = (count: number, pauseMs: Millis) => Array.from({ length: count }, () => pauseMs);
const changing = (index: number) => 20 + (index % 2);

test("a script with any interval raises no alarm, and is reported when it stops", () => {
  for (const everyMs of [SECOND_MS, 10 * SECOND_MS, 5 * MINUTE_MS, HOUR_MS, DAY_MS]) {
    for (const valueAt of [undefined, changing]) {
      const { alarms, overdueMs, validMs, longestMs } = simulateSender(
        times(valueAt ? 1_500 : 100, everyMs),
        valueAt,
      );
      assert.deepEqual(alarms, []);
      assert.ok(overdueMs <= 2 * everyMs + 3 * MINUTE_MS, `${everyMs}`);
      assert.ok(validMs <= overdueMs && longestMs <= 3 * HOUR_MS, `${everyMs}`);
    }
  }
});

test("no further reading is expected after a few manual readings or a single burst", () => {
  const byHand = [20, 95, 40, 600, 15, 3_000, 70].map((seconds) => seconds * SECOND_MS);
  for (const pausesMs of [[], times(4, MINUTE_MS), times(50, 500), byHand]) {
    assert.equal(simulateSender(pausesMs).overdueMs, Infinity);
  }
});

test("a script that stops every night is only reported the first time, or after five days", () => {
  const day = (nightMs: Millis) => [...times(120, 5 * MINUTE_MS), nightMs];
  const week = [...times(4, 14 * HOUR_MS), 62 * HOUR_MS].flatMap(day);
  const { alarms, overdueMs, validMs } = simulateSender([...week, ...week]);
  assert.deepEqual([alarms, overdueMs], [[14 * HOUR_MS], 5 * DAY_MS]);
  assert.ok(validMs < 20 * MINUTE_MS);

  const repaired = simulateSender([...day(14 * HOUR_MS), ...times(300, 5 * MINUTE_MS)]);
  assert.ok(repaired.overdueMs < 12 * MINUTE_MS, "one outage is forgotten after a day");
});

test("a script that only sends changes is reported after a day of silence", () => {
  const pausesMs = times(60, MINUTE_MS).map((ms, index) => ms * (1 + ((index * 7) % 11) ** 2));
  const { alarms, overdueMs, longestMs } = simulateSender(pausesMs, changing);
  assert.deepEqual([alarms, overdueMs, longestMs], [[], 25 * HOUR_MS, 3 * HOUR_MS]);
});

test("an hourly repeat doesn't make a run of evenly spaced changes count as regular", () => {
  const pausesMs = [...times(10, HOUR_MS), ...times(60, MINUTE_MS), HOUR_MS];
  const warming = (index: number) => 15 + Math.min(60, Math.max(0, index - 10)) / 10;
  const { alarms, validMs } = simulateSender(pausesMs, warming);
  assert.deepEqual([alarms, validMs], [[], 3 * HOUR_MS]);
});

test("motion is only expected again if its sender repeats it", () => {
  const onChange = simulateSender(times(21, MINUTE_MS), (index) => index % 2, "motion");
  assert.deepEqual([onChange.validMs, onChange.overdueMs], [3 * HOUR_MS, Infinity]);
  assert.equal(simulateSender(times(20, MINUTE_MS), () => 0, "motion").overdueMs, 10 * MINUTE_MS);
  assert.equal(simulateSender([], () => 1, "motion").validMs, 10 * MINUTE_MS);
});
