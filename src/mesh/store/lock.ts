// Keeps two processes from running on the same data folder, where they would write with the same
// identity.

import SQLite from "better-sqlite3";
import { isNotBuilt, REBUILD_SQLITE } from "#base/native-failure";
import { err, ok, type Result } from "#base/result";
import { codeOf } from "./failure.ts";

/** Why a store can't be locked. */
interface LockFailure {
  /** A one-line message for the user. */
  readonly message: string;
  /** True if another process holds the lock. */
  readonly isHeld: boolean;
}

/**
 * A held lock. It is released by `release`, or when the process exits for any reason. Keep a
 * reference to it, because garbage collection releases it too.
 */
export interface Lock {
  release(): void;
}

/**
 * Locks the store at `path`, so that only one process can use it.
 *
 * We use SQLite's lock on an empty database next to the store. The kernel releases that lock when
 * the process exits, so even `kill -9` leaves no stale lock behind. The store's own lock isn't
 * enough, because it isn't held while a corrupt file is being renamed.
 */
export function acquireLock(path: string): Result<Lock, LockFailure> {
  let db: SQLite.Database | undefined;
  try {
    db = new SQLite(`${path}.lock`, { timeout: 0 });
    // With the journal in memory, nothing is written, so this also works on a full disk.
    db.exec("PRAGMA journal_mode = MEMORY; PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE");
  } catch (error) {
    db?.close();
    // This is the first use of SQLite, which only loads its binary now.
    if (isNotBuilt(error)) return err({ message: REBUILD_SQLITE, isHeld: false });
    if (!codeOf(error).startsWith("SQLITE_BUSY")) {
      const why = (error as Error).message;
      const fix = "Check who owns the folder, and make sure that the disk is not full.";
      const message = `Can't lock ${path}.lock (${why}). ${fix}`;
      return err({ message, isHeld: false });
    }
    const message =
      "Watercooler is already running with this data folder. Stop it, or use another data folder.";
    return err({ message, isHeld: true });
  }
  const held = db;
  return ok({ release: () => held.close() });
}
