import { existsSync, readFileSync } from "node:fs";
import SQLite, { type Database } from "better-sqlite3";
import { headerVersion, repairWriteVersion } from "./header.ts";
import {
  migrate,
  repairVersion,
  STATE_STEPS,
  type Step,
  schemaVersion,
  VERSIONS_TABLE,
} from "./migrations.ts";
import { pin, readPragma, setPragma } from "./pin.ts";
import { Rows } from "./rows.ts";

/**
 * Small pages, because a reading changes one row, and its whole page is written to the log. This
 * writes half the bytes of the default 4096, for up to 50 entries of 250 bytes per commit
 * (measured). In smaller pages such entries need overflow pages and cost twice as much.
 */
const PAGE_BYTES = 2048;
/**
 * Pages in the log before they are copied into the file: 2 MB. Many changes of one page are then
 * copied once. A larger log makes the next start slower.
 */
const LOG_PAGES_MAX = 1000;
/** Size to which the log file is cut after it was copied. */
const LOG_FILE_BYTES_MAX = LOG_PAGES_MAX * PAGE_BYTES;
/** The data of 32 nodes is 200 kB (measured). */
const CACHE_KIB_MAX = 512;
/** How long to wait at start for another program, such as the sqlite3 shell. */
const BUSY_MS_MAX = 2_000;

/** An open database, checked, with the schema of this version. */
export interface StoreConnection {
  readonly db: Database;
  readonly rows: Rows;
  /** The wrong schema number that was corrected, if any. */
  readonly repairedFrom: number | undefined;
}

/** The file's content is damaged. */
export class Damage extends Error {}

/** The file is intact, but its schema is newer than this version supports. */
export class NewerSchema extends Error {}

/**
 * Opens and checks the database at `path`, which must exist; a "new" one is an empty file.
 * Throws Damage, NewerSchema or SQLite's own errors, with nothing left open.
 */
export function connect(
  path: string,
  age: "new" | "old",
  steps: readonly Step[] = STATE_STEPS,
): StoreConnection {
  // Checked before SQLite opens the file, because that would already write to it.
  if (age === "old" && wasMigrated(path)) refuseNewer(headerVersion(path), steps.length);
  repairWriteVersion(path);
  const db = pin(new SQLite(path, { timeout: BUSY_MS_MAX, fileMustExist: true }));
  try {
    configure(db);
    check(db);
    const stored = schemaVersion(db);
    const version = repairVersion(db);
    updateSchema(db, version, steps);
    const rows = new Rows(db);
    const damage = rows.damage();
    if (damage !== undefined) throw new Damage(damage);
    return { db, rows, repairedFrom: stored === version ? undefined : stored };
  } catch (error) {
    db.close();
    throw error;
  }
}

function configure(db: Database): void {
  setPragma(db, `page_size = ${PAGE_BYTES}`);
  // In exclusive mode SQLite has the log's index in memory. Otherwise it is a memory-mapped file,
  // and a full or failing disk under such a file kills the process.
  setPragma(db, "locking_mode = EXCLUSIVE");
  setPragma(db, "mmap_size = 0");
  if (readPragma(db, "journal_mode = WAL") !== "wal") {
    throw new Damage("it can't be switched to write-ahead logging");
  }
  // Explicit, because better-sqlite3 uses NORMAL by default in WAL mode.
  setPragma(db, "synchronous = FULL");
  // Deleted data is overwritten with zeros.
  setPragma(db, "secure_delete = ON");
  setPragma(db, `wal_autocheckpoint = ${LOG_PAGES_MAX}`);
  setPragma(db, `journal_size_limit = ${LOG_FILE_BYTES_MAX}`);
  setPragma(db, `cache_size = -${CACHE_KIB_MAX}`);
  setPragma(db, "temp_store = MEMORY");
  setPragma(db, "cell_size_check = ON");
  // Acquires the exclusive lock now instead of at the first write.
  db.exec("BEGIN IMMEDIATE; COMMIT");
}

function check(db: Database): void {
  const result = readPragma(db, "quick_check(1)");
  if (result !== "ok") throw new Damage(String(result).replaceAll("\n", " "));
}

function updateSchema(db: Database, version: number, steps: readonly Step[]): void {
  if (version === steps.length) return;

  refuseNewer(version, steps.length);
  migrate(db, steps);
  // So that `headerVersion` can read the version from the file without its log.
  setPragma(db, "wal_checkpoint(TRUNCATE)");
}

function refuseNewer(version: number, highest: number): void {
  if (version > highest) throw new NewerSchema(`schema ${version}`);
}

/** Whether the file had a second step. Otherwise, a higher schema number is a flipped bit. */
function wasMigrated(path: string): boolean {
  const files = [path, `${path}-wal`].filter((one) => existsSync(one));
  return files.some((one) => readFileSync(one).includes(VERSIONS_TABLE));
}
