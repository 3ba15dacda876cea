// Checks the merge of fields against a model that simply remembers every edit, and who has seen it.

import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import * as v from "valibot";
import { type Values, valueAt, withValue } from "#base/settings/values";
import { nameKey } from "#mesh/tables/keys";
import { lwwMap } from "#mesh/tables/lww-map";
import { writeRecord } from "#mesh/tables/lww-map-write";
import { meet, Site } from "../../support/office-site.ts";

const KEY = "thing";
const FIELDS = ["name", "offsets.co2", "offsets.humidity"];
const YEAR_MS = 365 * 86_400_000;
const RUNS = { numRuns: Number(process.env.LAW_RUNS ?? 100) };

const table = lwwMap<string, Values>({
  name: "example",
  key: nameKey,
  schema: v.record(v.string(), v.unknown()),
  hasFields: () => true,
  example: { key: KEY, value: {} },
});

/** Returns three Pis that know the same row. The clock of the last Pi is a year ahead. */
function createSites(row: Values = {}): [Site, Site, Site] {
  const sites: [Site, Site, Site] = [new Site(1, "a"), new Site(2, "b"), new Site(3, "c", YEAR_MS)];
  table.set(sites[0].at(0), KEY, row);
  meet(sites, 0);
  return sites;
}

function edit(site: Site, nowMs: number, field: string, value: unknown): void {
  const row = withValue(table.get(site.replica, KEY) ?? {}, field.split("."), value);
  assert.ok(table.set(site.at(nowMs), KEY, row).ok);
}

function outcomeOn({ replica }: Site) {
  const lost = table.conflicts(replica).map((conflict) => conflict.lost.value);
  return { row: table.get(replica, KEY), lost };
}

const place = fc.constantFrom(0, 1, 2);
const step = fc.oneof(
  fc.record({ at: place, field: fc.constantFrom(...FIELDS) }),
  fc.record({ at: place, from: place }),
);

test("each edit is in effect or shown as lost, unless a later edit has replaced it", async () => {
  const law = fc.property(fc.array(step, { maxLength: 20, size: "max" }), (steps) => {
    const sites = createSites();
    // An edit's value is the number of its step, which also identifies the edit.
    const known: [number[], number[], number[]] = [[], [], []];
    const unreplaced = new Map<number, string>();

    for (const [number, next] of steps.entries()) {
      if ("from" in next) {
        sites[next.at].hear(sites[next.from], number);
        known[next.at] = [...new Set([...known[next.at], ...known[next.from]])];
        continue;
      }

      edit(sites[next.at], number, next.field, number);
      for (const seen of known[next.at]) {
        if (unreplaced.get(seen) === next.field) unreplaced.delete(seen);
      }
      unreplaced.set(number, next.field);
      known[next.at].push(number);
    }
    meet(sites, steps.length);

    const { row, lost } = outcomeOn(sites[0]);
    const inEffect = FIELDS.flatMap((field) => valueAt(row, field.split(".")) ?? []);
    assert.equal(inEffect.length, new Set(unreplaced.values()).size);
    assert.deepEqual([...inEffect, ...lost].sort(), [...unreplaced.keys()].sort());
    for (const site of sites) assert.deepEqual(outcomeOn(site), { row, lost });
  });
  await fc.assert(law, RUNS);
});

test("the later of two concurrent edits of a field wins, whichever Pi made it", () => {
  for (const [early, late] of [
    [0, 1],
    [1, 0],
  ] as const) {
    const sites = createSites({ name: "Old" });
    // More edits give a higher version, which must not count for more than the time.
    edit(sites[early], 1, "name", "Draft");
    edit(sites[early], 2, "name", "Earlier");
    edit(sites[late], 3, "name", "Later");
    meet(sites, 4);

    assert.deepEqual(outcomeOn(sites[2]), { row: { name: "Later" }, lost: ["Earlier"] });
  }
});

test("the later of two concurrent creations wins as a whole", () => {
  const sites = [new Site(1, "a"), new Site(2, "b")] as const;
  edit(sites[0], 1, "name", "Earlier");
  edit(sites[0], 3, "room", "lab");
  edit(sites[1], 2, "name", "Later");
  meet(sites, 4);

  const lost = [{ name: "Earlier", room: "lab" }];
  assert.deepEqual(outcomeOn(sites[0]), { row: { name: "Later" }, lost });
});

test("deleting a row wins over a later concurrent edit or creation", () => {
  const sites = createSites({ name: "Old" });
  const newcomer = new Site(4, "d");
  table.set(sites[0].at(1), KEY, undefined);
  edit(sites[1], 2, "name", "Edited");
  edit(newcomer, 3, "name", "Created");
  meet([...sites, newcomer], 4);

  assert.deepEqual(
    sites.map((site) => outcomeOn(site).row),
    [undefined, undefined, undefined],
  );
});

test("concurrent edits that set the same value are no conflict", () => {
  const [first, second] = createSites();
  edit(first, 1, "name", "Same");
  edit(second, 2, "name", "Same");
  meet([first, second], 3);

  assert.deepEqual(outcomeOn(first), { row: { name: "Same" }, lost: [] });
});

test("removing a field wins over a later concurrent change to it", () => {
  const [first, second] = createSites({ name: "A", floor: "1" });
  edit(first, 1, "floor", undefined);
  edit(second, 2, "floor", "2");
  meet([first, second], 3);

  assert.deepEqual(outcomeOn(first), { row: { name: "A" }, lost: ["2"] });
});

test("a plain value and a mapping in the same field are a conflict", () => {
  const [first, second] = createSites();
  edit(first, 1, "counts.co2", true);
  edit(second, 2, "counts", false);
  meet([first, second], 3);

  assert.deepEqual(outcomeOn(first), { row: { counts: false }, lost: [true] });
});

test("an edit of a deleted row doesn't pass to a new row with the same key", () => {
  const [first, second] = createSites({ name: "Old" });
  table.set(first.at(1), KEY, undefined);
  table.set(first.at(2), KEY, { name: "New" });
  edit(second, 3, "room", "lab");
  meet([first, second], 4);

  assert.deepEqual(outcomeOn(second), { row: { name: "New" }, lost: ["lab"] });
});

test("a row with more edits than fit into an entry can still be written", () => {
  const [first, second] = createSites();
  const row = Object.fromEntries(Array.from({ length: 200 }, (_, at) => [`field-${at}`, at]));
  edit(second, 1, "room", "lab");
  assert.ok(table.set(first.at(2), KEY, row).ok);
  meet([first, second], 3);

  assert.deepEqual(outcomeOn(second), { row, lost: ["lab"] });
});

test("a deletion that lost in version 0.5.0 doesn't remove the row after an update", () => {
  const sites = [new Site(1, "a"), new Site(2, "b")] as const;
  const order = { version: 1, counter: 0, seen: [], below: 0, itemChanges: [] };
  sites[0].write(table.entryKey(KEY), writeRecord.encode({ ...order, wallMs: 1, json: "{}" }), 1);
  sites[1].write(table.entryKey(KEY), writeRecord.encode({ ...order, wallMs: 2 }), 2);
  meet(sites, 3);

  assert.deepEqual(outcomeOn(sites[0]), { row: {}, lost: [undefined] });
});
