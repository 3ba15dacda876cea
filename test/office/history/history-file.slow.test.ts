import assert from "node:assert/strict";
import {
  copyFileSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import type { NodeId } from "#base/id";
import { err } from "#base/result";
import { bucketOf } from "#office/history/storage/bucket";
import type { HistoryFile } from "#office/history/storage/file-port";
import { SeriesIndex } from "#office/history/storage/series-index";
import { idOf } from "../../support/example-views.ts";
import { HistoryFixture, HOUR_MS, MINUTE_MS, readingEntry, START_MS } from "./history-fixture.ts";

const OTHER = idOf(2);
const DAY_MS = 24 * HOUR_MS;

function tempHistoryPath(context: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-history-"));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  return join(folder, "history.db");
}

test("readings on the disk survive a kill, in closed hours and in the open one", async (t) => {
  const filePath = tempHistoryPath(t);
  const fixture = new HistoryFixture(filePath);
  const endMs = START_MS + 3 * HOUR_MS + 30 * MINUTE_MS;
  fixture.run(endMs, fixture.self, OTHER);
  const before = await fixture.chart(START_MS, endMs, MINUTE_MS);
  assert.equal(before.length, 210);

  // Copy the files as a kill would leave them: still open, and with a write-ahead log.
  for (const end of ["", "-wal"]) copyFileSync(filePath + end, `${filePath}.killed${end}`);
  fixture.file.close();

  const again = new HistoryFixture(`${filePath}.killed`);
  assert.deepEqual(await again.chart(START_MS, endMs, MINUTE_MS), before);
  again.file.close();
});

test("a replaced Pi's last value never hides its replacement's, even after both are removed", async (t) => {
  const fixture = new HistoryFixture(tempHistoryPath(t));
  const second = idOf(3);
  const minutes = [
    [OTHER, 17],
    [second, 24],
    [second, 25],
  ] as const;
  for (const [origin, value] of minutes) {
    fixture.recorder.record([readingEntry(origin, fixture.clock.wallMs(), value)]);
    fixture.clock.advance(MINUTE_MS);
  }

  for (const [node, minutes] of [
    [OTHER, 1],
    [second, 3],
  ] as const) {
    fixture.removed.set(node, START_MS + minutes * MINUTE_MS);
    const points = await fixture.chart(START_MS, START_MS + 3 * MINUTE_MS, MINUTE_MS / 2);
    assert.deepEqual(
      points.map(({ mean }) => mean),
      [17, 17, 24, 24, 25, 25],
    );
  }
  fixture.file.close();
});

test("roll-ups remain after readings are deleted, and a wrong clock deletes nothing", async (t) => {
  const fixture = new HistoryFixture(tempHistoryPath(t));
  fixture.run(START_MS + 3 * DAY_MS + HOUR_MS, fixture.self, OTHER);
  const hours = async () => await fixture.chart(START_MS, START_MS + 3 * DAY_MS, HOUR_MS);
  const drawn = await hours();
  assert.equal(drawn.length, 72);
  assert.deepEqual([drawn[0]?.min, drawn[0]?.max], [20, 26]);

  const raw = (series: number) => {
    const range = { series, tier: "raw", fromMs: 0, toMs: Number.MAX_SAFE_INTEGER } as const;
    return fixture.file.heads(range);
  };
  assert.equal(raw(1).length, 48);
  // For the first day, the raw readings are gone, but the minute roll-ups remain.
  const first = await fixture.chart(START_MS, START_MS + HOUR_MS, MINUTE_MS);
  assert.equal(first.length, 60);

  // A clock that is 12 years ahead for a while must not make other readings too old.
  const farMs = Date.UTC(2038, 0, 19);
  fixture.recorder.record([readingEntry(OTHER, farMs, 21), readingEntry(OTHER, farMs + 5, 22)]);
  fixture.runJobs();
  fixture.run(START_MS + 3 * DAY_MS + 3 * HOUR_MS, fixture.self, OTHER);
  assert.deepEqual(await hours(), drawn);
  assert.equal((await fixture.chart(farMs, farMs + HOUR_MS, HOUR_MS)).length, 1);
  fixture.file.close();
});

test("the last day of a series that has ended is rolled up too, for other Pis to fetch", (t) => {
  const fixture = new HistoryFixture(tempHistoryPath(t));
  fixture.run(START_MS + MINUTE_MS, fixture.self);
  for (const hours of [2, 22, 240]) {
    fixture.clock.advance(hours * HOUR_MS);
    for (let run = 0; run < 3; run++) fixture.runJobs();
  }

  const tiers = (["minute", "hour"] as const).map(
    (tier) => fixture.file.heads({ series: 1, tier, fromMs: 0, toMs: START_MS + DAY_MS }).length,
  );
  fixture.file.close();
  assert.deepEqual(tiers, [1, 1]);
});

test("readings of Pis whose clocks say 1970 or 2038 appear in today's chart", async (t) => {
  for (const wrongWallMs of [Date.UTC(1970, 0, 1, 0, 5), Date.UTC(2038, 0, 19)]) {
    const fixture = new HistoryFixture(tempHistoryPath(t));
    for (let minute = 0; minute < 90; minute++) {
      fixture.recorder.record([
        readingEntry(OTHER, wrongWallMs + minute * MINUTE_MS, 20 + minute / 10),
      ]);
      fixture.clock.advance(MINUTE_MS);
      fixture.runJobs();
    }

    const drawn = await fixture.chart(START_MS, START_MS + 90 * MINUTE_MS, 10 * MINUTE_MS);
    assert.deepEqual(
      drawn.map(({ min, max }) => [min, max]),
      Array.from({ length: 9 }, (_, index) => [20 + index, 20 + index + 0.9]),
    );

    // Old readings that arrive all at once keep their time.
    const late = START_MS - 3 * HOUR_MS;
    const past = [0, 1, 2].map((minute) => readingEntry(idOf(3), late + minute * MINUTE_MS, 10));
    fixture.recorder.record(past);
    const before = await fixture.chart(late, late + 3 * MINUTE_MS, MINUTE_MS);
    assert.equal(before.length, 3);
    fixture.file.close();
  }
});

test("a damaged file is moved away, and the new one contains the readings in memory", async (t) => {
  const filePath = tempHistoryPath(t);
  const fixture = new HistoryFixture(filePath);
  const nowMs = START_MS + 2 * HOUR_MS + 20 * MINUTE_MS;
  fixture.run(nowMs, fixture.self);
  fixture.file.close();

  const bytes = readFileSync(filePath);
  writeFileSync(filePath, bytes.fill(0xa5, 0, 2_048));
  const again = new HistoryFixture(filePath);
  again.clock.advance(nowMs - START_MS);
  again.run(nowMs + 10 * MINUTE_MS, again.self);

  assert.ok(existsSync(`${filePath}.corrupt-1`));
  assert.ok(again.logged.some((line) => /history was damaged/.test(line)));
  assert.equal(again.file.state().failure, undefined);
  const drawn = await again.chart(nowMs, nowMs + 10 * MINUTE_MS, MINUTE_MS);
  assert.equal(drawn.length, 10);
  again.file.close();
});

test("a flipped bit in the journal discards its block instead of producing a wrong reading", (t) => {
  const filePath = tempHistoryPath(t);
  const { file } = new HistoryFixture(filePath);
  const damaged = Buffer.from("first block");
  const intact = Buffer.from("second block");
  for (const append of [damaged, intact]) file.commit({ append });
  file.close();

  writeFileSync(filePath, readFileSync(filePath, "latin1").replace("first", "girst"), "latin1");
  const again = new HistoryFixture(filePath).file;
  assert.deepEqual(again.journal(), [new Uint8Array(intact)]);
  again.close();
});

test("a file that can't be read at the start keeps its readings", async (t) => {
  const filePath = tempHistoryPath(t);
  const THIRD = idOf(3);
  const fixture = new HistoryFixture(filePath);
  const half = START_MS + 30 * MINUTE_MS;
  fixture.run(half, fixture.self, OTHER);
  const before = await fixture.chart(START_MS, half, MINUTE_MS);
  fixture.file.close();

  // A database with a write-ahead log can't be opened on a read-only SD card.
  let disk: "broken" | "working" = "broken";
  const broken = new HistoryFixture(filePath, 2 ** 30, (file) => {
    const series = () => (disk === "broken" ? [] : file.series());
    const state = () => ({
      ...file.state(),
      ...(disk === "broken" && { failure: "read-only" as const }),
    });
    const changed: Partial<HistoryFile> = { series, state };
    return new Proxy(file, {
      get: (real, name: keyof HistoryFile) => changed[name] ?? real[name].bind(real),
    });
  });

  broken.clock.advance(30 * MINUTE_MS);
  broken.run(half + 5 * MINUTE_MS, THIRD);
  disk = "working";
  broken.run(half + 10 * MINUTE_MS, broken.self, OTHER, THIRD);
  broken.file.close();

  const again = new HistoryFixture(filePath);
  again.clock.advance(40 * MINUTE_MS);
  assert.deepEqual(await again.chart(START_MS, half, MINUTE_MS), before);
  const origins = [...again.recorder.index.all()].map(({ name }) => name.origin);
  assert.deepEqual(origins.sort(), [again.self, OTHER, THIRD].sort());
  again.file.close();
});

test("a file that can't be created at the start is created later", async (t) => {
  let disk: "broken" | "working" = "broken";
  let failure: "read-only" | undefined = "read-only";
  const fixture = new HistoryFixture(tempHistoryPath(t), 2 ** 30, (file) => {
    const changed: Partial<HistoryFile> = {
      series: () => (disk === "broken" ? [] : file.series()),
      state: () => ({ ...file.state(), failure }),
      // Only a write shows that the disk works again.
      commit: (batch) => {
        if (disk === "broken") return err("read-only");
        failure = undefined;
        return file.commit(batch);
      },
    };
    return new Proxy(file, {
      get: (real, name: keyof HistoryFile) => changed[name] ?? real[name].bind(real),
    });
  });

  fixture.run(START_MS + 5 * MINUTE_MS, OTHER);
  disk = "working";
  fixture.run(START_MS + 10 * MINUTE_MS, OTHER);
  assert.equal(failure, undefined);
  fixture.run(START_MS + 15 * MINUTE_MS, OTHER);
  assert.equal([...fixture.recorder.index.all()].length, 1);
  fixture.file.close();
});

test("a Pi with a wrong clock can't fill the memory with open hours, or push out real ones", (t) => {
  const fixture = new HistoryFixture(tempHistoryPath(t));
  const openHours = () => [...fixture.recorder.index.all()].flatMap(({ open }) => [...open]).length;
  const future = Array.from({ length: 100 }, (_, index) => START_MS + (1_000 - index) * DAY_MS);
  fixture.recorder.record(future.map((atMs) => readingEntry(idOf(3), atMs, 20)));
  assert.equal(openHours(), 26);

  fixture.run(START_MS + 30 * MINUTE_MS, OTHER);
  for (let index = 0; index < 2_000; index++) {
    const origin = idOf(2 + (index % 10));
    const sensor = index === 0 ? "climate" : `invented-${index}`;
    const series = { origin, sensor, kind: "temperature", room: "lab" } as const;
    for (const startMs of future.slice(0, 30)) {
      const buckets = [bucketOf(startMs, 1)];
      fixture.recorder.addFromPeer({ series, tier: "raw", startMs, holdMs: 1, buckets });
    }
  }
  assert.ok(openHours() < 17_000, `${openHours()} open hours`);

  fixture.clock.advance(30 * MINUTE_MS);
  fixture.recorder.record([readingEntry(OTHER, START_MS + HOUR_MS, 20)]);
  const [real] = fixture.recorder.index.ofOrigin(OTHER);
  const sizes = [START_MS, START_MS + HOUR_MS].map((atMs) => real?.open.get(atMs)?.size);
  assert.deepEqual(sizes, [30, 1]);
  fixture.file.close();
});

test("forged readings and series can't use up the space for signed readings", (t) => {
  const fixture = new HistoryFixture(tempHistoryPath(t));
  const invent = (origin: NodeId, sensor: string, count: number) =>
    fixture.recorder.addFromPeer({
      series: { origin, sensor, kind: "temperature", room: "lab" },
      tier: "raw",
      startMs: START_MS,
      holdMs: 1,
      buckets: Array.from({ length: count }, (_, index) => bucketOf(START_MS + index + 1, 1)),
    });

  invent(OTHER, "climate", 3_600);
  for (let index = 0; index < 40 * 256; index++)
    invent(idOf(3 + (index % 40)), `invented-${index}`, 1);

  const signed = (origin: NodeId) => {
    const hour = () =>
      fixture.recorder.index
        .ofOrigin(origin)
        .find(({ name }) => name.sensor === "climate")
        ?.open.get(START_MS);
    const before = hour()?.size ?? 0;
    fixture.recorder.record([readingEntry(origin, START_MS + MINUTE_MS, 20)]);
    return (hour()?.size ?? 0) - before;
  };
  assert.deepEqual([OTHER, idOf(3), idOf(99)].map(signed), [1, 1, 1]);
  fixture.file.close();
});

test("a large office's signed readings leave space for missed readings from peers", () => {
  const index = new SeriesIndex(() => {});
  const nameOf = (number: number) =>
    ({
      origin: idOf(number % 200),
      sensor: `s${number}`,
      kind: "temperature",
      room: "lab",
    }) as const;

  for (let number = 0; number < 8_000; number++) {
    const state = index.find(nameOf(number));
    assert.ok(state);
    for (let step = 0; step < 180; step++) {
      index.add(state, { atMs: START_MS + step * 10_000, steps: 1, holdMs: 1 });
    }
  }

  assert.ok(index.findForUnsigned(nameOf(1), START_MS));
});
