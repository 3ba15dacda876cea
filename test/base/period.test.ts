import assert from "node:assert/strict";
import test from "node:test";
import { parsePeriod } from "#base/time/period";

/** A Sunday in UTC, but already Monday in Berlin. */
const NOW_MS = Date.parse("2027-01-03T23:30Z");
const periodOf = (text: string, zone = "UTC") => parsePeriod(text, zone, NOW_MS);

test("a relative name follows the office's date, and means the same as the period's own name", () => {
  const names = {
    today: ["2027-01-03", "2027-01-04"],
    yesterday: ["2027-01-02", "2027-01-03"],
    "this-week": ["2026-W53", "2027-W01"],
    "last-week": ["2026-W52", "2026-W53"],
    "this-month": ["2027-01", "2027-01"],
    "last-month": ["2026-12", "2026-12"],
    "this-year": ["2027", "2027"],
    "last-year": ["2026", "2026"],
  };
  for (const [text, expected] of Object.entries(names)) {
    for (const [index, zone] of ["UTC", "Europe/Berlin"].entries()) {
      const period = periodOf(text, zone);
      assert.equal(period?.name, expected[index]);
      assert.deepEqual(periodOf(period?.name ?? "", zone), period);
      assert.equal(periodOf(period?.next ?? "", zone)?.fromMs, period?.toMs);
      assert.equal(periodOf(period?.previous ?? "", zone)?.toMs, period?.fromMs);
    }
  }
});

test("periods begin and end at local midnight, even when the clocks change", () => {
  assert.deepEqual(periodOf("2026-W13", "Europe/Berlin"), {
    unit: "week",
    name: "2026-W13",
    previous: "2026-W12",
    next: "2026-W14",
    fromMs: Date.parse("2026-03-22T23:00Z"),
    toMs: Date.parse("2026-03-29T22:00Z"),
  });
  assert.equal(periodOf("2026-W01")?.fromMs, Date.parse("2025-12-29"));
  assert.equal(periodOf("2026-10-25", "Europe/Berlin")?.toMs, Date.parse("2026-10-25T23:00Z"));
  assert.equal(periodOf("2024-02")?.toMs, Date.parse("2024-03-01"));
});

test("a period that doesn't exist is not turned into another one", () => {
  const texts = ["2025-W53", "2026-W00", "2026-13", "2026-1", "2026-02-30", "2026-00-10", "20261"];
  for (const text of [...texts, "week", "next-week", ""]) assert.equal(periodOf(text), undefined);
});
