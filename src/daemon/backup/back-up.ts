// Creates a backup of this machine's node. This code runs in the command's process.
//
// The files are first collected in a temporary folder, and then packed. If the node is stopped, we
// hold its lock and link to its files. If it is running, its databases can change at any time, so
// we ask the node to write consistent copies (see `database-copies.ts`).

import { randomBytes } from "node:crypto";
import {
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  type WriteStream,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { err, ok, type Result } from "#base/result";
import type { Millis } from "#base/time/time";
import { STORE_FILE } from "#mesh/store/header";
import { acquireLock } from "#mesh/store/lock";
import { identityFromPem, KEY_FILE } from "#trust/keys/identity";
import { checkDataFormat } from "#trust/members/membership-file";
import { completeCopies, packBackup } from "./contents.ts";
import { asOwner, COPIES_PREFIX, isBackedUp, isHistory, namesIn } from "./data-files.ts";
import { type BackupDocument, type SaveOptions, saveBackup, writeContent } from "./save.ts";
import type { BackupBody } from "./schemas.ts";

export interface BackupJob extends SaveOptions {
  readonly history: "with" | "without";
  readonly dataDir: string;
  /** The node's configuration file. Undefined if the node uses the defaults. */
  readonly configPath: string | undefined;
  /** The node's name and version and the current time, which go into the backup's manifest. */
  readonly name: string;
  readonly version: string;
  readonly wallMs: Millis;
  /** Asks the running node to copy its databases. Resolves when the copies are complete. */
  askForCopies(request: BackupBody): Promise<void>;
}

/** Backs up a running or stopped node. It never leaves an incomplete file at `path`. */
export function backUp(job: BackupJob): Promise<Result<BackupDocument>> {
  const { dataDir, configPath } = job;
  return saveBackup(job, (file) => {
    const config = configPath === undefined ? undefined : readFileSync(configPath);
    // Under sudo, `asOwner` switches to the user who owns the data folder.
    return asOwner(dataDir, () => packNode(job, config, file));
  });
}

async function packNode(
  job: BackupJob,
  config: Buffer | undefined,
  out: WriteStream,
): Promise<Result<BackupDocument>> {
  const { dataDir, path, name, version, wallMs } = job;
  const id = readNodeId(dataDir);
  if (!id.ok) return id;
  const format = checkDataFormat(dataDir);
  if (!format.ok) return format;

  // If another process holds the lock, the node is running.
  const lock = acquireLock(join(dataDir, STORE_FILE));
  if (!lock.ok && !lock.error.isHeld) return err(lock.error.message);

  const copiesId = randomBytes(8).toString("hex");
  // Everything that goes into the archive is first collected in a folder. A running node creates
  // this one, from `copiesId`. For a stopped node, we create one in the temporary directory
  // instead.
  let folder = join(dataDir, COPIES_PREFIX + copiesId);
  try {
    if (lock.ok) {
      folder = mkdtempSync(join(tmpdir(), "watercooler-backup-"));
      linkStoppedNodeFiles(job, folder);
    } else {
      await copyRunningNodeFiles(job, folder, copiesId);
    }

    const backup = packBackup(folder, { node: { id: id.value, name }, version, wallMs, config });
    await writeContent(backup, out, job);
    const { made_at, files } = backup;
    return ok({ file: path, id: id.value, made_at, bytes: out.bytesWritten, files });
  } finally {
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
    if (lock.ok) lock.value.release();
  }
}

/** Links to a stopped node's files, including any write-ahead logs that a crash left behind. */
function linkStoppedNodeFiles({ dataDir, history }: BackupJob, folder: string): void {
  for (const file of namesIn(dataDir).filter(isBackedUp)) {
    if (history === "with" || !isHistory(file))
      symlinkSync(resolve(dataDir, file), join(folder, file));
  }
}

/** Asks the running node to create the folder with its databases, then adds the other files. */
async function copyRunningNodeFiles(job: BackupJob, folder: string, id: string): Promise<void> {
  const { dataDir, history } = job;
  await job.askForCopies({ id, history });
  if (!existsSync(folder)) {
    throw new Error(
      `The Pi that responded doesn't use the data folder ${dataDir}. Specify the correct Pi ` +
        "with --node.",
    );
  }
  completeCopies(dataDir, folder);
}

function readNodeId(dataDir: string): Result<string> {
  try {
    const identity = identityFromPem(readFileSync(join(dataDir, KEY_FILE), "utf8"));
    return identity.ok
      ? ok(identity.value.id)
      : err(`Can't use the key in ${dataDir}, because ${identity.error}.`);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "ENOENT")
      return err(
        `There is no Watercooler data in ${dataDir}. Specify the data folder with --data, or ` +
          "the configuration file with --config.",
      );
    if (code === "EACCES")
      return err(`You don't have permission to read ${dataDir}. Run this command with sudo.`);
    return err(message);
  }
}
