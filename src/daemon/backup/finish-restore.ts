// Swaps a node's files for restored ones in a way that survives a power cut.
//
// The folder with the new files is renamed at each step, so an interrupted restore either has no
// effect, or continues at the next start:
// 1. `restore.part`: The files are being extracted. A node that starts now deletes them.
// 2. `restore.ready`: The restore is committed, and the old files are being moved out.
// 3. `restore.placing`: The new files are being moved in.

import { existsSync, mkdirSync, renameSync, rmdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { err, ok, type Result } from "#base/result";
import { STORE_FILE } from "#mesh/store/header";
import { acquireLock } from "#mesh/store/lock";
import { syncToDisk } from "#trust/keys/identity";
import { dataFilesIn, namesIn } from "./data-files.ts";

export const EXTRACTING = "restore.part";
const READY = "restore.ready";
const PLACING = "restore.placing";
/** Holds the old files until the restore is finished. */
const REPLACED = "restore.old";
/** Afterwards, the old files are kept in a numbered folder with this prefix. */
const OLD_DATA_PREFIX = "before-restore-";
const FOLDER_MODE = 0o700;

/** Creates an empty folder for the new files and returns its path. Throws file system errors. */
export function beginRestore(dataDir: string): string {
  const folder = join(dataDir, EXTRACTING);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { mode: FOLDER_MODE });
  return folder;
}

/** Deletes the extracted files, unless the restore was committed. */
export function abandonRestore(dataDir: string): void {
  rmSync(join(dataDir, EXTRACTING), { recursive: true, force: true });
}

/** Marks the extraction as complete. The restore will now be finished, even after a power cut. */
export function commitRestore(dataDir: string): void {
  syncToDisk(join(dataDir, EXTRACTING));
  renameSync(join(dataDir, EXTRACTING), join(dataDir, READY));
  syncToDisk(dataDir);
}

/** Whether a restore was interrupted and must be finished. */
export function isRestoring(dataDir: string): boolean {
  return existsSync(join(dataDir, READY)) || existsSync(join(dataDir, PLACING));
}

/**
 * Replaces the node's files with the restored ones. Returns the folder that now holds the old
 * files, or undefined if there were none. The caller must hold the data folder's lock. Throws file
 * system errors, after which it is safe to call again.
 */
export function placeRestored(dataDir: string): string | undefined {
  const ready = join(dataDir, READY);
  const placing = join(dataDir, PLACING);
  const replaced = join(dataDir, REPLACED);

  if (existsSync(ready)) {
    // No new file has been moved in yet, so all files in the data folder are old ones.
    for (const name of dataFilesIn(dataDir)) {
      if (!existsSync(replaced)) mkdirSync(replaced, { mode: FOLDER_MODE });
      renameSync(join(dataDir, name), join(replaced, name));
    }
    if (existsSync(replaced)) syncToDisk(replaced);
    syncToDisk(dataDir);
    renameSync(ready, placing);
    syncToDisk(dataDir);
  }

  for (const name of namesIn(placing)) renameSync(join(placing, name), join(dataDir, name));

  const oldDataFolder = existsSync(replaced) ? nextOldDataFolder(dataDir) : undefined;
  if (oldDataFolder !== undefined) renameSync(replaced, oldDataFolder);
  syncToDisk(dataDir);
  if (existsSync(placing)) rmdirSync(placing);
  return oldDataFolder;
}

/** Finishes a restore that was interrupted, if there is one. */
export function finishRestore(dataDir: string): Result<void> {
  if (!isRestoring(dataDir)) return ok(undefined);

  const lock = acquireLock(join(dataDir, STORE_FILE));
  if (!lock.ok) return err(lock.error.message);

  try {
    placeRestored(dataDir);
    return ok(undefined);
  } catch (error) {
    return err(`Can't finish restoring the backup in ${dataDir}: ${(error as Error).message}`);
  } finally {
    lock.value.release();
  }
}

function nextOldDataFolder(dataDir: string): string {
  const numbers = namesIn(dataDir).map((name) =>
    name.startsWith(OLD_DATA_PREFIX) ? Number(name.slice(OLD_DATA_PREFIX.length)) : 0,
  );
  const highest = Math.max(0, ...numbers.filter(Number.isInteger));
  return join(dataDir, `${OLD_DATA_PREFIX}${highest + 1}`);
}
