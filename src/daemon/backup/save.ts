// Saves a backup as a file on the computer that runs the backup command. The backup is either made
// on that computer (see `back-up.ts`), or downloaded from a Pi.

import {
  closeSync,
  createWriteStream,
  existsSync,
  fchownSync,
  lstatSync,
  openSync,
  renameSync,
  rmSync,
  type WriteStream,
} from "node:fs";
import { dirname } from "node:path";
import { pipeline } from "node:stream/promises";
import { ExitError } from "#base/exit";
import { err, ok, type Result } from "#base/result";
import { asSentence } from "#base/text/as-sentence";
import type { StreamedFile } from "#feature/operation";
import { syncToDisk } from "#trust/keys/identity";
import { OWNER_ONLY, openArchive, readArchive } from "./archive.ts";

/** The numeric IDs of a user and their group. */
interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

export interface SaveOptions {
  /** The path of the backup file to write. */
  readonly path: string;
  /** The owner of the backup file. The default is the current user. */
  readonly owner?: FileOwner | undefined;
  readonly overwrite: "refuse" | "replace";
  readonly signal: AbortSignal;
  /** Called repeatedly while the file is written. */
  progress(doneBytes: number, totalBytes: number): void;
}

/** The document that `backup --json` prints. */
export interface BackupDocument {
  readonly file: string;
  readonly id: string;
  readonly made_at: string;
  readonly bytes: number;
  readonly files: readonly string[];
}

type Write = (file: WriteStream) => Promise<Result<BackupDocument>>;

/** Checks the path, and then lets `write` fill the file. It never leaves an incomplete file. */
export async function saveBackup(
  options: SaveOptions,
  write: Write,
): Promise<Result<BackupDocument>> {
  const { path } = options;
  // The finished backup is renamed to `path`, which would replace a device such as /dev/sda.
  if (existsSync(path) && !lstatSync(path).isFile()) {
    return err(`${path} is not a regular file. Specify a file name, such as pi.backup.`);
  }
  if (!existsSync(dirname(path))) {
    return err(`Can't find the folder ${dirname(path)}. Create it, or choose another folder.`);
  }
  if (options.overwrite === "refuse" && existsSync(path)) {
    return err(`${path} already exists. Choose another file name, or add --force to overwrite it.`);
  }

  try {
    return await writeAtomically(options, write);
  } catch (error) {
    if (error instanceof ExitError) throw error;
    return err(
      options.signal.aborted
        ? "The command was interrupted."
        : `Can't write the backup. ${asSentence((error as Error).message)}`,
    );
  }
}

/** Saves the backup that `download` fetches from a Pi, if its checksums are correct. */
export function saveDownload(
  options: SaveOptions,
  download: () => Promise<StreamedFile>,
): Promise<Result<BackupDocument>> {
  return saveBackup(options, async (file) => {
    await writeContent(await download(), file, options);

    const archive = openArchive(tempPathOf(options.path));
    if (!archive.ok) return archive;
    const contents = readArchive(archive.value);
    closeSync(archive.value.file);
    if (!contents.ok) {
      return err(
        "The downloaded file isn't a valid backup, so it wasn't saved. Check that this computer " +
          "has the same version of Watercooler as the Pi, and try again.",
      );
    }

    const { node, made_at, files } = contents.value;
    return ok({ file: options.path, id: node.id, made_at, bytes: file.bytesWritten, files });
  });
}

/** Writes a backup's content to its file, and reports the progress. */
export async function writeContent(
  { length, content }: StreamedFile,
  file: WriteStream,
  { signal, progress }: SaveOptions,
): Promise<void> {
  file.on("drain", () => progress(file.bytesWritten, length));
  await pipeline(content, file, { signal });
}

/**
 * Writes a temporary file, and renames it to `path` only if `write` succeeds. Only the file's owner
 * can read it. Rejects on file system errors.
 */
async function writeAtomically({ path, owner }: SaveOptions, write: Write) {
  const tempPath = tempPathOf(path);
  // Never reuse an existing file, which could have other permissions or be a symbolic link.
  rmSync(tempPath, { force: true });
  const fd = openSync(tempPath, "wx", OWNER_ONLY);
  const file = createWriteStream(tempPath, { fd });

  try {
    if (owner !== undefined) changeOwner(fd, owner);
    const written = await write(file);
    if (!written.ok) return written;

    syncToDisk(tempPath);
    renameSync(tempPath, path);
    syncToDisk(dirname(path));
    return written;
  } finally {
    file.destroy();
    rmSync(tempPath, { force: true });
  }
}

function tempPathOf(path: string): string {
  return `${path}.part`;
}

function changeOwner(fd: number, { uid, gid }: FileOwner): void {
  try {
    fchownSync(fd, uid, gid);
  } catch {
    // FAT on a USB stick and some network drives have no owners, but can still hold a backup.
  }
}
