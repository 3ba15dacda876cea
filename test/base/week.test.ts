import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { DAY_MS, HOUR_MS } from "#base/time/time";
import { dayPartOf, endOfDay, localTime, type Week, workingPeriod } from "#base/time/week";

// The expected times agree with Python's zoneinfo.

const utc = (time: string) => Date.parse(`${time}Z`);

function everyDay(zone: string, hours: string, holidays: readonly string[] = []): Week {
  return { zone, hours: Array(7).fill(dayPartOf(hours)), holidays };
}

test("local time handles fractional offsets, southern summer time and the date line", () => {
  for (const [zone, date, weekday, minute] of [
    ["Asia/Kathmandu", "2026-12-27", 6, 105],
    ["America/St_Johns", "2026-12-26", 5, 16 * 60 + 30],
    ["Australia/Adelaide", "2026-12-27", 6, 6 * 60 + 30],
    ["Pacific/Kiritimati", "2026-12-27", 6, 10 * 60],
    ["Mars/Olympus", "2026-12-26", 5, 20 * 60],
  ] as const) {
    assert.deepEqual(localTime(zone, utc("2026-12-26T20:00")), { date, weekday, minute }, zone);
  }
});

test("a day lasts 23 to 25 hours when the clocks change, even where midnight is skipped", () => {
  for (const [zone, midnight, hours] of [
    ["Europe/Lisbon", "2026-03-29T00:00", 23],
    ["Europe/Lisbon", "2026-10-24T23:00", 25],
    ["Australia/Lord_Howe", "2026-10-03T13:30", 23.5],
    ["America/Santiago", "2026-09-06T04:00", 23],
    ["America/Santiago", "2026-04-04T03:00", 25],
  ] as const) {
    assert.equal(endOfDay(zone, utc(midnight) - 1), utc(midnight), zone);
    assert.equal(endOfDay(zone, utc(midnight)) - utc(midnight), hours * HOUR_MS, zone);
  }
});

test("working hours handle clock changes, shifts across midnight and holidays", () => {
  const berlin = (hours: string, ...holidays: string[]) =>
    everyDay("Europe/Berlin", hours, holidays);
  for (const [week, now, isWorking, until] of [
    // 02:30 is skipped in March, and occurs twice in October.
    [berlin("02:30-09:00"), "2026-03-29T00:00", false, "2026-03-29T01:00"],
    [berlin("02:10-02:50"), "2026-03-29T00:00", false, "2026-03-30T00:10"],
    [berlin("02:30-09:00"), "2026-10-25T00:00", false, "2026-10-25T00:30"],
    [berlin("02:30-09:00"), "2026-10-25T01:10", true, "2026-10-25T08:00"],
    [berlin("22:00-06:00", "2026-12-24"), "2026-12-24T02:00", true, "2026-12-24T05:00"],
    [berlin("22:00-06:00", "2026-12-24"), "2026-12-24T05:00", false, "2026-12-25T21:00"],
    [berlin("08:00-18:00", "12-24..01-01"), "2026-12-23T17:00", false, "2027-01-02T07:00"],
    [berlin("00:00-24:00", "12-25"), "2026-12-20T12:00", true, "2026-12-24T23:00"],
    [berlin("00:00-24:00"), "2026-10-20T12:00", true, undefined],
    [berlin("08:00-18:00", "2026-01-01..2026-12-31"), "2026-06-01T12:00", false, undefined],
  ] as const) {
    assert.deepEqual(
      workingPeriod(week, utc(now)),
      { isWorking, untilMs: until && utc(until) },
      now,
    );
  }
});

test("working and non-working periods alternate exactly at their reported end times", async () => {
  const quarter = fc.nat(95).map((count) => count * 15);
  const day = fc.record({ fromMinute: quarter, toMinute: quarter.map((minute) => minute + 15) });
  const weeks = fc.record({
    zone: fc.constantFrom("Europe/Berlin", "Australia/Lord_Howe", "America/Santiago"),
    hours: fc.array(fc.option(day, { nil: undefined }), { minLength: 7, maxLength: 7 }),
    holidays: fc.subarray(["03-30", "2026-04-03..2026-04-04"]),
  });

  const law = fc.property(weeks, fc.nat(10 * DAY_MS), (week, laterMs) => {
    const nowMs = utc("2026-03-27T00:00") + laterMs;
    const { isWorking, untilMs } = workingPeriod(week, nowMs);
    if (untilMs === undefined) return;

    assert.ok(untilMs > nowMs);
    assert.deepEqual(workingPeriod(week, untilMs - 1), { isWorking, untilMs });
    assert.equal(workingPeriod(week, untilMs).isWorking, !isWorking);
  });
  await fc.assert(law);
});

test("endOfDay returns NaN instead of throwing for a time that Date can't represent", () => {
  for (const zone of ["UTC", "Europe/Lisbon"]) {
    for (const wallMs of [9e15, -9e15, Number.NaN]) assert.ok(Number.isNaN(endOfDay(zone, wallMs)));
  }
});
