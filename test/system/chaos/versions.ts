import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import SQLite from "better-sqlite3";
import { schemaVersion } from "#mesh/store/migrations";
import { PROGRAM } from "../../support/cli-harness.ts";
import type { Dots } from "./dots.ts";
import type { Pi } from "./pi.ts";

/** A program with the next wire version that writes entries of an unknown kind. */
const LATER_PROGRAM = fileURLToPath(new URL("../next-wire-node.ts", import.meta.url));

/** A change to a database that is safe to roll back: a new table, without a new schema version. */
const LATER_TABLE = `CREATE TABLE IF NOT EXISTS later (what TEXT);
  INSERT INTO later VALUES ('of a later version')`;

export const isLater = ({ host }: Pi): boolean => host.program === LATER_PROGRAM;

/**
 * Restarts a node with the other version of the program. When it goes back, its databases have a
 * table that this version does not know, as they may after a real rollback.
 */
export async function changeVersion(
  pi: Pi,
  signal: "SIGTERM" | "SIGKILL",
  dots: Dots,
): Promise<void> {
  const { host } = pi;
  await host.kill(signal);
  dots.record(pi);
  if (isLater(pi)) {
    for (const name of ["state.db", "history.db"]) leaveLaterTable(join(pi.data, name));
    host.program = PROGRAM;
  } else host.program = LATER_PROGRAM;
  host.start();
}

function leaveLaterTable(path: string): void {
  if (!existsSync(path)) return;
  const db = new SQLite(path);
  try {
    // Ignore a file whose schema the node has not created yet.
    if (schemaVersion(db) > 0) db.exec(LATER_TABLE);
  } finally {
    db.close();
  }
}
