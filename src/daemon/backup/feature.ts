// The backup feature copies this Pi's databases on request, so that the backup command can pack
// them while the node keeps running.
//
// It has no tables, and sends no data over the network. If the Pi goes down during a backup, the
// command fails, and the node deletes the copies later.

import type { Feature } from "#feature/feature";
import { operation, orRefuse } from "#feature/operation";
import { historyFeature } from "#office/history/feature";
import { type BackupContext, DatabaseCopies } from "./database-copies.ts";
import * as schemas from "./schemas.ts";

export const backupFeature: Feature<DatabaseCopies, BackupContext> = {
  tag: "Pis",
  schemas,
  operations: [
    operation({
      at: "POST /v1/backup",
      summary: "Copy the databases into the data folder, where the copies are kept for 5 minutes",
      needs: "root",
      body: schemas.backupBody,
      returns: schemas.backupCopiesSchema,
      answers: { 200: "The progress of the backup." },
      run: async ({ body, caller }, copies) => {
        // If copying takes more than a few seconds, `done` is false and the client asks again. The
        // backup is only recorded in the audit log once it is done.
        const progress = orRefuse(await copies.write(body));
        if (progress.done) caller.record("backup");
        return progress;
      },
    }),
  ],
  create(context) {
    const copies = new DatabaseCopies(context, context.use(historyFeature));
    // Register the copier as a service that starts before the mesh, and stops after it.
    return context.run(copies, "before the mesh");
  },
};
