// Conflicts: shows the changes that lost to a concurrent change, so that no edit silently
// disappears. An administrator can restore such a change, or dismiss it.
//
// The tables themselves remember what has lost (`mesh/protocol/crdt/remove-wins-map.ts`). This
// feature only stores the dismissals, so nothing is lost when a Pi dies.

import { fault } from "#base/problems/fault";
import { problemOf, THE_OFFICE } from "#base/problems/problem";
import type { Feature } from "#feature/feature";
import { Conflicts } from "./conflicts.ts";
import { conflictOperations } from "./operations.ts";
import * as schemas from "./schemas.ts";
import { dismissalTable } from "./tables.ts";

export const conflictsFeature: Feature<Conflicts> = {
  tag: "Office settings",
  tables: [dismissalTable],
  schemas,
  operations: conflictOperations,
  problems(conflicts) {
    if (conflicts.list().every(({ edited }) => edited.isTemporary)) return [];
    return [problemOf(fault("changes-lost"), { subject: THE_OFFICE, room: "" })];
  },
  create: (context) => new Conflicts(context),
};
