// Writes and reads backup files.
//
// A backup is a tar archive that contains a manifest, the configuration file, the node's data files
// and their checksums. It isn't compressed, so it can never unpack to more than its own size.

import { createHash } from "node:crypto";
import { fstatSync, openSync, readSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type EntryData, Header, type ParseEvent, Parser } from "tar";
import * as v from "valibot";
import { readInParts } from "#base/read-in-parts";
import { err, ok, type Result } from "#base/result";
import { parseJson } from "#base/text/json";
import type { StreamedFile } from "#feature/operation";
import { explainOlderData } from "#trust/members/membership-file";
import { isBackedUp } from "./data-files.ts";

/** The first file in a backup. It describes the backup, both for people and for a restore. */
export const MANIFEST_FILE = "watercooler-backup.json";
/** The last file in a backup. It lists the checksums of all others, in `sha256sum` format. */
const SUMS_FILE = "SHA256SUMS";
export const CONFIG_FILE = "watercooler.yaml";
/** The version of the backup format. Backups with any other version are refused. */
export const FORMAT = 2;
const TEXT_FILES = [MANIFEST_FILE, SUMS_FILE, CONFIG_FILE];
/** The size limit for files that are read into memory. A configuration file is at most 64 KiB. */
const TEXT_BYTES_MAX = 1024 * 1024;
const CHUNK_BYTES = 1024 * 1024;
/** A tar archive consists of blocks of this size, and ends with two empty ones. */
const BLOCK_BYTES = 512;
const END_BYTES = 2 * BLOCK_BYTES;
const SHA256_DIGITS = 64;
export const OWNER_ONLY = 0o600;

const OLDER_BACKUP = explainOlderData("This backup");

const manifestSchema = v.object({
  format: v.number(),
  made_at: v.string(),
  version: v.string(),
  node: v.object({ id: v.string(), name: v.string() }),
});

type BackupManifest = v.InferOutput<typeof manifestSchema>;

/** A backup's manifest, and the names of its data files. */
type BackupContents = BackupManifest & { readonly files: readonly string[] };

/**
 * Packs the named files of a folder, followed by their checksums. Each file is read once, while the
 * archive is being read, so it must not change until then. Follows symbolic links. Throws file
 * system errors.
 */
export function pack(folder: string, names: readonly string[]): StreamedFile {
  const files = names.map((name) => {
    const { size, mtime } = statSync(join(folder, name));
    return { name, size, mtime };
  });
  const sumsBytes = names.map((name) => sumLine("0".repeat(SHA256_DIGITS), name)).join("").length;

  async function* writeEntries() {
    let sums = "";
    for (const { name, size, mtime } of files) {
      const hash = createHash("sha256");
      yield headerOf(name, size, mtime);
      for await (const chunk of readInParts(join(folder, name))) {
        hash.update(chunk);
        yield chunk;
      }
      yield Buffer.alloc(paddingBytes(size));
      sums += sumLine(hash.digest("hex"), name);
    }

    yield headerOf(SUMS_FILE, sumsBytes, files[0]?.mtime ?? new Date(0));
    yield Buffer.concat([Buffer.from(sums), Buffer.alloc(paddingBytes(sumsBytes) + END_BYTES)]);
  }

  // The length is known in advance, so that a download can show its progress, and so that every
  // client notices if it breaks off.
  const sizes = [...files.map(({ size }) => size), sumsBytes];
  const length = sizes.reduce((sum, size) => sum + BLOCK_BYTES + size + paddingBytes(size), 0);
  return { length: length + END_BYTES, content: writeEntries() };
}

/** Returns the block that precedes a file. Once it is extracted, only its owner can read the file. */
function headerOf(path: string, size: number, mtime: Date): Buffer {
  const block = Buffer.alloc(BLOCK_BYTES);
  new Header({ path, size, mtime, type: "File", mode: OWNER_ONLY }).encode(block);
  return block;
}

function paddingBytes(size: number): number {
  return (BLOCK_BYTES - (size % BLOCK_BYTES)) % BLOCK_BYTES;
}

function sumLine(sha256: string, name: string): string {
  return `${sha256}  ${name}\n`;
}

/** A backup that is open for reading. */
export interface Archive {
  readonly path: string;
  /** The file descriptor. */
  readonly file: number;
}

/** Opens a backup for reading. The caller must close the file descriptor. */
export function openArchive(path: string): Result<Archive> {
  try {
    // Refuse pipes, because opening one can block forever, and a restore reads the file twice.
    if (!statSync(path).isFile())
      return err(`${path} is not a regular file. Specify the backup file itself.`);
    return ok({ path, file: openSync(path, "r") });
  } catch (error) {
    return err(`Can't restore ${path}: ${(error as Error).message}`);
  }
}

