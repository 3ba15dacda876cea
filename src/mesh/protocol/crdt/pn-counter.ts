// A counter that several nodes can increment and decrement without coordination. We use it to count
// the people who enter and leave a room.

import type { NodeId } from "#base/id";
import type { Lattice } from "./lattice.ts";

interface Share {
  readonly plus: number;
  readonly minus: number;
}

/** Maps each node ("origin") to the sum of its increments (P) and the sum of its decrements (N). */
export type PnCounter = ReadonlyMap<NodeId, Share>;

const NOTHING: Share = { plus: 0, minus: 0 };

/**
 * The PN-Counter of Shapiro et al. (INRIA RR-7506, 2011). Each origin has two sums that only ever
 * grow, so a merge can simply take the larger of each. Receiving a state twice does no harm.
 */
export const pnCounter: Lattice<PnCounter> = {
  empty: new Map(),
  join: (left, right) => {
    const joined = new Map(left);
    for (const [origin, share] of right) {
      const known = joined.get(origin) ?? NOTHING;
      joined.set(origin, {
        plus: Math.max(known.plus, share.plus),
        minus: Math.max(known.minus, share.minus),
      });
    }
    return joined;
  },
  equals: (left, right) =>
    left.size === right.size &&
    [...left].every(([origin, share]) => {
      const other = right.get(origin);
      return other?.plus === share.plus && other.minus === share.minus;
    }),
};

/**
 * Returns a new counter with `amount` added on behalf of `origin`. The amount must be an integer,
 * and can be negative. Sums are exact below 2^53.
 */
export function addToCounter(counter: PnCounter, origin: NodeId, amount: number): PnCounter {
  const { plus, minus } = counter.get(origin) ?? NOTHING;
  const share = amount >= 0 ? { plus: plus + amount, minus } : { plus, minus: minus - amount };
  return new Map(counter).set(origin, share);
}

export function counterValue(counter: PnCounter): number {
  let value = 0;
  for (const { plus, minus } of counter.values()) value += plus - minus;
  return value;
}
