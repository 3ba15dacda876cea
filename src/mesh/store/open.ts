// Opens or creates the store, which is the node's SQLite database, at startup. Other nodes hold the
// same data, so a corrupt database isn't fatal. We set it aside and start with an empty one, which
// the normal synchronisation with other nodes fills again.

import { chmodSync, closeSync, mkdirSync, openSync, renameSync, rmSync, statSync } from "node:fs";
import { dirname } from "node:path";
import type { Log } from "#base/log";
import { err, ok, type Result } from "#base/result";
import { connect, Damage, NewerSchema, type StoreConnection } from "./connection.ts";
import { codeOf, failureOf, probeDisk } from "./failure.ts";
import { acquireLock } from "./lock.ts";
import type { StoreFailure } from "./port.ts";
import { FILE_ENDS, quarantine } from "./quarantine.ts";
import { SqliteStore } from "./sqlite.ts";

/** Only the daemon's user can read the store, because it contains people's names. */
const FOLDER_MODE = 0o700;
const FILE_MODE = 0o600;

/** Why a store could not be opened. */
export interface OpenFailure {
  /** A one-line message for the user. */
  readonly message: string;
  /** Set if the only problem is a full or read-only disk. */
  readonly disk: Exclude<StoreFailure, "broken"> | undefined;
}

/**
 * Opens the store at `path`, creating the file and its folder if necessary. A corrupt store is
 * renamed and replaced with a new one. Returns an `OpenFailure` if another process has the store
 * open, if its schema is too new, or if the disk can't be written.
 */
export function openStore(path: string, log: Log): Result<SqliteStore, OpenFailure> {
  const folder = dirname(path);
  try {
    mkdirSync(folder, { recursive: true, mode: FOLDER_MODE });
  } catch (error) {
    return err({ message: folderError(folder, error), disk: undefined });
  }

  const lock = acquireLock(path);
  if (!lock.ok) {
    const { message, isHeld } = lock.error;
    // Unless another process holds the lock, test whether the disk is to blame.
    return err({ message, disk: isHeld ? undefined : diskFailure(probeDisk(path)) });
  }
  try {
    const { connection, movedAside } = openOrCreate(path, log);
    return ok(new SqliteStore(connection, { path, movedAside, lock: lock.value, log }));
  } catch (error) {
    lock.value.release();
    const isDiskFine = error instanceof NewerSchema || codeOf(error).startsWith("SQLITE_BUSY");
    const disk = isDiskFine ? undefined : diskFailure(failureOf(error, path));
    return err({ message: openError(path, error), disk });
  }
}

/** Keeps "full" and "read-only". The failure "broken" stands for any other cause. */
function diskFailure(failure: StoreFailure): OpenFailure["disk"] {
  return failure === "broken" ? undefined : failure;
}

function openOrCreate(path: string, log: Log) {
  const bytes = sizeOf(path);
  if (bytes === undefined && (sizeOf(`${path}-wal`) ?? 0) === 0) {
    return { connection: create(path), movedAside: undefined };
  }
  try {
    if (bytes === undefined)
      throw new Damage("the write-ahead log exists, but the database is missing");
    if (bytes === 0) throw new Damage("the file is empty");
    const connection = connect(path, "old");
    const { repairedFrom } = connection;
    if (repairedFrom !== undefined) {
      const fields = { schema: repairedFrom };
      log.write("error", "repaired the database's damaged schema version", fields);
    }
    return { connection, movedAside: undefined };
  } catch (error) {
    if (!isDamage(error)) throw error;
    const movedAside = quarantine(path);
    const message = "the database was damaged, so a new one will be filled from the other Pis";
    log.write("error", message, {
      movedTo: movedAside,
      damage: (error as Error).message,
    });
    return { connection: create(path), movedAside };
  }
}

/**
 * Builds a new database under another name, and renames it once it is complete. Otherwise, a crash
 * could leave an empty file, which the next startup would report as corrupt.
 */
function create(path: string): StoreConnection {
  const draft = `${path}.new`;
  removeDatabase(draft);

  try {
    closeSync(openSync(draft, "wx", FILE_MODE));
    // The umask may have changed the mode. SQLite gives the WAL the same mode as the database.
    chmodSync(draft, FILE_MODE);
    connect(draft, "new").db.close();
    // SQLite syncs the folder together with a new WAL, so the first commit makes this durable too.
    renameSync(draft, path);
  } finally {
    removeDatabase(draft);
  }

  return connect(path, "old");
}

function removeDatabase(path: string): void {
  for (const suffix of FILE_ENDS) rmSync(path + suffix, { force: true });
}

/**
 * Checks whether replacing the file would fix an error. That is true for corruption and unreadable
 * sectors, but not for a full disk.
 */
function isDamage(error: unknown): boolean {
  const code = codeOf(error);
  return (
    error instanceof Damage ||
    /^SQLITE_(CORRUPT|NOTADB|ERROR|FORMAT|SCHEMA|MISMATCH|CONSTRAINT)/.test(code) ||
    /^SQLITE_IOERR_(READ|SHORT_READ|CORRUPTFS|DATA)/.test(code)
  );
}

function sizeOf(path: string): number | undefined {
  return statSync(path, { throwIfNoEntry: false })?.size;
}

function folderError(folder: string, error: unknown): string {
  const code = codeOf(error);
  if (code === "EEXIST" || code === "ENOTDIR") {
    return `${folder} is not a folder. Move this file away, or choose another data folder.`;
  }
  return (
    `Can't create the data folder ${folder} (${code}). ` +
    "Check the permissions, or choose another folder."
  );
}

function openError(path: string, error: unknown): string {
  const why = (error as Error).message;
  if (error instanceof NewerSchema) {
    return (
      `${path} was written by a newer version of Watercooler (${why}). ` +
      "Update Watercooler, or restore a backup."
    );
  }
  if (codeOf(error).startsWith("SQLITE_BUSY")) {
    return `Another program has ${path} open. Close that program and try again.`;
  }
  switch (failureOf(error, path)) {
    case "full":
      return `There is no space left for ${path} (${why}). Free up some disk space.`;
    case "read-only":
      return (
        `Can't write to ${path} (${why}). ` +
        "Check who owns the file, and make sure that the disk is not read-only."
      );
    case "broken":
      return `Can't open ${path} (${why}). Check the disk, or choose another data folder.`;
  }
}
