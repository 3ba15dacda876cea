import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import SQLite from "better-sqlite3";
import { migrate, type Step, schemaVersion } from "#mesh/store/migrations";
import { pin } from "#mesh/store/pin";
import { PROGRAM } from "../../support/cli-harness.ts";
import type { Dots } from "./dots.ts";
import type { Pi } from "./pi.ts";

/** A program with the next wire version that writes entries of an unknown kind. */
const LATER_PROGRAM = fileURLToPath(new URL("../next-wire-node.ts", import.meta.url));

/** A schema change of a newer version. The database also stores how to undo it. */
const LATER_STEP: Step = {
  up: "CREATE TABLE later (what TEXT); INSERT INTO later VALUES ('of a later version')",
  down: "DROP TABLE later",
};
const NO_STEP: Step = { up: "", down: "" };

export const isLater = ({ host }: Pi): boolean => host.program === LATER_PROGRAM;

/**
 * Restarts a node with the other version of the program. When it goes back, the database has a
 * newer schema, as after a real downgrade.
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
    for (const name of ["state.db", "history.db"]) leaveLaterSchema(join(pi.data, name));
    host.program = PROGRAM;
  } else host.program = LATER_PROGRAM;
  host.start();
}

/**
 * Applies the newer schema, unless the file still has it because the last process ended too early.
 */
function leaveLaterSchema(path: string): void {
  if (!existsSync(path)) return;
  const db = pin(new SQLite(path));
  try {
    const query = "SELECT 1 FROM sqlite_master WHERE name = 'later'";
    if (pin(db.prepare(query)).get() !== undefined) return;
    const steps = Array.from({ length: schemaVersion(db) }, () => NO_STEP);
    // Ignore a file whose schema the node has not created yet.
    if (steps.length > 0) migrate(db, [...steps, LATER_STEP]);
  } finally {
    db.close();
  }
}
