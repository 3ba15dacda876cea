import assert from "node:assert/strict";
import test from "node:test";
import { localDate } from "#base/time/week";
import {
  addLength,
  DAY_S,
  lastNight,
  roundTimes,
} from "../../src/dashboard/history/office-time.ts";

const BERLIN = { inOffice: (atMs: number) => localDate("Europe/Berlin", atMs) };
const seconds = (text: string) => Date.parse(text) / 1_000;
const texts = (timesS: readonly number[]) =>
  timesS.map((atS) => new Date(atS * 1e3).toJSON().slice(5, 16));

test("days begin at midnight in the office's time zone, even when the clocks change", () => {
  const span = [seconds("2026-03-28T12:00Z"), seconds("2026-03-30T12:00Z")] as const;
  assert.deepEqual(texts(roundTimes(span, DAY_S, BERLIN)), ["03-28T23:00", "03-29T22:00"]);
});

test("a week that ends at midnight begins at midnight, even when the clocks change", () => {
  const [fromS, toS] = [seconds("2026-03-22T23:00Z"), seconds("2026-03-29T22:00Z")];
  assert.equal(addLength(toS, -7 * DAY_S, BERLIN), fromS);
  assert.equal(addLength(fromS, 7 * DAY_S, BERLIN), toS);
});

test('"last night" is the latest complete night, or after midnight the current night so far', () => {
  const lastNightAt = (now: string) => texts(lastNight(seconds(now), BERLIN));
  assert.deepEqual(lastNightAt("2026-03-29T21:30Z"), ["03-28T21:00", "03-29T04:00"]);
  assert.deepEqual(lastNightAt("2026-01-06T02:00Z"), ["01-05T21:00", "01-06T02:00"]);
});
