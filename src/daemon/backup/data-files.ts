import { existsSync, readdirSync, statSync } from "node:fs";
import { SETUP_CODE_FILE } from "#trust/keys/setup-code-file";

export const HISTORY_FILE = "history.db";

/**
 * The files in a backup. Names with a folder never match. The setup code is left out, because a
 * restore must not make a used code work again.
 */
const BACKED_UP = /^(?:identity\.(?:pem|crt)|membership\.json|(?:state|history)\.db(?:-wal)?)$/;

/** The start of the name of a folder with copies for one backup. */
export const COPIES_PREFIX = "backup-";

export function isBackedUp(name: string): boolean {
  return BACKED_UP.test(name);
}

/** The files of the node in this folder. A restore must replace all of them. */
export function dataFilesIn(dataDir: string): readonly string[] {
  return namesIn(dataDir).filter(
    (name) => isBackedUp(name) || name === SETUP_CODE_FILE || /\.db-shm$/.test(name),
  );
}

/** The names in a folder, sorted; none if there is no folder. */
export function namesIn(folder: string): readonly string[] {
  return existsSync(folder) ? readdirSync(folder).sort() : [];
}

/**
 * With sudo, does the work as the owner of the data folder, who runs the node. New files then
 * belong to that user, and a symbolic link that the service has put there can't lead to root's
 * files. The user changes for the whole process, so this is only for commands.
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
