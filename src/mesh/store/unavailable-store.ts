// Lets a node start even though its disk is full or read-only, which is a common way for an SD card
// to fail. The node loads its stored data, runs from memory, and resumes saving when the disk
// recovers.

import { accessSync, constants, copyFileSync, existsSync, mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type Log, silentLog } from "#base/log";
import { err, ok, type Result } from "#base/result";
import { codeOf, probeDisk } from "./failure.ts";
import { STORE_FILE } from "./header.ts";
import { openStore } from "./open.ts";
import type {
  Batch,
  Copyable,
  Durability,
  Snapshot,
  Store,
  StoreFailure,
  StoreState,
} from "./port.ts";
import { FILE_ENDS } from "./quarantine.ts";
import type { SqliteStore } from "./sqlite.ts";

/** An in-memory folder on Linux. Other temporary folders are often on the same read-only disk. */
const MEMORY_FOLDER = "/dev/shm";
const EMPTY: Snapshot = { origins: [], remembered: [], meta: {} };

/**
 * Opens the store. If its disk is full or read-only, returns an `UnavailableStore`, so that the
 * node can run from memory until the disk recovers. Any other failure is returned as a one-line
 * message for the user.
 */
export function openOrUnavailable(path: string, log: Log): Result<Store & Copyable> {
  const opened = openStore(path, log);
  if (opened.ok) return opened;

  // `disk` is only set if the disk is full or read-only.
  const { message, disk } = opened.error;
  if (disk === undefined || lacksPermission(path)) return err(message);

  const snapshot = readFromCopy(path);
  if (!snapshot.ok) return err(`${message} The file can't be read either (${snapshot.error}).`);
  log.write("error", "can't write to the database, so data is being kept in memory", {
    failure: disk,
    says: message,
  });
  return ok(new UnavailableStore(path, log, snapshot.value, disk));
}

/**
 * Checks whether file permissions prevent writing. Waiting wouldn't help in that case, so the user
 * has to fix them.
 */
function lacksPermission(path: string): boolean {
  try {
    for (const place of [dirname(path), path])
      if (existsSync(place)) accessSync(place, constants.W_OK);
    return false;
  } catch (error) {
    return ["EACCES", "EPERM"].includes(codeOf(error));
  }
}

/**
 * Reads the store from a temporary copy of all its files, because SQLite needs write access even to
 * read its write-ahead log.
 */
export function readFromCopy(path: string): Result<Snapshot> {
  if (!FILE_ENDS.some((suffix) => existsSync(path + suffix))) return ok(EMPTY);
  try {
    const root = existsSync(MEMORY_FOLDER) ? MEMORY_FOLDER : tmpdir();
    using folder = mkdtempDisposableSync(join(root, "watercooler-"));
    const copy = join(folder.path, STORE_FILE);
    for (const suffix of FILE_ENDS) {
      if (existsSync(path + suffix)) copyFileSync(path + suffix, copy + suffix);
    }

    const opened = openStore(copy, silentLog);
    if (!opened.ok) return err(opened.error.message);
    const snapshot = opened.value.load();
    opened.value.close();
    return ok(snapshot);
  } catch (error) {
    return err((error as Error).message);
  }
}

/**
 * A substitute for a store whose disk is full or read-only. Every commit checks the disk again.
 * Once the disk is writable, this class opens the real store and reports it as reopened, so that
 * all data is saved again.
 */
export class UnavailableStore implements Store, Copyable {
  private store: SqliteStore | undefined;
  private status: "open" | "closed" = "open";
  private readonly path: string;
  private readonly log: Log;
  private readonly snapshot: Snapshot;
  private failure: StoreFailure;

  constructor(path: string, log: Log, snapshot: Snapshot, failure: StoreFailure) {
    this.path = path;
    this.log = log;
    this.snapshot = snapshot;
    this.failure = failure;
  }

  load(): Snapshot {
    return this.store?.load() ?? this.snapshot;
  }

  meta(): Snapshot["meta"] {
    return this.store?.meta() ?? this.snapshot.meta;
  }

  commit(batch: Batch, durability: Durability): Result<void, StoreFailure> {
    this.store ??= this.tryToOpen();
    return this.store?.commit(batch, durability) ?? err(this.failure);
  }

  state(): StoreState {
    const state = this.store?.state();
    if (state !== undefined) return { ...state, reopened: state.reopened + 1 };
    const counts = { bytes: 0, commits: 0, syncs: 0, reopened: 0 };
    return { failure: this.failure, ...counts, movedAside: undefined };
  }

  async copyTo(path: string): Promise<void> {
    if (this.store === undefined) throw new Error(`the disk is ${this.failure}`);
    await this.store.copyTo(path);
  }

  close(): void {
    this.status = "closed";
    this.store?.close();
  }

  private tryToOpen(): SqliteStore | undefined {
    if (this.status === "closed") return undefined;

    // The folder is missing while its disk is being remounted. Creating it would put a new database
    // underneath the mount point, where it disappears as soon as the disk is back.
    if (!existsSync(dirname(this.path))) return undefined;

    const disk = probeDisk(this.path);
    // `probeDisk` names the cause of a failure, and falls back to "broken" if the disk is neither
    // full nor read-only. Here, that result therefore means that the disk may have recovered.
    if (disk !== "broken") {
      this.failure = disk;
      return undefined;
    }
    const opened = openStore(this.path, this.log);
    if (!opened.ok) {
      this.failure = opened.error.disk ?? "broken";
      return undefined;
    }
    this.log.write("info", "the database is writable again");
    return opened.value;
  }
}
