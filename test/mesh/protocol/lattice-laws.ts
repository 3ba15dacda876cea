import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { Lattice } from "#mesh/protocol/crdt/lattice";

/** Checks the laws of a lattice with three of its states. */
export async function checkLattice<T>(
  lattice: Lattice<T>,
  states: fc.Arbitrary<readonly [T, T, T]>,
): Promise<void> {
  const { join, equals, empty } = lattice;
  await fc.assert(
    fc.property(states, ([a, b, c]) => {
      assert.ok(equals(join(a, join(b, c)), join(join(a, b), c)), "associative");
      assert.ok(equals(join(a, b), join(b, a)), "commutative");
      assert.deepEqual(join(a, b), join(b, a), "commutative to the last value");
      assert.ok(equals(join(a, a), a), "idempotent");
      assert.ok(equals(join(a, empty), a) && equals(join(empty, a), a), "neutral");
      const above = join(a, b);
      assert.ok(equals(join(above, a), above) && equals(join(above, b), above), "inflationary");
    }),
    { numRuns: 300 },
  );
}

export function three<T>(one: fc.Arbitrary<T>): fc.Arbitrary<readonly [T, T, T]> {
  return fc.tuple(one, one, one);
}
