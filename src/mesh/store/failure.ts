// Classifies storage errors as "full", "read-only" or "broken". The class determines what we tell
// the user, and how the store tries to recover.

import { closeSync, openSync, statfsSync } from "node:fs";
import { dirname } from "node:path";
import type { StoreFailure } from "./port.ts";

/**
 * Returns the extended result code of an SQLite error, or the code of a system error. Returns an
 * empty string if the error has no code.
 */
export function codeOf(error: unknown): string {
  const code = (error as { code?: unknown } | undefined)?.code;
  return typeof code === "string" ? code : "";
}

/**
 * Works out why a write to the database at `path` failed. SQLite often reports a full or read-only
 * disk as a generic I/O error, so in that case we probe the disk.
 */
export function failureOf(error: unknown, path: string): StoreFailure {
  const code = codeOf(error);
  if (code === "SQLITE_FULL" || code === "ENOSPC" || code === "EDQUOT") return "full";
  if (code === "EROFS" || code === "EACCES" || code === "EPERM") return "read-only";
  if (code.startsWith("SQLITE_READONLY") && code !== "SQLITE_READONLY_DBMOVED") return "read-only";
  if (code.startsWith("SQLITE_IOERR") || code === "SQLITE_CANTOPEN") return probeDisk(path);
  return "broken";
}

/**
 * Decides whether the database must be reopened after an error. A full or read-only disk simply
 * refuses the write. After a failed fsync, however, the content of the disk is unknown, as
 * PostgreSQL discovered in 2018 ("fsyncgate").
 */
export function invalidatesConnection(error: unknown, failure: StoreFailure): boolean {
  const code = codeOf(error);
  if (/^SQLITE_IOERR_(DIR_)?FSYNC/.test(code)) return true;
  return failure === "broken" && !/^SQLITE_(CONSTRAINT|BUSY|NOMEM)/.test(code);
}

/**
 * Checks whether the disk of the store at `path` is full or read-only. Returns "broken" if it is
 * neither.
 *
 * We have to open a file to find out, because a failed ext4 file system still reports itself as
 * writable. The probe uses neither the database nor its lock file, because closing a second file
 * descriptor would release the process's POSIX locks.
 */
export function probeDisk(path: string): StoreFailure {
  try {
    closeSync(openSync(`${path}.probe`, "a"));
    const { bavail: freeBlocks, files: inodes, ffree: freeInodes } = statfsSync(dirname(path));
    const isOutOfInodes = inodes > 0 && freeInodes === 0;
    return freeBlocks === 0 || isOutOfInodes ? "full" : "broken";
  } catch (error) {
    // This is a system error, so it never leads to another probe.
    return failureOf(error, path);
  }
}
