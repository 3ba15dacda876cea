import assert from "node:assert/strict";
import test from "node:test";
import fc from "fast-check";
import type { NodeId } from "#base/id";
import {
  buildNextRecord,
  chooseAnnouncer,
  currentRecords,
  listAnnouncedTopics,
  type RecordOfPi,
  selectTopicsThatFit,
} from "#integrations/announcements";
import { announcedTable, REPLACED_MAX } from "#integrations/tables";
import { VALUE_BYTES_MAX } from "#mesh/protocol/replica/entry";
import { idOf } from "../support/example-views.ts";

const ALL = [1, 2, 3, 4].map(idOf).sort();

/** Pis that decide in turn. `seen` are the Pis whose records they have. */
class Mesh {
  records: RecordOfPi[] = [];
  /** The announcing Pi of each announcement. */
  readonly sent: NodeId[] = [];
  private writes = 0;

  update(online: readonly NodeId[], topics: readonly string[], seen = online): void {
    for (const self of online) {
      const known = this.records.filter(({ by }) => seen.includes(by));
      const others = this.records.filter(({ by }) => by !== self);
      if (!currentRecords(known).some(({ by }) => by === self)) this.records = others;
      const told = listAnnouncedTopics(known);
      const begun = topics.filter((topic) => !told.includes(topic));
      const ended = told.filter((topic) => !topics.includes(topic));
      if (chooseAnnouncer(known, online) !== self || begun.length + ended.length === 0) continue;
      if (begun.length > 0) this.sent.push(self);
      const record = buildNextRecord(known, { begun, ended }, ++this.writes / 1_000);
      this.records = [...others, { ...record, by: self }];
    }
  }
}

test("each new episode is announced once, also while the first announcer is offline", () => {
  const mesh = new Mesh();
  mesh.update(ALL, ["hot"]);
  const left = ALL.filter((id) => id !== mesh.sent[0]);
  mesh.update(left, ["hot"], ALL);
  assert.equal(mesh.sent.length, 1);
  for (const times of [2, 3]) {
    for (const topics of [[], ["hot"], ["hot"]]) mesh.update(left, topics, ALL);
    assert.equal(mesh.sent.length, times);
  }
  mesh.update(ALL, ["hot", "cold"]);
  assert.deepEqual(mesh.sent, [ALL[0], ALL[1], ALL[1], ALL[1]], "it does not take over again");
  assert.equal(chooseAnnouncer(mesh.records, []), undefined);
});

test("two halves announce once each, and not again after they have merged", () => {
  const mesh = new Mesh();
  mesh.update(ALL.slice(0, 2), ["hot", "left"]);
  mesh.update(ALL.slice(2), ["hot", "right"]);
  mesh.update(ALL, ["hot", "left", "right"]);
  assert.equal(mesh.sent.length, 2);
});

test("any order of updates, splits and crashes ends with one empty record at most", () => {
  const step = fc.tuple(fc.subarray(["hot", "cold"]), fc.subarray(ALL), fc.subarray(ALL));
  fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
      const mesh = new Mesh();
      for (const [topics, online, more] of steps) mesh.update(online, topics, [...online, ...more]);
      for (let round = 0; round < 4; round++) mesh.update(ALL, []);
      assert.deepEqual(listAnnouncedTopics(mesh.records), []);
      const before = mesh.sent.length;
      for (let round = 0; round < 3; round++) mesh.update(ALL, ["hot"]);
      assert.deepEqual([mesh.sent.length, mesh.records.length], [before + 1, 1]);
    }),
  );
});

test("the largest record fits into an entry", () => {
  const many = Array.from({ length: 1_000 }, (_, at) => `pi/${at}/offline`);
  const topics = selectTopicsThatFit([], many);
  assert.ok(topics.length > 300 && topics.length < many.length);
  assert.deepEqual(selectTopicsThatFit(topics, ["pi/1000/offline"]), []);
  const replaces = Array<number>(REPLACED_MAX).fill(2 ** 32);
  assert.ok(announcedTable.encode({ id: 2 ** 32, replaces, topics }).length <= VALUE_BYTES_MAX);
});
