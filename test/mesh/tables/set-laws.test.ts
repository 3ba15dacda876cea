// Checks the merge of a list's items against a model that remembers every addition and removal, and
// who has seen it.

import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import * as v from "valibot";
import { nameKey } from "#mesh/tables/keys";
import { lwwMap } from "#mesh/tables/lww-map";
import { TableSet } from "#mesh/tables/table-set";
import { meet, Site } from "../../support/office-site.ts";

const KEY = "thing";
const YEAR_MS = 365 * 86_400_000;
const RUNS = { numRuns: Number(process.env.LAW_RUNS ?? 100) };
const SEEDED_RUNS = { numRuns: Number(process.env.LAW_RUNS ?? 25), seed: 20 };

const declaration = {
  name: "example",
  key: nameKey,
  schema: v.object({ items: v.array(v.string()) }),
  example: { key: KEY, value: { items: [] } },
};
const setIn = () => ({ path: ["items"], min: 0, max: 256 });
const table = lwwMap({ ...declaration, setIn });
const tableWithFields = lwwMap({ ...declaration, setIn, hasFields: () => true });
/** The same table as version 0.8.0 declares it. */
const olderTable = lwwMap(declaration);

function createSites(map = table): [Site, Site, Site] {
  return [new Site(1, "a", 0, new TableSet([map])), new Site(2, "b"), new Site(3, "c", YEAR_MS)];
}

function outcomeOn({ replica }: Site, map = table) {
  const lost = map.conflicts(replica).map((conflict) => conflict.lost.value);
  return { items: map.get(replica, KEY)?.items.toSorted() ?? [], lost };
}

interface ItemEdit {
  readonly item: string;
  readonly isAddition: boolean;
  readonly seen: ReadonlySet<ItemEdit>;
}

/** An item is in the set if all of its edits that no later edit has seen are additions. */
function expectedItems(known: ReadonlySet<ItemEdit>): string[] {
  const edits = [...known];
  const latest = edits.filter(
    (edit) => !edits.some(({ item, seen }) => item === edit.item && seen.has(edit)),
  );
  const removed = latest.filter(({ isAddition }) => !isAddition).map(({ item }) => item);
  return [...new Set(latest.map(({ item }) => item))]
    .filter((one) => !removed.includes(one))
    .sort();
}

const place = fc.constantFrom(0, 1, 2);
const step = fc.oneof(
  fc.record({ at: place, toggled: fc.subarray(["w", "x", "y", "z"], { maxLength: 2 }) }),
  fc.record({ at: place, from: place }),
);

for (const [title, map] of Object.entries({ "a list": table, "a field": tableWithFields })) {
  test(`in ${title}, each Pi shows all additions and removals that it has heard of`, async () => {
    const law = fc.property(fc.array(step, { maxLength: 30, size: "max" }), (steps) => {
      const sites = createSites();
      const known = [new Set<ItemEdit>(), new Set<ItemEdit>(), new Set<ItemEdit>()] as const;
      if (map === tableWithFields) map.set(sites[0].at(0), KEY, { items: [] });
      meet(sites, 0);

      for (const [number, next] of steps.entries()) {
        const site = sites[next.at];
        const seen = new Set(known[next.at]);
        if ("from" in next) {
          site.hear(sites[next.from], number);
          for (const edit of known[next.from]) known[next.at].add(edit);
        } else {
          const before = expectedItems(seen);
          for (const item of next.toggled)
            known[next.at].add({ item, isAddition: !before.includes(item), seen });

          // The dashboard deletes a setting when its last item is removed.
          const items = expectedItems(known[next.at]);
          const isDeleted = items.length === 0 && map === table;
          assert.ok(map.set(site.at(number), KEY, isDeleted ? undefined : { items }).ok);
        }
        assert.deepEqual(outcomeOn(site, map).items, expectedItems(known[next.at]));
      }
      meet(sites, steps.length);

      const items = expectedItems(new Set(known.flatMap((edits) => [...edits])));
      for (const site of sites) {
        assert.deepEqual(outcomeOn(site, map), { items, lost: [] });
        assert.deepEqual(map.get(site.replica, KEY), map.get(sites[0].replica, KEY));
      }
    });
    await fc.assert(law, RUNS);
  });
}

/** Lets two Pis change a list that version 0.8.0 has stored. The second Pi writes later. */
function race(before: string[], first: string[], second: string[], secondTable = table) {
  const sites = createSites();
  olderTable.set(sites[0].at(0), KEY, { items: before });
  meet(sites, 0);

  assert.ok(table.set(sites[0].at(1), KEY, { items: first }).ok);
  assert.ok(secondTable.set(sites[1].at(2), KEY, { items: second }).ok);
  meet(sites, 3);
  return sites[2];
}

test("a list from version 0.8.0 is merged, while that version still shows a conflict", () => {
  const site = race(["x", "y"], ["y"], ["x", "y", "z"]);

  assert.deepEqual(outcomeOn(site), { items: ["y", "z"], lost: [] });
  assert.deepEqual(outcomeOn(site, olderTable).lost, [{ items: ["y"] }]);
});

test("a change through version 0.8.0 is a conflict, but doesn't undo the other change", () => {
  const addition = race(["x", "y"], ["y"], ["x", "y", "z"], olderTable);
  assert.deepEqual(outcomeOn(addition), { items: ["y", "z"], lost: [{ items: ["y"] }] });

  const removal = race(["x", "y"], ["x", "y", "z"], ["y"], olderTable);
  assert.deepEqual(outcomeOn(removal), { items: ["y", "z"], lost: [{ items: ["y", "x", "z"] }] });
});

