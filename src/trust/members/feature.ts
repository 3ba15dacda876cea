// Members: which Pis belong to the office.
//
// Administrators sign join codes, their revocations, and the removals of Pis. Any Pi admits a new
// one that proves a code, and writes down that use. Each Pi also serves its own package, so that a
// new one needs no build.
//
// When a Pi dies, it stays a member until somebody removes it. The Pis that it admitted stay too.

import { type Fault, fault } from "#base/problems/fault";
import type { Feature } from "#feature/feature";
import type { TrustContext } from "../trust-context.ts";
import { KeptPackage } from "./kept-package.ts";
import { type MembersOfOffice, memberOperations } from "./operations.ts";
import * as schemas from "./schemas.ts";
import { MEMBER_TABLES, removedPiTable } from "./tables.ts";

export const membersFeature: Feature<MembersOfOffice, TrustContext> = {
  tag: "Pis",
  tables: MEMBER_TABLES,
  schemas,
  operations: memberOperations,
  checkChanges(changes, { context: { self, mesh, replica }, members }, { author }) {
    if (author === undefined) return;
    members.checkRemovals(changes);

    for (const node of changes.flatMap(({ key }) => removedPiTable.keyOf(key)?.subject ?? [])) {
      // The copies travel ahead of the removal. Otherwise each Pi would make its own.
      if (node !== self)
        mesh.writeCopies(mesh.tables.kept(replica, self, replica.survivorsOf(node)));
    }
  },
  create(context) {
    context.run({ faults: () => otherOffice(context) });
    const keptPackage = new KeptPackage(context.config.updateDir, context.version, context.clock);

    // The links need `members` before any feature exists, to answer Pis that ask to join.
    return { context, members: context.run(context.members), keptPackage };
  },
};

/** Two Pis that start at the same moment may each make an office. */
function otherOffice({ discovery }: TrustContext): readonly Fault[] {
  const [other] = discovery.state().flatMap((source) => source.others ?? []);
  return other ? [fault("other-office", { address: other.address ?? "?" })] : [];
}
