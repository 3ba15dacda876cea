import { closeSync, openSync, readSync } from "node:fs";

// Reads the header of a store (SQLite's file format, section 1.3). SQLite itself would lock the
// file and copy its log into it. Don't call this while the process has the store open: closing a
// second descriptor drops the locks.

/** The name of the store in the data folder. */
export const STORE_FILE = "state.db";

const HEADER_BYTES = 100;
const SCHEMA_AT = 60;

/** The schema number in the header; 0 without a header. Throws if the file can't be read. */
export function headerVersion(path: string): number {
  const header = Buffer.alloc(HEADER_BYTES);
  const file = openSync(path, "r");
  try {
    const length = readSync(file, header, 0, HEADER_BYTES, 0);
    const isDatabase = header.toString("latin1", 0, 16) === "SQLite format 3\0";
    return length === HEADER_BYTES && isDatabase ? header.readInt32BE(SCHEMA_AT) : 0;
  } finally {
    closeSync(file);
  }
}