/**
 * Verifies the names and checksums of all files in a backup, and returns its manifest. If `folder`
 * is given, it must be empty, and the data files are also extracted into it.
 */
export function readArchive({ path, file }: Archive, folder?: string): Result<BackupContents> {
  try {
    // By file name: the content of each text file, and the checksum line of every file.
    const texts = new Map<string, Buffer>();
    const sums = new Map<string, string>();
    eachEntry(file, (entry) => {
      const name = checkedName(entry);
      if (sums.has(name)) throw new Error(`the backup contains ${name} twice`);

      const hash = createHash("sha256");
      // `isBackedUp` matches the node's data files, such as `state.db`. Only those are extracted.
      // All other files are `TEXT_FILES`, which are collected in memory.
      const target = folder !== undefined && isBackedUp(name) ? join(folder, name) : undefined;
      if (target !== undefined) writeFileSync(target, "", { flag: "wx", mode: OWNER_ONLY });

      return {
        write(chunk) {
          hash.update(chunk);
          if (target !== undefined) writeFileSync(target, chunk, { flag: "a" });
          if (!isBackedUp(name))
            texts.set(name, Buffer.concat([texts.get(name) ?? Buffer.of(), chunk]));
        },
        end: () => sums.set(name, sumLine(hash.digest("hex"), name)),
      };
    });

    const manifest = parseBackupManifest(String(texts.get(MANIFEST_FILE)));
    if (!manifest.ok) throw new Error(manifest.error);

    // The checksums that we computed must match those that the backup lists.
    sums.delete(SUMS_FILE);
    if ([...sums.values()].join("") !== String(texts.get(SUMS_FILE))) {
      throw new Error("the file is damaged (wrong checksum)");
    }
    return ok({ ...manifest.value, files: [...sums.keys()].filter(isBackedUp).sort() });
  } catch (error) {
    const { message, syscall } = error as NodeJS.ErrnoException;
    if (message === OLDER_BACKUP) return err(message);
    if (syscall !== undefined) return err(`Can't restore ${path}: ${message}`);
    return err(`Can't restore ${path}, because ${message}. Nothing was changed.`);
  }
}

/**
 * Returns an entry's name. Throws unless the entry is a regular file with a known name, so that an
 * archive can't smuggle in paths, links or devices.
 */
function checkedName({ path: name, type, size }: EntryData): string {
  const isText = TEXT_FILES.includes(name);
  if (type !== "File" || !(isText || isBackedUp(name))) {
    const printableName = name.replace(/[^\w.-]/g, "?");
    throw new Error(`the file contains "${printableName}", which doesn't belong in a backup`);
  }
  if (isText && size > TEXT_BYTES_MAX) throw new Error(`the backup's ${name} is too large`);
  return name;
}

interface EntryReader {
  write(chunk: Uint8Array): void;
  end(): void;
}

/** Gives each entry of a backup to a new reader. Throws if the file is damaged or incomplete. */
function eachEntry(file: number, createReader: (entry: EntryData) => EntryReader): void {
  const parser = new Parser({ strict: true });
  let reader: EntryReader | undefined;

  for (let offset = 0; ; offset += CHUNK_BYTES) {
    const chunk = Buffer.alloc(CHUNK_BYTES);
    const length = readSync(file, chunk, 0, CHUNK_BYTES, offset);
    // A tar file starts with the name of its first entry.
    if (offset === 0 && chunk.indexOf(MANIFEST_FILE) !== 0)
      throw new Error("the file is not a Watercooler backup");
    if (length === 0) throw new Error("the file is incomplete");

    parser.push(chunk.subarray(0, length));
    for (let event = nextEvent(parser); event !== undefined; event = nextEvent(parser)) {
      if (event.type === "end") return checkEnd(file, parser.position);
      if (event.type === "entry") reader = createReader(event.entry);
      else if (event.type === "body") reader?.write(event.data);
      else reader?.end();
    }
  }
}

/** The parser is content with the first of the two empty blocks that follow the last entry. */
function checkEnd(file: number, entriesBytes: number): void {
  if (fstatSync(file).size < entriesBytes + END_BYTES) throw new Error("the file is incomplete");
}

function nextEvent(parser: Parser): ParseEvent | undefined {
  try {
    return parser.next();
  } catch {
    throw new Error("the file is damaged");
  }
}

function parseBackupManifest(text: string): Result<BackupManifest> {
  const document = parseJson(text);
  const { format } = Object(document) as { format?: unknown };
  if (typeof format === "number" && format > FORMAT) {
    return err("the backup is from a newer version, so you need to update Watercooler first");
  }
  if (typeof format === "number" && format < FORMAT) return err(OLDER_BACKUP);

  const parsed = v.safeParse(manifestSchema, document);
  return parsed.success ? ok(parsed.output) : err(`the backup's ${MANIFEST_FILE} is damaged`);
}
