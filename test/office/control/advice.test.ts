import assert from "node:assert/strict";
import test from "node:test";
import { MINUTE_MS } from "#base/time/time";
import type { Rule } from "#config/shared/rule";
import { AdviceHistory, sayingRules } from "#office/control/advice/history";
import type { RoomView, TargetView } from "#office/rooms/views";
import { reading } from "../../support/example-views.ts";

const timeAt =
  (minute: number, weekday = 0) =>
  () => ({ weekday, minute, isWorking: false });
const NOON = timeAt(12 * 60);
const RULE: Rule = {
  kind: "temperature",
  above: 24,
  forMs: 0,
  hysteresis: 0,
  say: "You might want to turn the AC on.",
};

function historyOf(rules: readonly Rule[]): AdviceHistory {
  return new AdviceHistory(sayingRules(rules));
}

function rooms(
  value: number,
  over: { ageMs?: number; stale?: boolean } = {},
  targets: readonly TargetView[] = [],
): RoomView[] {
  return ["kitchen", "lab"].map((room) => ({
    room,
    readings: [reading({ kind: "temperature", room, value, ageMs: 0, ...over })],
    targets: targets.filter((one) => one.room === room),
    motion: undefined,
    count: undefined,
  }));
}

/** The advice for the kitchen after each value, a minute apart. */
function counts(rule: Partial<Rule>, values: readonly number[]): readonly number[] {
  const book = historyOf([{ ...RULE, ...rule }]);
  return values.map((value, at) => {
    book.update(rooms(value), at * MINUTE_MS);
    return book.of("kitchen", NOON).length;
  });
}

test("advice applies above one bound, below the other, and not between them", () => {
  assert.deepEqual(counts({}, [23, 24, 24.1, 24]), [0, 0, 1, 0]);
  const { above: _, ...cold } = RULE;
  const book = historyOf([{ ...cold, below: 18 }]);
  book.update(rooms(17.9), 0);
  assert.deepEqual(book.of("kitchen", NOON), [RULE.say]);
  assert.deepEqual(counts({ below: 18 }, [17, 20, 25]), [1, 0, 1]);
});

test("advice applies only after the value was out of bounds for the whole time", () => {
  const rule = { forMs: 2 * MINUTE_MS };
  assert.deepEqual(counts(rule, [25, 25, 25, 25]), [0, 0, 1, 1]);
  assert.deepEqual(counts(rule, [25, 25, 23, 25, 25, 25]), [0, 0, 0, 0, 0, 1]);
});

test("the age of a reading counts", () => {
  const book = historyOf([{ ...RULE, forMs: 2 * MINUTE_MS }]);
  book.update(rooms(25, { ageMs: 3 * MINUTE_MS }), 10 * MINUTE_MS);
  assert.equal(book.of("kitchen", NOON).length, 1);
});

test("advice ends only when the value is back by the hysteresis", () => {
  const values = [24.1, 23.9, 23.6, 23.5, 23.9, 24.1];
  assert.deepEqual(counts({ hysteresis: 0.5 }, values), [1, 1, 1, 0, 0, 1]);
  assert.deepEqual(counts({ hysteresis: 0 }, values), [1, 0, 0, 0, 0, 1]);
});

test("a rule can be for one room; old readings give no advice", () => {
  const book = historyOf([{ ...RULE, room: "lab" }, RULE]);
  book.update(rooms(25), 0);
  assert.deepEqual(book.of("kitchen", NOON), [RULE.say]);
  assert.deepEqual(book.of("lab", NOON), [RULE.say], "the same words are said once");
  book.update(rooms(25, { stale: true }), 1);
  assert.deepEqual(book.of("lab", NOON), []);
  book.update([], 2);
  assert.deepEqual(book.of("kitchen", NOON), []);
});

