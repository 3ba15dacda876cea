import assert from "node:assert/strict";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { DAY_MS } from "../../../src/base/time/time.ts";
import { inOwnMounts, mountsMissing } from "../../mesh/store/store-own-mounts.ts";
import { tempFolder } from "../../node/backup/backup-files.ts";
import { idOf } from "../../support/api-fake-office.ts";
import { FillingRig } from "./filling-rig.ts";
import { HOUR_MS, readingEntry, START_MS } from "./history-rig.ts";

function rigOf(context: TestContext, kib: number, path = join(tempFolder(context), "history.db")) {
  const rig = new FillingRig(path, kib * 1024);
  context.after(() => rig.file.close());
  return rig;
}

/** Returns the day on which the first span was deleted. */
function fill(rig: FillingRig): number {
  let days = 0;
  for (; !rig.recorder.space.isFull(); days++) {
    assert.ok(days < 500, "it never fills");
    rig.runDays(1);
  }
  return days;
}

for (const [name, kib, [first, last]] of [
  ["a day", 72, [1, 1]],
  ["two days", 110, [2, 2]],
  ["a week", 220, [5, 8]],
] as const) {
  test(`a file that fills in ${name} keeps every hour of the last four days`, async (t) => {
    const rig = rigOf(t, kib);
    const days = fill(rig);
    assert.ok(days >= first && days <= last, `full on day ${days}`);

    rig.runDays(Math.max(0, 4 - days));
    for (let day = 0; day < 14; day++) {
      await rig.assertLastFourDays();
      rig.runDays(1);
    }
    assert.equal(rig.file.state().failure, undefined);
  });
}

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

test("a full card keeps every hour of the last four days", { skip: mountsMissing() }, (t) => {
  const printed = inOwnMounts(new URL("./fill-card.js", import.meta.url).href, tempFolder(t));
  assert.deepEqual(JSON.parse(printed), { outlook: "full", failure: null });
});

test("clocks that jump cost no hour of the last four days", async (t) => {
  const rig = rigOf(t, 160);
  rig.aheadMs.set(idOf(2), -20_000 * DAY_MS).set(idOf(3), 4_000 * DAY_MS);
  rig.runDays(12);
  await rig.assertLastFourDays();

  // This Pi's clock is years ahead for some hours, then years behind. The others follow it.
  for (const jumpMs of [3_000 * DAY_MS, -9_000 * DAY_MS]) {
    const beforeMs = rig.clock.wallMs();
    rig.clock.stepWall(jumpMs);
    rig.runDays(0.25);
    rig.clock.stepWall(beforeMs - rig.clock.wallMs());
    rig.runDays(1);
    await rig.assertLastFourDays();
  }
});

test("a late reading does not replace a roll-up whose readings were deleted", async (t) => {
  const rig = rigOf(t, 110);
  rig.runDays(4.25);
  const lateMs = rig.clock.wallMs() - 7 * HOUR_MS + 1;
  rig.recorder.record([readingEntry(rig.self, lateMs - 12 * HOUR_MS, 20)]);
  rig.runDays(0.25);
  await rig.assertLastFourDays();
});

test("what was deleted is still known after a restart", (t) => {
  const path = join(tempFolder(t), "history.db");
  const rig = rigOf(t, 110, path);
  rig.runDays(3);
  rig.file.close();

  const { recorder } = rigOf(t, 110, path);
  recorder.load();
  const isDeleted = (startMs: number) => recorder.space.isDeleted({ tier: "raw", startMs });
  assert.deepEqual([START_MS, START_MS + 3 * DAY_MS - HOUR_MS].map(isDeleted), [true, false]);
});

test("the outlook is unknown at first, and then near the day on which the file fills", (t) => {
  const rig = rigOf(t, 440);
  const { space } = rig.recorder;
  assert.deepEqual([space.document().since, space.document().outlook], [null, "unknown"]);
  rig.runDays(1.5);
  assert.equal(space.document().outlook, "unknown");
  assert.equal(Date.parse(space.document().since ?? ""), START_MS);

  rig.runDays(1.5);
  const { outlook, days_left: expected } = space.document();
  assert.equal(outlook, "filling");
  const days = fill(rig);
  assert.ok(Math.abs(days - (expected ?? 0)) <= days / 5, `${days} days, not ${expected}`);

  const large = rigOf(t, 2_000);
  large.runDays(3);
  assert.equal(large.recorder.space.document().outlook, "enough");
});
