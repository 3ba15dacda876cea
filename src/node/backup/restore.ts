import {
  chmodSync,
  chownSync,
  copyFileSync,
  existsSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { join } from "node:path";
import { ExitError } from "../../base/exit.ts";
import { err, ok, type Result } from "../../base/result.ts";
import type { Config } from "../../config/config.ts";
import { unusable } from "../../mesh/store/check.ts";
import { STORE_FILE } from "../../mesh/store/header.ts";
import { acquireLock, LOCKED } from "../../mesh/store/lock.ts";
import { identityFromPem, syncToDisk, writeSecret } from "../../trust/keys/identity.ts";
import { makeFolder } from "../../trust/keys/make-folder.ts";
import { readMembership } from "../../trust/members/membership-file.ts";
import { readArchive } from "./archive.ts";
import { dataFilesIn, giveToOwner, namesIn } from "./data-files.ts";
import {
  abandonRestore,
  beginRestore,
  commitRestore,
  isRestoring,
  placeRestored,
} from "./finish-restore.ts";

export interface RestoreFileOptions {
  /** If the folder has a node already: refuse, or move its files to another folder. */
  readonly over: "refuse" | "move aside";
  readonly path: string;
  /** Where to put the configuration of the backup; undefined to leave it out. */
  readonly configPath: string | undefined;
  /** Reads the data folder from a configuration. Throws an ExitError if that is invalid. */
  dataDirOf(configPath: string): Promise<string>;
}

/** The document that `restore --json` prints. */
export interface RestoreDocument {
  readonly id: string;
  readonly name: string;
  readonly made_at: string;
  readonly data: string;
  /** Where the former data is now. */
  readonly before: string | null;
  /** Where the configuration is now; null if none was restored. */
  readonly config: string | null;
}

/** Restores a node from a backup, for `watercooler backup restore`. */
export async function restoreFrom(
  config: Config,
  options: RestoreFileOptions,
): Promise<Result<RestoreDocument>> {
  const opened = readArchive(options.path);
  if (!opened.ok) return opened;
  const archive = opened.value;
  const draft = options.configPath === undefined ? undefined : `${options.configPath}.part`;
  try {
    const text = draft === undefined ? undefined : archive.config;
    let { dataDir } = config;
    if (draft !== undefined && text !== undefined) {
      // The configuration may contain passwords.
      writeSecret(draft, text);
      dataDir = await options.dataDirOf(draft);
    }
    const restored = restore(options.path, dataDir, options.over);
    if (!restored.ok) return restored;
    const configPath = text === undefined ? undefined : options.configPath;
    if (configPath !== undefined) replaceConfig(`${configPath}.part`, configPath, dataDir);
    const { node, made_at } = archive.manifest;
    const before = restored.value ?? null;
    return ok({ ...node, made_at, data: dataDir, before, config: configPath ?? null });
  } catch (error) {
    if (error instanceof ExitError) throw error;
    return err(`can't restore: ${(error as Error).message}`);
  } finally {
    if (draft !== undefined) rmSync(draft, { force: true });
  }
}

/** The new file gets the permissions of the old one, which is kept next to it. */
function replaceConfig(draft: string, path: string, dataDir: string): void {
  giveToOwner(dataDir, draft);
  if (existsSync(path)) {
    const { mode, uid, gid } = statSync(path);
    chmodSync(draft, mode & 0o777);
    if (process.getuid?.() === 0) chownSync(draft, uid, gid);
    copyFileSync(path, `${path}.before-restore`);
  }
  renameSync(draft, path);
}

/**
 * Restores all files of a backup to a data folder, or changes nothing. After a power cut, the next
 * start of the node finishes it. Returns the folder with the former files. Throws system errors.
 */
export function restore(path: string, dataDir: string, over: RestoreFileOptions["over"]) {
  const made = makeFolder(dataDir);
  if (!made.ok) return made;
  const lock = acquireLock(join(dataDir, STORE_FILE));
  if (!lock.ok) {
    const isRunning = lock.error.startsWith(LOCKED);
    return isRunning ? err(`the Pi in ${dataDir} is running: stop it first`) : lock;
  }
  try {
    if (isRestoring(dataDir)) placeRestored(dataDir);
    if (over === "refuse" && dataFilesIn(dataDir).length > 0) {
      return err(
        `there is already a Pi in ${dataDir}: add --force to move it aside, or use --data`,
      );
    }
    const folder = beginRestore(dataDir);
    const checked = extract(path, folder);
    if (!checked.ok) return checked;
    for (const name of namesIn(folder)) {
      giveToOwner(dataDir, join(folder, name));
      syncToDisk(join(folder, name));
    }
    commitRestore(dataDir);
    return ok(placeRestored(dataDir));
  } finally {
    abandonRestore(dataDir);
    lock.value.release();
    giveToOwner(dataDir, `${join(dataDir, STORE_FILE)}.lock`);
  }
}

/** Extracts the files and checks them, like a node that starts. */
function extract(path: string, folder: string): Result<void> {
  const archive = readArchive(path, folder);
  if (!archive.ok) return archive;
  const key = join(folder, "identity.pem");
  if (!existsSync(key)) return err("the backup contains no key");
  const identity = identityFromPem(readFileSync(key, "utf8"));
  if (!identity.ok) return err(`the key in the backup is damaged (${identity.error})`);
  if (identity.value.id !== archive.value.manifest.node.id) {
    return err("the key in the backup belongs to another Pi");
  }
  const membership = readMembership(folder);
  if (!membership.ok) return err("the membership in the backup is damaged");
  const state = join(folder, STORE_FILE);
  const problem = existsSync(state) ? unusable(state) : undefined;
  return problem === undefined ? ok(undefined) : err(`can't use the backup: ${problem}`);
}
