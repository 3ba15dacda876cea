import SQLite from "better-sqlite3";
import { err, ok, type Result } from "#base/result";
import { codeOf } from "./failure.ts";
import { pin } from "./pin.ts";

/** Why a store can't be locked. */
interface LockFailure {
  /** One line for the user. */
  readonly message: string;
  /** Another process has the lock. */
  readonly isHeld: boolean;
}

/** Released by `release`, or when the process ends in any way. */
export interface Lock {
  release(): void;
}

/**
 * Locks the store at `path`, so that only one process uses it.
 *
 * The lock is SQLite's lock on an empty database beside the store. The kernel releases it with the
 * process, so nothing is left after a kill -9. The store's own lock is not enough: it is missing
 * while a damaged file is renamed.
 */
export function acquireLock(path: string): Result<Lock, LockFailure> {
  let db: SQLite.Database | undefined;
  try {
    db = pin(new SQLite(`${path}.lock`, { timeout: 0 }));
    // With the journal in memory, nothing is written: this also works on a full disk.
    db.exec("PRAGMA journal_mode = MEMORY; PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE");
  } catch (error) {
    db?.close();
    if (!codeOf(error).startsWith("SQLITE_BUSY")) {
      const why = (error as Error).message;
      const fix = "check the folder's owner and the space left";
      const message = `can't lock ${path}.lock (${why}): ${fix}`;
      return err({ message, isHeld: false });
    }
    const message =
      "another watercooler is running on this data folder: stop it, or use another data folder";
    return err({ message, isHeld: true });
  }
  const held = db;
  return ok({ release: () => held.close() });
}
