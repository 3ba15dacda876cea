import { existsSync, readdirSync, renameSync, rmSync } from "node:fs";
import { basename, dirname } from "node:path";

/** Damaged files kept for inspection; older ones are deleted. */
export const ASIDE_FILES_MAX = 3;

/** The files of a database: the database, its log, and an index that other programs may create. */
export const FILE_ENDS = ["", "-wal", "-shm"] as const;

/** Renames a damaged database to `NAME.corrupt-<n>`, with the next free n. Throws. */
export function quarantine(path: string): string {
  const used = usedNumbers(path);
  const aside = quarantinePath(path, (used.at(-1) ?? 0) + 1);
  // The database first: if this is interrupted, the next start treats a log alone as damage.
  for (const end of FILE_ENDS) {
    if (existsSync(path + end)) renameSync(path + end, aside + end);
  }
  for (const number of used.slice(0, Math.max(0, used.length + 1 - ASIDE_FILES_MAX))) {
    for (const end of FILE_ENDS) rmSync(quarantinePath(path, number) + end, { force: true });
  }
  return aside;
}

function quarantinePath(path: string, number: number): string {
  return `${path}.corrupt-${number}`;
}

/** The numbers in use, ascending. There may be a log without its database. */
function usedNumbers(path: string): number[] {
  const prefix = `${basename(path)}.corrupt-`;
  const numbers = readdirSync(dirname(path))
    .filter((name) => name.startsWith(prefix))
    .map((name) => /^(\d+)(?:-wal|-shm)?$/.exec(name.slice(prefix.length))?.[1])
    .filter((digits) => digits !== undefined)
    .map(Number);
  return [...new Set(numbers)].sort((left, right) => left - right);
}
