import assert from "node:assert/strict";
import test from "node:test";
import { HOUR_MS } from "#base/time/time";
import {
  KILLED_MS_MAX,
  killAndUnplug,
  longestMistakeWithLossMs,
  UNPLUGGED_MS_MAX,
  WRONGLY_LOST_MS_MAX,
} from "./contact-office.ts";

test("among 200 Pis, a killed one is offline within 5 s and an unplugged one within 15 s", () => {
  const { killedMs, unpluggedMs } = killAndUnplug(200);
  console.log(`# killed: ${killedMs} ms, unplugged: ${unpluggedMs} ms`);
  assert.ok(killedMs <= KILLED_MS_MAX && unpluggedMs <= UNPLUGGED_MS_MAX);
});

for (const count of [2, 3, 30]) {
  test(`in an hour with 20 % loss, none of ${count} running Pis seems offline for over 10 s`, () => {
    const longestMs = longestMistakeWithLossMs(count, HOUR_MS);
    console.log(`# ${count} Pis: at most ${longestMs} ms`);
    assert.ok(longestMs <= WRONGLY_LOST_MS_MAX);
  });
}