test("no advice during quiet hours, also over midnight", () => {
  const night = historyOf([{ ...RULE, quiet: { fromMinute: 22 * 60, toMinute: 7 * 60 } }]);
  const lunch = historyOf([{ ...RULE, quiet: { fromMinute: 720, toMinute: 780 } }]);
  for (const book of [night, lunch]) book.update(rooms(25), 0);
  const loud = (book: AdviceHistory, minute: number) =>
    book.of("kitchen", timeAt(minute)).length === 1;
  assert.deepEqual(
    [21 * 60 + 59, 22 * 60, 0, 7 * 60 - 1, 7 * 60].map((minute) => loud(night, minute)),
    [true, false, false, false, true],
  );
  assert.deepEqual(
    [719, 720, 779, 780].map((minute) => loud(lunch, minute)),
    [true, false, false, true],
  );
});

test("hours over midnight belong to the day on which they begin", () => {
  const hours = { fromMinute: 22 * 60, toMinute: 2 * 60 };
  const book = historyOf([{ ...RULE, hours, days: ["sun"] }]);
  book.update(rooms(25), 0);
  const times = [timeAt(60, 6), timeAt(23 * 60, 6), timeAt(60), timeAt(120), timeAt(23 * 60)];
  assert.deepEqual(
    [...times, () => undefined].map((time) => book.of("kitchen", time).length),
    [0, 1, 1, 0, 0, 0],
  );
});

test("advice about a window left open counts from the window, and ignores a door", () => {
  const book = historyOf([{ window: "open", forMs: MINUTE_MS, hysteresis: 0, say: "Shut" }]);
  const door = reading({ kind: "contact", room: "lab", value: false, ageMs: 9 * MINUTE_MS });
  const lab = { room: "lab", readings: [door], targets: [], motion: undefined, count: undefined };
  const open = { ...lab, isWindowOpen: true } as const;
  const states = [lab, lab, open, open, lab].map((room, minute) => {
    book.update([room], minute * MINUTE_MS);
    return book.advised([room], NOON)[0]?.state;
  });
  assert.deepEqual(states, ["over", "over", undefined, "active", "over"]);
});

const wanted = (value: number): readonly TargetView[] => [
  {
    room: "kitchen",
    kind: "temperature",
    value,
    unit: "degC",
    by: "pi",
    who: "Ana",
    visitor: false,
    comfort: false,
    undo: null,
    at: "",
    concurrent: [],
  },
];

test("bounds relative to the target: with hysteresis and a time, and none without a target", () => {
  const { above: _, ...plain } = RULE;
  const rule = { ...plain, aboveTarget: 1.5, belowTarget: 2, hysteresis: 0.5 };
  const book = historyOf([rule]);
  const countsAt = (value: number, target: number | undefined, minute: number) => {
    book.update(rooms(value, {}, target === undefined ? [] : wanted(target)), minute * MINUTE_MS);
    return [book.of("kitchen", NOON).length, book.of("lab", NOON).length];
  };
  const steps: readonly (readonly [number, number | undefined, number])[] = [
    [40, undefined, 0],
    [22.5, 21, 0],
    [22.6, 21, 1],
    [22.1, 21, 1],
    [22, 21, 0],
    [22, 20, 1],
    [22, undefined, 0],
    [18, 20, 0],
    [17.9, 20, 1],
    [18.4, 20, 1],
    [18.5, 20, 0],
  ];
  for (const [at, [value, target, expected]] of steps.entries()) {
    assert.deepEqual(countsAt(value, target, at), [expected, 0], `${value} of ${target}`);
  }
});

test("after a new target, the time starts from zero", () => {
  const { above: _, ...plain } = RULE;
  const book = historyOf([{ ...plain, aboveTarget: 1, forMs: 2 * MINUTE_MS }]);
  const old = { ageMs: 10 * MINUTE_MS };
  const counts = (minute: number) => {
    book.update(rooms(25, old, wanted(20)), minute * MINUTE_MS);
    return book.of("kitchen", NOON).length;
  };
  assert.deepEqual([0, 1, 2].map(counts), [0, 0, 1]);
});

test("a fixed bound and one relative to the target both apply", () => {
  const book = historyOf([{ ...RULE, aboveTarget: 5 }]);
  book.update(rooms(25, {}, wanted(23)), 0);
  assert.equal(book.of("kitchen", NOON).length, 1, "over 24");
  book.update(rooms(23, {}, wanted(17)), 1);
  assert.equal(book.of("kitchen", NOON).length, 1, "six over what is wanted");
});