test("a deletion through version 0.8.0 still removes the items that it had seen", () => {
  const sites = createSites();
  olderTable.set(sites[0].at(0), KEY, { items: ["x"] });
  meet(sites, 0);
  olderTable.set(sites[0].at(1), KEY, undefined);
  table.set(sites[1].at(2), KEY, { items: ["x", "y"] });
  meet(sites, 3);

  assert.deepEqual(outcomeOn(sites[2]).items, ["y"]);
});

test("a long list is merged, but a change of too many items at once is a conflict", () => {
  const many = Array.from({ length: 250 }, (_, at) => `holiday-${at}`);

  assert.equal(outcomeOn(race(many, [...many, "x"], [...many, "y"])).items.length, 252);
  assert.deepEqual(outcomeOn(race([], many, ["y"])).lost, [{ items: ["y", ...many] }]);
});

test("the items of two creations of a row with fields aren't mixed", () => {
  const sites = createSites();
  tableWithFields.set(sites[0].at(1), KEY, { items: ["x"] });
  tableWithFields.set(sites[1].at(2), KEY, { items: ["y"] });
  meet(sites, 3);

  const outcome = outcomeOn(sites[2], tableWithFields);
  assert.deepEqual(outcome, { items: ["y"], lost: [{ items: ["x"] }] });
});

/** Adds an item to the list on one Pi, or removes it if it is there. */
function toggle(site: Site, map: typeof table, item: string, nowMs: number): void {
  const before = outcomeOn(site, map).items;
  const items = before.includes(item) ? before.filter((one) => one !== item) : [...before, item];
  assert.ok(map.set(site.at(nowMs), KEY, { items }).ok);
}

for (const [title, map] of Object.entries({ "a list": table, "a field": tableWithFields })) {
  test(`in ${title} with 100 earlier edits, three Pis keep all of their items`, async () => {
    const steps = fc.array(fc.record({ at: place, from: fc.option(place, { freq: 2 }) }), {
      maxLength: 12,
      size: "max",
    });
    const law = fc.property(steps, (steps) => {
      const sites = createSites();
      const earlier = Array.from({ length: 100 }, (_, number) => `old-${number}`);
      // Ten writes fill the record of changes as well as a hundred do, and take less time.
      for (let count = 10; count <= earlier.length; count += 10)
        map.set(sites[0].at(0), KEY, { items: earlier.slice(0, count) });
      meet(sites, 0);

      for (const [number, { at, from }] of steps.entries()) {
        if (from !== null) sites[at].hear(sites[from], number);
        toggle(sites[at], map, `new-${number}`, number);
      }
      meet(sites, steps.length);

      const items = [...earlier, ...steps.map((_, number) => `new-${number}`)].sort();
      for (const site of sites) assert.deepEqual(outcomeOn(site, map), { items, lost: [] });
    });
    await fc.assert(law, SEEDED_RUNS);
  });

  test(`in ${title}, an old card keeps both its own edits and those that it had missed`, async () => {
    const toggles = (...items: string[]) =>
      fc.array(fc.constantFrom(...items), { minLength: 1, maxLength: 5 });
    const history = fc.record({
      before: toggles("w", "x", "y", "z"),
      missed: toggles("w", "x"),
      onOldCard: toggles("y", "z"),
      isEditedElsewhere: fc.boolean(),
      isRestarted: fc.boolean(),
      aheadMs: fc.constantFrom(0, -500),
    });
    const law = fc.property(history, ({ before, missed, onOldCard, ...more }) => {
      const [pi, other] = createSites(map);
      for (const item of ["first", ...before]) toggle(pi, map, item, 0);
      let oldCard = pi.copyCard(1, more.aheadMs);

      for (const item of missed) toggle(pi, map, item, 100);
      other.hear(pi, 100);
      if (more.isEditedElsewhere) toggle(other, map, "elsewhere", 150);

      for (const item of onOldCard) toggle(oldCard, map, item, 200);
      if (more.isRestarted) oldCard = oldCard.copyCard(250);
      oldCard.hear(other, 300);
      oldCard.mergeIncarnations(300);
      other.hear(oldCard, 300);

      const all = ["first", ...before, ...missed, ...onOldCard];
      if (more.isEditedElsewhere) all.push("elsewhere");
      const isPresent = (item: string) => all.filter((one) => one === item).length % 2 === 1;
      const items = [...new Set(all)].filter(isPresent).sort();
      for (const site of [oldCard, other])
        assert.deepEqual(outcomeOn(site, map), { items, lost: [] });
    });
    await fc.assert(law, { ...RUNS, seed: 20 });
  });
}

test("if an old card's list can't be merged, the list that loses is a conflict", () => {
  const [pi] = createSites();
  olderTable.set(pi.at(0), KEY, { items: ["x"] });
  const oldCard = pi.copyCard(1);
  olderTable.set(pi.at(2), KEY, { items: ["x", "y"] });
  toggle(oldCard, table, "z", 3);
  oldCard.hear(pi, 4);
  oldCard.mergeIncarnations(4);

  const lost = [{ items: ["x", "z", "y"] }];
  assert.deepEqual(outcomeOn(oldCard), { items: ["x", "z"], lost });
});
