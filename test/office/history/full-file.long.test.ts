import assert from "node:assert/strict";
import test from "node:test";
import { DAY_MS } from "#base/time/time";
import { decodeSegment } from "#office/history/storage/segment";
import { rigOf } from "./filling-rig.ts";
import { START_MS } from "./history-rig.ts";

test("a file that fills in a day keeps every hour of the last four days", async (t) => {
  const rig = rigOf(t, 44);
  assert.equal(rig.runUntilFull(), 1);
  rig.runDays(2);
  await rig.runChecking(6);
});

test("a file that fills in a year keeps the last days and their summaries", async (t) => {
  const rig = rigOf(t, 240);
  rig.origins = [rig.self];
  rig.readingsPerHour = 2;
  const summary = { hash: new Uint8Array(32), body: new Uint8Array(200) };
  let fullOn = Infinity;
  for (let day = 0; day < 480; day++) {
    rig.runDays(1);
    rig.file.commit({ day: { ...summary, startMs: START_MS + day * DAY_MS } });
    if (rig.recorder.space.isFull()) fullOn = Math.min(fullOn, day);
    if (day >= fullOn && day % 7 === 0) await rig.assertLastFourDays();
  }
  assert.ok(fullOn > 300 && fullOn < 400, `full on day ${fullOn}`);

  // Only the oldest days are gone, and the document says where the rest begins.
  const sinceMs = Date.parse(rig.recorder.space.document().since ?? "");
  const days = (rig.clock.wallMs() - sinceMs) / DAY_MS;
  assert.ok(days > 300 && days < 480, `${days} days`);
  assert.deepEqual(rig.wholeHours(490), [days * 24]);
  assert.ok(rig.file.day(rig.clock.wallMs() - 300 * DAY_MS));
  assert.equal(rig.file.day(sinceMs - DAY_MS), undefined);
});

test("a day whose first part was deleted is not published as a whole day", (t) => {
  const rig = rigOf(t, 44);
  const commit = rig.file.commit.bind(rig.file);
  const counts = new Set<number>();
  rig.file.commit = (batch) => {
    for (const { tier, seal, body } of batch.put ?? []) {
      const day = tier === "minute" && seal === "sealed" ? decodeSegment(body) : undefined;
      if (day?.ok) counts.add(day.value.buckets.length);
    }
    return commit(batch);
  };

  rig.runDays(9);
  assert.deepEqual([...counts], [24 * rig.readingsPerHour]);
});
