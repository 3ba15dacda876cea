import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { DIRECT_BYTES_MAX } from "#mesh/protocol/overlay/parameters";
import { decodeManifest, encodeManifest } from "#office/history/exchange/manifest";
import { decodeHistoryMessage, encodeHistoryMessage } from "#office/history/exchange/messages";
import { Publisher } from "#office/history/exchange/publisher";
import { SegmentServer } from "#office/history/exchange/segment-server";
import { decodeJournal } from "#office/history/readings";
import { Slices, type Steps } from "#office/history/slices";
import { BUCKETS_MAX, SEGMENT_BYTES_MAX } from "#office/history/storage/segment";
import { SegmentStore } from "#office/history/storage/segment-store";
import { SERIES_PER_ORIGIN_MAX } from "#office/history/storage/series-index";
import { simHash } from "../../simulator/trust.ts";
import { MemoryOffice } from "../../support/memory-office.ts";
import { HistoryFixture, HOUR_MS, readingEntry, START_MS } from "./history-fixture.ts";

const SENSORS = Array.from({ length: SERIES_PER_ORIGIN_MAX }, (_, index) => `s${index}`);

function fixtureIn(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-limits-"));
  const fixture = new HistoryFixture(join(folder, "history.db"));
  context.after(() => {
    fixture.file.close();
    rmSync(folder, { recursive: true });
  });
  const measure = (sensors: readonly string[], atMs = fixture.clock.wallMs()) =>
    fixture.recorder.record(sensors.map((sensor) => readingEntry(fixture.self, atMs, 21, sensor)));
  return { fixture, measure };
}

test("series that have ended make room for new ones, and others stay", (context) => {
  const { fixture, measure } = fixtureIn(context);
  measure(SENSORS);
  assert.deepEqual([...fixture.limits], []);

  measure(["new"]);
  assert.deepEqual([...fixture.limits], ["too-many-series"]);

  for (const sensor of SENSORS.slice(1, 500)) fixture.ended.add(sensor);
  fixture.clock.advance(HOUR_MS);
  fixture.runJobs();
  measure(["new"]);
  fixture.recorder.flush();

  const stored = fixture.file.series().map(({ name }) => name.sensor);
  assert.deepEqual(stored, ["s0", ...SENSORS.slice(142), "new"], "no more go than necessary");
  assert.deepEqual(
    fixture.file.heads({ series: 2, tier: "raw", fromMs: 0, toMs: 2 * START_MS }),
    [],
  );
  assert.deepEqual([...fixture.limits], ["too-many-series", "history-deleted"]);
});

test("too many readings and too many open hours are reported", (context) => {
  const { fixture, measure } = fixtureIn(context);
  for (let offsetMs = 0; offsetMs < BUCKETS_MAX; offsetMs++) measure(["fast"], START_MS + offsetMs);
  for (let hour = 0; hour < 26; hour++) measure(["lost"], START_MS + hour * HOUR_MS);
  assert.deepEqual([...fixture.limits], []);

  measure(["fast"], START_MS + BUCKETS_MAX);
  measure(["lost"], START_MS + 26 * HOUR_MS);
  assert.deepEqual([...fixture.limits], ["history-flooded", "history-has-gaps"]);
});

test("the manifest and open hours of a Pi with the maximum number of series fit into messages", (context) => {
  const { fixture, measure } = fixtureIn(context);
  measure(SENSORS);
  const span = { origin: fixture.self, tier: "raw", startMs: START_MS } as const;
  const manifest = encodeManifest({ ...span, parts: SENSORS.map(() => new Uint8Array(32)) });
  assert.ok(manifest.length <= SEGMENT_BYTES_MAX && decodeManifest(manifest).ok);

  const segments = new SegmentStore(fixture.file, simHash);
  const server = new SegmentServer(fixture.recorder.index, fixture.file, segments, simHash);
  const request = { type: "request", nonce: 1, wanted: "unsealed", hashes: [], skip: 0 } as const;
  const reply = encodeHistoryMessage(server.answer({ ...span, ...request }));
  assert.ok(reply.length <= DIRECT_BYTES_MAX && decodeHistoryMessage(reply).ok);
});

test("a busy office's journal drops an hour as soon as that hour is closed", (context) => {
  const { fixture, measure } = fixtureIn(context);
  const sensors = SENSORS.slice(0, 30);
  const measureSeconds = (count: number) => {
    const fromMs = fixture.clock.wallMs();
    for (let second = 0; second < count; second++) measure(sensors, fromMs + second * 1_000);
  };

  measureSeconds(1_000);
  fixture.clock.advance(HOUR_MS);
  measureSeconds(70);
  fixture.recorder.flush();

  fixture.runJobs();
  assert.equal(fixture.file.journal().flatMap(decodeJournal).length, 70 * sensors.length);
});

test("the server lists a span's segments only once, however many requests fetch them", (context) => {
  const { fixture, measure } = fixtureIn(context);
  measure(SENSORS.slice(0, 100));
  fixture.clock.advance(HOUR_MS);
  fixture.runJobs();

  const segments = new SegmentStore(fixture.file, simHash);
  const server = new SegmentServer(fixture.recorder.index, fixture.file, segments, simHash);
  const span = { origin: fixture.self, tier: "raw", startMs: START_MS } as const;
  const { parts } = server.manifest(span);

  const { mock } = context.mock.method(fixture.file, "heads");
  const request = { ...span, type: "request", nonce: 1, wanted: "segments", skip: 0 } as const;
  for (const hash of parts) {
    assert.equal(server.answer({ ...request, hashes: [hash] }).bodies.length, 1);
  }
  assert.equal(mock.callCount(), 100);
});

test("an hour is published once, after it has been closed in all of its series", async (context) => {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab-pi", "lab");
  for (const sensor of SENSORS.slice(0, 100)) pi.measure(20, { sensor });
  await office.run(2_000);

  // Pause after each series, as a slow Pi does, so that closing the hour takes several checks.
  function runSlowly(job: Steps): void {
    if (!job.next().done) pi.context.timers.set(100, () => runSlowly(job));
  }
  context.mock.method(Slices.prototype, "run", runSlowly);
  const { mock } = context.mock.method(Publisher.prototype, "publish");
  pi.host.parts.clock.step(HOUR_MS);
  await office.run(20_000);

  assert.equal(mock.calls.flatMap(({ arguments: [spans] }) => spans ?? []).length, 1);
});

test("an hour is published again when one of its series is deleted", (context) => {
  const { fixture, measure } = fixtureIn(context);
  measure(SENSORS);
  fixture.clock.advance(HOUR_MS);
  fixture.runJobs();
  fixture.changed.clear();

  fixture.ended.add("s0");
  measure(["s1"]);
  fixture.clock.advance(HOUR_MS);
  fixture.runJobs();
  assert.equal(fixture.changed.size, 2, "the new hour, and the one before");
});

test("each run of the background jobs checks a few series, and later runs check the rest", (context) => {
  const { fixture, measure } = fixtureIn(context);
  const { mock } = context.mock.method(fixture.file, "unrolled");
  const seen = () => new Set(mock.calls.map(({ arguments: [series] }) => series)).size;
  measure(SENSORS.slice(0, 100));
  fixture.clock.advance(HOUR_MS);
  fixture.runJobs();
  assert.ok(seen() < 50, `${seen()} series`);

  for (let count = 0; count < 3; count++) fixture.runJobs();
  assert.equal(seen(), 100);
});
