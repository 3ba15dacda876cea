// Sets a corrupt database aside instead of deleting it, so that it can still be inspected.

import { existsSync, readdirSync, renameSync, rmSync } from "node:fs";
import { basename, dirname } from "node:path";

/** How many corrupt databases we keep for inspection. Older ones are deleted. */
export const ASIDE_FILES_MAX = 3;

/**
 * The file name suffixes of a database, its write-ahead log, and the WAL index that other programs
 * may create.
 */
export const FILE_ENDS = ["", "-wal", "-shm"] as const;

/**
 * Renames a corrupt database to `NAME.corrupt-<n>` with the next free number, and returns the new
 * path. Throws on a file system error.
 */
export function quarantine(path: string): string {
  const used = usedNumbers(path);
  const newPath = quarantinePath(path, (used.at(-1) ?? 0) + 1);
  // Move the database before its WAL. If we are interrupted, the next startup finds a WAL without a
  // database, treats that as corruption, and sets the WAL aside too.
  for (const suffix of FILE_ENDS) {
    if (existsSync(path + suffix)) renameSync(path + suffix, newPath + suffix);
  }

  // Delete the oldest databases. The one that we have just moved counts towards the limit.
  const excessCount = Math.max(0, used.length + 1 - ASIDE_FILES_MAX);
  for (const number of used.slice(0, excessCount)) {
    for (const suffix of FILE_ENDS) rmSync(quarantinePath(path, number) + suffix, { force: true });
  }
  return newPath;
}

function quarantinePath(path: string, number: number): string {
  return `${path}.corrupt-${number}`;
}

/** Returns the numbers in use, in ascending order. A WAL can exist without its database. */
function usedNumbers(path: string): number[] {
  const prefix = `${basename(path)}.corrupt-`;
  const numbers = readdirSync(dirname(path))
    .filter((name) => name.startsWith(prefix))
    // Extracts the 2 from `state.db.corrupt-2` or `state.db.corrupt-2-wal`.
    .map((name) => /^(\d+)(?:-wal|-shm)?$/.exec(name.slice(prefix.length))?.[1])
    .filter((digits) => digits !== undefined)
    .map(Number);
  return [...new Set(numbers)].sort((left, right) => left - right);
}
