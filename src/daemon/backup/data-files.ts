// Defines which files in a node's data folder are backed up and restored, and lets commands access
// that folder safely under sudo.

import { existsSync, readdirSync, statSync } from "node:fs";
import { SETUP_CODE_FILE } from "#trust/keys/setup-code-file";

export const HISTORY_FILE = "history.db";

/**
 * Matches the data files that belong in a backup, and never a path that includes a folder. The
 * setup code is left out, because a restore must not make a used code work again.
 */
const BACKED_UP = /^(?:identity\.(?:pem|crt)|membership\.json|(?:state|history)\.db(?:-wal)?)$/;

/** The prefix of the temporary folders that hold the database copies for a backup. */
export const COPIES_PREFIX = "backup-";

export function isBackedUp(name: string): boolean {
  return BACKED_UP.test(name);
}

export function isHistory(name: string): boolean {
  return name.startsWith(HISTORY_FILE);
}

/** Lists the node's files in a data folder. A restore must replace all of them. */
export function dataFilesIn(dataDir: string): readonly string[] {
  return namesIn(dataDir).filter(
    (name) => isBackedUp(name) || name === SETUP_CODE_FILE || /\.db-shm$/.test(name),
  );
}

/** Lists a folder's entries in sorted order. The list is empty if the folder doesn't exist. */
export function namesIn(folder: string): readonly string[] {
  return existsSync(folder) ? readdirSync(folder).sort() : [];
}

/**
 * Runs `work`. Under sudo, it first switches to the user who owns the data folder and runs the
 * node. New files then belong to that user, and a symbolic link that the service has put there
 * can't give access to root's files. The switch affects the whole process, so only use this in
 * commands.
 */
export async function asOwner<T>(dataDir: string, work: () => T | Promise<T>): Promise<T> {
  if (process.geteuid?.() !== 0 || !existsSync(dataDir)) return work();

  const owner = statSync(dataDir);
  const root = { gid: process.getegid?.() ?? 0, groups: process.getgroups?.() ?? [] };
  if (owner.uid === 0) return work();

  process.setgroups?.([]);
  process.setegid?.(owner.gid);
  process.seteuid?.(owner.uid);
  try {
    return await work();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(root.gid);
    process.setgroups?.(root.groups);
  }
}
