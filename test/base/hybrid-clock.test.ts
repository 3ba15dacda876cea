import assert from "node:assert/strict";
import test from "node:test";
import { compareStamps, HybridClock } from "#base/time/hlc";

const NOW = Date.UTC(2026, 11, 18, 12);
const HOUR_MS = 3_600_000;

test("stamps keep growing when the wall clock goes back a little", () => {
  const clock = new HybridClock();
  const first = clock.tick(NOW);
  const second = clock.tick(NOW - 5_000);
  assert.ok(compareStamps(second, first) > 0);
  assert.equal(second.wallMs, NOW);
});

test("stamps return to the right time after the wall clock briefly showed 2038", () => {
  const clock = new HybridClock();
  clock.tick(Date.UTC(2038, 0, 1));
  assert.equal(clock.tick(NOW).wallMs, NOW);

  // The clock also recovers after a restart, when the store still has an entry from 2038.
  const restarted = new HybridClock();
  const stored = { wallMs: Date.UTC(2038, 0, 1), counter: 3 };
  restarted.observe(stored, stored.wallMs);
  assert.equal(restarted.tick(NOW + HOUR_MS).wallMs, NOW + HOUR_MS);
});

test("a clock that was never set does not replace the last known time", () => {
  const clock = new HybridClock();
  clock.tick(NOW);
  assert.equal(clock.tick(1_000).wallMs, NOW);
});
