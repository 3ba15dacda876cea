// Copies the database while the node keeps running, for backups.

import { existsSync } from "node:fs";
import { dirname } from "node:path";
import type { Database } from "better-sqlite3";

/** We copy up to 512 kB per step, so that the node stays responsive. */
const PAGES_PER_STEP = 256;

/**
 * Copies an open database to a new file with SQLite's online backup API. The copy includes changes
 * and deletions that happen in the meantime. Rejects if the database is closed or the destination
 * folder is deleted.
 */
export async function copyDatabase(db: Database, path: string): Promise<void> {
  await db.backup(path, {
    progress() {
      if (!existsSync(dirname(path))) throw new Error("the backup was cancelled");
      return PAGES_PER_STEP;
    },
  });
}
