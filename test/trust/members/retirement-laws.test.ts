import assert from "node:assert/strict";
import test from "node:test";
import fc from "fast-check";
import { toHex, utf8 } from "#base/bytes/bytes";
import { tables } from "#daemon/features";
import { simRemoval } from "../../simulator/trust.ts";
import { meet, Site } from "../../support/office-site.ts";

const SITES = 5;
const at = fc.nat(SITES - 1);
const step = fc.oneof(
  { weight: 4, arbitrary: fc.record({ type: fc.constant("hear"), who: at, whom: at }) },
  { weight: 2, arbitrary: fc.record({ type: fc.constant("write"), who: at, whom: at }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant("forget"), who: at, whom: at }) },
);

/** Writes the entries of a removed node that stay valid again, as each node does. */
function copySurvivors(site: Site): void {
  const { replica } = site;
  for (const { survivors } of replica.takeRetired()) {
    if (replica.isRetired(site.self)) return;
    for (const { key, value } of tables.kept(replica, site.self, survivors))
      site.write(key, value, 0);
  }
}

/** The nodes that no other node has removed. */
function members(sites: readonly Site[]): readonly Site[] {
  return sites.filter(({ self }) => !sites.some(({ replica }) => replica.isRetired(self)));
}

test("all remaining nodes agree on removed nodes, whatever the order of messages", () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const all = Array.from(
        { length: SITES },
        (_, number) => new Site(number + 1, `pi-${number}`),
      );
      for (const [count, { type, who, whom }] of steps.entries()) {
        const one = all[who];
        const other = all[whom];
        if (one === undefined || other === undefined || one === other) continue;
        // A node that knows of its removal stops writing.
        if (one.replica.isRetired(one.self)) continue;
        if (type === "hear") one.hear(other, count);
        else if (type === "write") one.write(`key/${whom}`, utf8(`${count}`), count);
        else one.write(...simRemoval(other.self), count);
        copySurvivors(one);
      }
      let staying: readonly Site[] = all;
      for (let round = 0; round < SITES + 1; round++) {
        meet(staying, 1_000 + round);
        for (const site of staying) copySurvivors(site);
        staying = members(staying);
      }
      meet(staying, 2_000);
      const digests = new Set(staying.map(({ replica }) => toHex(replica.digest())));
      assert.ok(digests.size <= 1, "all replicas are equal");
      for (const { replica } of staying) {
        const ids = [...replica.origins()].map(({ origin }) => origin);
        assert.ok(ids.every((id) => !replica.isRetired(id)));
      }
    }),
    { numRuns: 300 },
  );
});

test("a node that was offline does not bring back a removed node", () => {
  const [a, b, c] = ["a", "b", "c"].map((name, number) => new Site(number + 1, name)) as [
    Site,
    Site,
    Site,
  ];
  b.write("key/1", utf8("old"), 1);
  meet([a, b, c], 2);
  a.write(...simRemoval(b.self), 3);
  assert.equal(a.replica.state(b.self), undefined);
  a.hear(c, 4);
  assert.equal(a.replica.state(b.self), undefined, "the offline node does not bring it back");
  c.hear(a, 5);
  assert.equal(c.replica.state(b.self), undefined);
  assert.deepEqual(a.replica.takeDropped(), [b.self]);
});
