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

const ALL_PIS = [1, 2, 3, 4].map(idOf).sort();

/** A model of Pis that decide, one after the other, whether to send an announcement. */
class Mesh {
  records: RecordOfPi[] = [];
  /** The announcing Pi of each announcement. */
  readonly sent: NodeId[] = [];
  private writes = 0;

  /** Lets each online Pi react to the current topics. It only has the records of the `seen` Pis. */
  update(online: readonly NodeId[], topics: readonly string[], seen = online): void {
    for (const self of online) {
      const known = this.records.filter(({ by }) => seen.includes(by));
      const others = this.records.filter(({ by }) => by !== self);
      if (!currentRecords(known).some(({ by }) => by === self)) this.records = others;
      const announced = listAnnouncedTopics(known);
      const begun = topics.filter((topic) => !announced.includes(topic));
      const ended = announced.filter((topic) => !topics.includes(topic));
      if (chooseAnnouncer(known, online) !== self || begun.length + ended.length === 0) continue;

      if (begun.length > 0) this.sent.push(self);
      const record = buildNextRecord(known, { begun, ended }, ++this.writes / 1_000);
      this.records = [...others, { ...record, by: self }];
    }
  }
}

test("each new episode is announced once, even while the first announcer is offline", () => {
  const mesh = new Mesh();
  mesh.update(ALL_PIS, ["hot"]);
  const left = ALL_PIS.filter((id) => id !== mesh.sent[0]);
  mesh.update(left, ["hot"], ALL_PIS);
  assert.equal(mesh.sent.length, 1);

  for (const times of [2, 3]) {
    for (const topics of [[], ["hot"], ["hot"]]) mesh.update(left, topics, ALL_PIS);
    assert.equal(mesh.sent.length, times);
  }

  mesh.update(ALL_PIS, ["hot", "cold"]);
  assert.deepEqual(
    mesh.sent,
    [ALL_PIS[0], ALL_PIS[1], ALL_PIS[1], ALL_PIS[1]],
    "it does not take over again",
  );
  assert.equal(chooseAnnouncer(mesh.records, []), undefined);
});

test("each side of a network partition announces once, and not again after merging", () => {
  const mesh = new Mesh();
  mesh.update(ALL_PIS.slice(0, 2), ["hot", "left"]);
  mesh.update(ALL_PIS.slice(2), ["hot", "right"]);
  mesh.update(ALL_PIS, ["hot", "left", "right"]);
  assert.equal(mesh.sent.length, 2);
});

test("the records converge after any sequence of updates, partitions and crashes", () => {
  const step = fc.tuple(fc.subarray(["hot", "cold"]), fc.subarray(ALL_PIS), fc.subarray(ALL_PIS));
  fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
      const mesh = new Mesh();
      for (const [topics, online, more] of steps) mesh.update(online, topics, [...online, ...more]);
      for (let round = 0; round < 4; round++) mesh.update(ALL_PIS, []);
      assert.deepEqual(listAnnouncedTopics(mesh.records), []);

      const before = mesh.sent.length;
      for (let round = 0; round < 3; round++) mesh.update(ALL_PIS, ["hot"]);
      assert.deepEqual([mesh.sent.length, mesh.records.length], [before + 1, 1]);
    }),
  );
});

test("the largest record fits into an entry", () => {
  const many = Array.from({ length: 1_000 }, (_, index) => `pi/${index}/offline`);
  const topics = selectTopicsThatFit([], many);
  assert.ok(topics.length > 300 && topics.length < many.length);
  assert.deepEqual(selectTopicsThatFit(topics, ["pi/1000/offline"]), []);

  const replaces = Array<number>(REPLACED_MAX).fill(2 ** 32);
  assert.ok(announcedTable.encode({ id: 2 ** 32, replaces, topics }).length <= VALUE_BYTES_MAX);
});
