import assert from "node:assert/strict";
import test from "node:test";
import { QUOTAS } from "#mesh/protocol/replica/origin-limits";
import { LargeOffice } from "./large-office.ts";

for (const pis of [8, 200]) {
  test(`1,000 devices on ${pis} Pis fit, and a change computes only its room again`, () => {
    const office = new LargeOffice(pis, 1_000);
    assert.equal([...office.index.all()].length, 3_000);
    assert.deepEqual([...office.limits], []);
    const { replica, self } = office.main;
    assert.ok((replica.state(self)?.filled ?? 1) < QUOTAS.measurements / 2);
    const computedAfter = (change: () => void) => {
      const before = new Set(office.rooms());
      change();
      return office.rooms().flatMap((one) => (before.has(one) ? [] : one.room));
    };
    assert.deepEqual(
      computedAfter(() => office.measure(7, 22)),
      ["room-1"],
    );
    assert.deepEqual(
      computedAfter(() => office.rename(12, "Window")),
      ["room-2"],
    );
  });
}
