// Restores a backup into the data folder of a stopped node. The backup is verified, extracted and
// checked before `finish-restore.ts` swaps the files.

import { closeSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { err, ok, type Result } from "#base/result";
import { unusable } from "#mesh/store/check";
import { STORE_FILE } from "#mesh/store/header";
import { acquireLock } from "#mesh/store/lock";
import { identityFromPem, syncToDisk } from "#trust/keys/identity";
import { makeFolder } from "#trust/keys/make-folder";
import { checkDataFormat, readMembership } from "#trust/members/membership-file";
import { type Archive, openArchive, readArchive } from "./archive.ts";
import { asOwner, dataFilesIn, namesIn } from "./data-files.ts";
import {
  abandonRestore,
  beginRestore,
  commitRestore,
  isRestoring,
  placeRestored,
} from "./finish-restore.ts";

/** The choice of what to do if the data folder already contains a node's files. */
export type RestoreOver = "refuse" | "move aside";

/** The document that `restore --json` prints. */
export interface RestoreDocument {
  readonly id: string;
  readonly name: string;
  readonly made_at: string;
  readonly data: string;
  /** The folder to which the previous data was moved, or null if there was none. */
  readonly before: string | null;
}

/**
 * Restores all files of a backup, or changes nothing. If the power fails while the files are being
 * swapped, the node finishes the restore at its next start.
 */
export async function restore(
  path: string,
  dataDir: string,
  over: RestoreOver,
): Promise<Result<RestoreDocument>> {
  const backup = openArchive(path);
  if (!backup.ok) return backup;

  try {
    // Under sudo, act as the owner of the data folder, so that the new files belong to that user.
    return await asOwner(dataDir, () => restoreFrom(backup.value, dataDir, over));
  } finally {
    closeSync(backup.value.file);
  }
}

function restoreFrom(backup: Archive, dataDir: string, over: RestoreOver): Result<RestoreDocument> {
  // Verify the checksums before touching anything. `extract` reads the archive again to unpack it.
  const manifest = readArchive(backup);
  if (!manifest.ok) return manifest;

  const format = checkDataFormat(dataDir);
  if (!format.ok) return format;
  const made = makeFolder(dataDir);
  if (!made.ok) return made;

  const lock = acquireLock(join(dataDir, STORE_FILE));
  if (!lock.ok) {
    const { message, isHeld } = lock.error;
    return err(
      isHeld
        ? `Watercooler is running with the data folder ${dataDir}. Stop it and try again.`
        : message,
    );
  }

  try {
    // First finish any earlier restore that was interrupted.
    if (isRestoring(dataDir)) placeRestored(dataDir);
    if (over === "refuse" && dataFilesIn(dataDir).length > 0) {
      return err(
        `${dataDir} already contains a Pi's data. Add --force to move that data aside, or ` +
          "choose another folder with --data.",
      );
    }

    const folder = beginRestore(dataDir);
    const checked = extract(backup, folder);
    if (!checked.ok) return checked;

    for (const name of namesIn(folder)) syncToDisk(join(folder, name));
    commitRestore(dataDir);
    const { node, made_at } = manifest.value;
    // `placeRestored` swaps the files, and returns the folder that now holds the old ones.
    return ok({ ...node, made_at, data: dataDir, before: placeRestored(dataDir) ?? null });
  } catch (error) {
    return err(`Can't restore the backup: ${(error as Error).message}`);
  } finally {
    // This deletes the extracted files after a failure. It does nothing once they were committed.
    abandonRestore(dataDir);
    lock.value.release();
  }
}

/** Extracts the data files, and checks that a node could start with them. */
function extract(backup: Archive, folder: string): Result<void> {
  const manifest = readArchive(backup, folder);
  if (!manifest.ok) return manifest;

  const keyPath = join(folder, "identity.pem");
  if (!existsSync(keyPath)) return err("The backup doesn't contain a private key.");
  const identity = identityFromPem(readFileSync(keyPath, "utf8"));
  if (!identity.ok) return err(`The private key in the backup is damaged (${identity.error}).`);
  if (identity.value.id !== manifest.value.node.id) {
    return err("The private key in the backup belongs to another Pi.");
  }

  const membership = readMembership(folder);
  if (!membership.ok) return err("The office membership file in the backup is damaged.");

  const storePath = join(folder, STORE_FILE);
  const problem = existsSync(storePath) ? unusable(storePath) : undefined;
  return problem === undefined ? ok(undefined) : err(`Can't use this backup. ${problem}`);
}
