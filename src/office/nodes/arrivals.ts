// Works out which Pi was the first to use a name or a room. This decides, for example, which Pi
// keeps a name that several Pis have.

import { groupBy } from "#base/group-by";
import type { BareNode } from "#feature/feature";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import type { Arrivals } from "./node-views.ts";
import { piTable } from "./tables.ts";

/**
 * Returns, for each name and room, the Pis that joined with it or were given it by an
 * administrator. They are listed in the order in which they joined the office.
 */
export function arrivalsOf({
  replica,
  joinedAs,
}: Pick<BareNode, "replica" | "joinedAs">): Arrivals {
  const uses = [...replica.origins()].flatMap(({ origin }) => {
    // `origin` is a Pi's ID. `names` has the name and rooms that it joined with, and `rank` is its
    // position in the order of joining.
    const { names = [], rank = 0 } = joinedAs(origin) ?? {};
    // Add what an administrator has chosen. A missing value becomes [], which `flat` removes.
    const { name = [], room = [] } = piTable.get(replica, origin) ?? {};
    return [...new Set([names, name, room].flat())].map((nameOrRoom) => ({
      nameOrRoom,
      origin,
      rank,
    }));
  });

  uses.sort((left, right) => left.rank - right.rank || compareTexts(left.origin, right.origin));
  const byName = [...groupBy(uses, ({ nameOrRoom }) => nameOrRoom)];
  return new Map(byName.map(([name, nameUses]) => [name, nameUses.map(({ origin }) => origin)]));
}
