// Access: who may change what, and the one way in for changes.
//
// A person's browser or command line signs a change, and any Pi carries it. Every Pi checks it.
//
// When a Pi dies, the changes that it carried stay. When a Pi withdraws one, another Pi copies it.
// When the first Pi dies, the owner can still fetch the recovery key through the others.

import type { Feature } from "#feature/feature";
import { Access } from "./access.ts";
import { CarrierWatch } from "./carrier-watch.ts";
import { lostChangeFaults } from "./lost-changes.ts";
import { accessOperations } from "./operations.ts";
import * as schemas from "./schemas.ts";
import { RevokedKeySweep } from "./stored-shares.ts";
import { logTable, ownerRequestTable } from "./tables.ts";

export const accessFeature: Feature<Access> = {
  tag: "Access and changes",
  tables: [logTable, ownerRequestTable],
  schemas,
  operations: accessOperations,
  create(context) {
    context.run(new CarrierWatch(context), "before the mesh");
    context.run(new RevokedKeySweep(context));
    context.run({ faults: () => lostChangeFaults(context) });
    return new Access(context);
  },
};
