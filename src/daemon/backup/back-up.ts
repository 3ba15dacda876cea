// Creates a backup of this machine's node. This code runs in the command's process.
//
// The files are first collected in a temporary folder, and then packed. If the node is stopped, we
// hold its lock and link to its files. If it is running, its databases can change at any time, so
// we ask the node to write consistent copies (see `database-copies.ts`).

import { randomBytes } from "node:crypto";
import {
  existsSync,
  lstatSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  type WriteStream,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { ExitError } from "#base/exit";
import { err, ok, type Result } from "#base/result";
import { asSentence } from "#base/text/as-sentence";
import type { Millis } from "#base/time/time";
import { unusable } from "#mesh/store/check";
import { STORE_FILE } from "#mesh/store/header";
import { acquireLock } from "#mesh/store/lock";
import { identityFromPem, KEY_FILE } from "#trust/keys/identity";
import { checkDataFormat } from "#trust/members/membership-file";
import {
  CONFIG_FILE,
  type FileOwner,
  FORMAT,
  MANIFEST_FILE,
  OWNER_ONLY,
  type PackOptions,
  pack,
  writeAtomically,
} from "./archive.ts";
import { asOwner, COPIES_PREFIX, HISTORY_FILE, isBackedUp, namesIn } from "./data-files.ts";
import type { BackupBody } from "./schemas.ts";

export interface BackupJob extends PackOptions {
  /** The path of the backup file to write. */
  readonly path: string;
  /** The owner of the backup file. The default is the current user. */
  readonly owner?: FileOwner | undefined;
  readonly overwrite: "refuse" | "replace";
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

/** The document that `backup --json` prints. */
export interface BackupDocument {
  readonly file: string;
  readonly id: string;
  readonly made_at: string;
  readonly bytes: number;
  readonly files: readonly string[];
}

/** Backs up a running or stopped node. It never leaves an incomplete file at `path`. */
export async function backUp(job: BackupJob): Promise<Result<BackupDocument>> {
  const { dataDir, path, configPath } = job;
  // The finished backup is renamed to `path`, which would replace a device such as /dev/sda.
  if (existsSync(path) && !lstatSync(path).isFile()) {
    return err(`${path} is not a regular file. Specify a file name, such as pi.backup.`);
  }
  if (!existsSync(dirname(path))) {
    return err(`Can't find the folder ${dirname(path)}. Create it, or choose another folder.`);
  }
  if (job.overwrite === "refuse" && existsSync(path)) {
    return err(`${path} already exists. Choose another file name, or add --force to overwrite it.`);
  }

  try {
    const config = configPath === undefined ? undefined : readFileSync(configPath);
    return await writeAtomically(
      path,
      // Under sudo, `asOwner` switches to the user who owns the data folder.
      (file) => asOwner(dataDir, () => packNode(job, config, file)),
      job.owner,
    );
  } catch (error) {
    if (error instanceof ExitError) throw error;
    return err(
      job.signal.aborted
        ? "The command was interrupted."
        : `Can't write the backup. ${asSentence((error as Error).message)}`,
    );
  }
}

async function packNode(
  job: BackupJob,
  config: Buffer | undefined,
  out: WriteStream,
): Promise<Result<BackupDocument>> {
  const { dataDir, path, name, version } = job;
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

    const files = namesIn(folder).filter(isBackedUp);
    const made_at = new Date(job.wallMs).toISOString();
    const manifest = { format: FORMAT, made_at, version, node: { id: id.value, name } };
    addFile(folder, MANIFEST_FILE, `${JSON.stringify(manifest, undefined, 2)}\n`);
    if (config !== undefined) addFile(folder, CONFIG_FILE, config);

    const textFiles = [MANIFEST_FILE, ...(config === undefined ? [] : [CONFIG_FILE])];
    // Pack the history last, because it can take minutes.
    const names = [...files.filter((file) => !isHistory(file)), ...files.filter(isHistory)];
    await pack(folder, [...textFiles, ...names], out, job);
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
  // Open the copied database to check that it could be restored.
  const problem = unusable(join(folder, STORE_FILE));
  if (problem !== undefined) throw new Error(`${problem} Restart the Pi and try again.`);

  for (const file of namesIn(dataDir).filter(isBackedUp)) {
    if (!file.includes(".db")) addFile(folder, file, readFileSync(join(dataDir, file)));
  }
}

function addFile(folder: string, name: string, content: string | Buffer): void {
  writeFileSync(join(folder, name), content, { flag: "wx", mode: OWNER_ONLY });
}

function isHistory(file: string): boolean {
  return file.startsWith(HISTORY_FILE);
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
