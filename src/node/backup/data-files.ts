import { existsSync, lchownSync, readdirSync, statSync } from "node:fs";
import { ROOT_KEY_FILE } from "../../trust/keys/root-key-file.ts";

export const HISTORY_FILE = "history.db";

/** The files in a backup. The recovery key belongs on paper. Names with a folder never match. */
const BACKED_UP = /^(?:identity\.(?:pem|crt)|membership\.json|(?:state|history)\.db(?:-wal)?)$/;

/** The start of the name of a folder with copies for one backup. */
export const COPIES_PREFIX = "backup-";

export function isBackedUp(name: string): boolean {
  return BACKED_UP.test(name);
}

/** The files of the node in this folder. A restore must replace all of them. */
export function dataFilesIn(dataDir: string): readonly string[] {
  return namesIn(dataDir).filter(
    (name) => isBackedUp(name) || name === ROOT_KEY_FILE || /\.db-shm$/.test(name),
  );
}

/** The names in a folder, sorted; none if there is no folder. */
export function namesIn(folder: string): readonly string[] {
  return existsSync(folder) ? readdirSync(folder).sort() : [];
}

/** With sudo, gives new files to the owner of the data folder, who runs the node. */
export function giveToOwner(dataDir: string, ...paths: readonly string[]): void {
  if (process.getuid?.() !== 0) return;
  const { uid, gid } = statSync(dataDir);
  for (const path of paths) {
    try {
      // The owner may have put a link to any file here.
      lchownSync(path, uid, gid);
    } catch {
      // The file is missing, or the disk read-only. `doctor` reports unreadable files.
    }
  }
}
