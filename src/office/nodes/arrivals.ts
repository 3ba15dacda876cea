// Works out which Pi was the first to use a name or a room. This decides, for example, which Pi
// keeps a name that several Pis have.

import type { NodeId } from "#base/id";
import type { BareNode } from "#feature/feature";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import type { Arrivals } from "./node-views.ts";
import { piTable } from "./tables.ts";

type Office = Pick<BareNode, "replica" | "joinedAs">;

/** Returns the IDs of all Pis, in the order in which they joined the office. */
export function inOrderOfJoining({ replica, joinedAs }: Office): readonly NodeId[] {
  return [...replica.origins()]
    .map(({ origin }) => ({ origin, rank: joinedAs(origin)?.rank ?? 0 }))
    .sort((left, right) => left.rank - right.rank || compareTexts(left.origin, right.origin))
    .map(({ origin }) => origin);
}

/**
 * Returns, for each name and room, the Pis that joined with it or were given it by an
 * administrator. They are listed in the order in which they joined the office.
 */
export function arrivalsOf(office: Office): Arrivals {
  const uses = inOrderOfJoining(office).flatMap((origin) => {
    // `origin` is a Pi's ID, and `names` has the name and rooms that it joined with.
    const { names = [] } = office.joinedAs(origin) ?? {};
    // Add what an administrator has chosen. A missing value becomes [], which `flat` removes.
    const { name = [], room = [] } = piTable.get(office.replica, origin) ?? {};
    return [...new Set([names, name, room].flat())].map((nameOrRoom) => ({ nameOrRoom, origin }));
  });

  const byName = [...Map.groupBy(uses, ({ nameOrRoom }) => nameOrRoom)];
  return new Map(byName.map(([name, nameUses]) => [name, nameUses.map(({ origin }) => origin)]));
}
