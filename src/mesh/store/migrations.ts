import { crc32 } from "node:zlib";
import type { Database } from "better-sqlite3";
import { codeOf } from "./failure.ts";
import { pin, readPragma, setPragma } from "./pin.ts";

/**
 * SQL that changes one schema version to the next, and back. Never change a released step.
 *
 * `down` must leave every row as the older version would have written it, including checksums. Data
 * that only the newer version knows may be lost.
 */
export interface Step {
  readonly up: string;
  readonly down: string;
}

/**
 * The schema of the store, one step per version.
 *
 * - Entries refer to their origin by number. Its 56 characters in every row would need a third more
 *   pages (measured with entries of 250 bytes).
 * - The rows of one origin are stored together, because they change together: fewer pages are
 *   written.
 * - `sum` is a CRC-32 of the row. SQLite has no checksums and does not notice a flipped bit in a
 *   blob.
 * - The tables are STRICT, so SQLite's check notices a flipped bit that turns a blob into a text.
 *   The checksum does not, because the bytes stay the same.
 * - No table has a separate index, because neither check would notice a damaged one.
 */
export const STATE_STEPS: readonly Step[] = [
  {
    up: `CREATE TABLE origins (
     origin TEXT PRIMARY KEY, number INTEGER NOT NULL, coverage TEXT NOT NULL, sum INTEGER NOT NULL
   ) STRICT, WITHOUT ROWID;
   CREATE TABLE entries (
     origin INTEGER NOT NULL, key TEXT NOT NULL, body BLOB NOT NULL, signature BLOB NOT NULL,
     heard_wall_ms REAL NOT NULL, sum INTEGER NOT NULL, PRIMARY KEY (origin, key)
   ) STRICT, WITHOUT ROWID;
   CREATE TABLE peers (
     id TEXT PRIMARY KEY, addresses TEXT NOT NULL, last_linked_wall_ms REAL NOT NULL,
     sum INTEGER NOT NULL
   ) STRICT, WITHOUT ROWID;
   CREATE TABLE meta (key TEXT PRIMARY KEY, value TEXT NOT NULL, sum INTEGER NOT NULL)
     STRICT, WITHOUT ROWID;`,
    // There is no older version.
    down: "",
  },
];

export const SCHEMA_VERSION = STATE_STEPS.length;

/** In this table, each version stores the SQL that converts the database back. */
export const DOWNGRADES_TABLE = "ways_back";
const CREATE_DOWNGRADES = `CREATE TABLE IF NOT EXISTS ${DOWNGRADES_TABLE} (
  version INTEGER PRIMARY KEY, sql TEXT NOT NULL, sum INTEGER NOT NULL
) WITHOUT ROWID`;
/** Statements that can affect other files or settings. */
const FORBIDDEN = /\b(?:attach|detach|vacuum|pragma|load_extension)\b/i;

/**
 * Columns for a SELECT, from names with commas. Without "AS", a row takes its names from the schema
 * in the file, where a flipped bit can change their case.
 */
export function named(columns: string): string {
  return columns.replace(/\w+/g, "$& AS $&");
}

export function schemaVersion(db: Database): number {
  return readPragma(db, "user_version") as number;
}

/**
 * The schema version, found by the tables. If the number in the file differs, it was damaged, and
 * is corrected.
 */
export function repairVersion(db: Database): number {
  const stored = schemaVersion(db);
  const found = versionOfTables(db);
  if (stored !== found) setPragma(db, `user_version = ${found}`);
  return found;
}

function versionOfTables(db: Database): number {
  const named = pin(db.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'")).all();
  if (named.length === 0) return 0;
  if (!named.some((row) => (row as { name: string }).name === DOWNGRADES_TABLE)) return 1;
  const newest = pin(db.prepare(`SELECT max(version) AS version FROM ${DOWNGRADES_TABLE}`)).get();
  return (newest as { version: number | null }).version ?? 1;
}

/** Updates a database of an older version. Each step is one transaction. */
export function migrate(db: Database, steps: readonly Step[]): void {
  for (const [at, { up, down }] of steps.entries()) {
    if (at < schemaVersion(db)) continue;
    db.transaction(() => {
      db.exec(up);
      if (at > 0) saveDowngrade(db, at + 1, down);
      setPragma(db, `user_version = ${at + 1}`);
    })();
  }
}

/**
 * Converts a database of the next version back to this one, with the SQL stored in it. Returns
 * false and changes nothing if that is impossible, or if `isIntact` refuses the result.
 */
export function downgrade(db: Database, isIntact: () => boolean): boolean {
  const version = schemaVersion(db);
  try {
    db.transaction(() => {
      const sql = savedDowngrade(db, version);
      if (sql === undefined || FORBIDDEN.test(sql))
        throw new Error("no usable SQL to convert back");
      db.exec(sql);
      pin(db.prepare("DELETE FROM ways_back WHERE version = ?")).run(version);
      setPragma(db, `user_version = ${version - 1}`);
      if (!isIntact()) throw new Error("the converted database is damaged");
    })();
    return true;
  } catch (error) {
    // A problem of the disk, not of the database.
    if (/^SQLITE_(FULL|IOERR|READONLY|NOMEM)/.test(codeOf(error))) throw error;
    return false;
  }
}

function saveDowngrade(db: Database, version: number, sql: string): void {
  db.exec(CREATE_DOWNGRADES);
  const insert = pin(db.prepare("INSERT OR REPLACE INTO ways_back VALUES (?, ?, ?)"));
  insert.run(version, sql, sumOf(version, sql));
}

function savedDowngrade(db: Database, version: number): string | undefined {
  type Row = { readonly sql: string; readonly sum: number };
  const find = db.prepare<[number], Row>("SELECT sql, sum FROM ways_back WHERE version = ?");
  const row = pin(find).get(version);
  return row !== undefined && row.sum === sumOf(version, row.sql) ? row.sql : undefined;
}

function sumOf(version: number, sql: string): number {
  return crc32(JSON.stringify([version, sql]));
}
