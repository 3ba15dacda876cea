import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "#base/time/time";
import { writeSeries } from "#demo/past";
import { readRows } from "#office/history/rows";
import { bucketOf } from "#office/history/storage/bucket";
import { spanStart } from "#office/history/storage/tiers";
import { folder } from "../../support/cli-harness.ts";
import { idOf } from "../../support/example-views.ts";
import { HistoryFixture, START_MS } from "./history-fixture.ts";

test("rows last an hour where the minutes have expired, and no time counts twice", async (context) => {
  const path = join(folder(context), "history.db");
  const subject = { room: "lab", kind: "temperature" } as const;
  const dayMs = spanStart("hour", START_MS) - 5 * DAY_MS;
  // Two sensors measure from 22:00 until 02:00.
  const firstMs = dayMs + 22 * HOUR_MS;
  const readings = Array.from({ length: 240 }, (_, at) => bucketOf(firstMs + at * MINUTE_MS, at));
  const series = { ...subject, origin: idOf(1), holdMs: MINUTE_MS, readings };
  writeSeries(
    path,
    ["desk", "wall"].map((sensor) => ({ ...series, sensor })),
    START_MS,
  );

  const { file, recorder, charts } = new HistoryFixture(path);
  context.after(() => file.close());
  file.commit({ drop: [1, 2].map((series) => ({ series, tier: "minute", startMs: dayMs })) });
  recorder.load();

  const readMinutes = async (fromMs: number, stepMs: number) => {
    const minutes: number[] = [];
    for await (const rows of readRows(charts, { ...subject, fromMs, toMs: START_MS, stepMs })) {
      minutes.push(...rows.map(({ coveredMs }) => coveredMs / MINUTE_MS));
    }
    return minutes;
  };

  // The last reading stays valid for three more minutes.
  assert.deepEqual(await readMinutes(0, MINUTE_MS), [60, 60, ...Array(123).fill(1)]);
  assert.deepEqual(await readMinutes(0, DAY_MS), [120, 123]);
  const halfHourMs = HOUR_MS / 2;
  assert.deepEqual(
    await readMinutes(firstMs + halfHourMs, halfHourMs),
    [30, 60, 30, 30, 30, 30, 3],
  );
});
