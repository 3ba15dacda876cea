import { closeSync, openSync, readSync, writeSync } from "node:fs";

// Reads the header of a store (SQLite's file format, section 1.3). SQLite itself would lock the
// file and copy its log into it. Don't call these while the process has the store open: closing a
// second descriptor drops the locks.

/** The name of the store in the data folder. */
export const STORE_FILE = "state.db";

const HEADER_BYTES = 100;
const SCHEMA_AT = 60;
/** SQLite never writes to a file with a higher "write version" than that of a file with a log. */
const WRITE_VERSION = { at: 18, max: 2 };

/** The schema number in the header; 0 without a header. Throws if the file can't be read. */
export function headerVersion(path: string): number {
  return readHeader(path)?.readInt32BE(SCHEMA_AT) ?? 0;
}

/** Undoes a flipped bit that makes the file read-only. Throws if it can't be read or written. */
export function repairWriteVersion(path: string): void {
  if ((readHeader(path)?.[WRITE_VERSION.at] ?? 0) <= WRITE_VERSION.max) return;
  const file = openSync(path, "r+");
  try {
    writeSync(file, Uint8Array.of(WRITE_VERSION.max), 0, 1, WRITE_VERSION.at);
  } finally {
    closeSync(file);
  }
}

function readHeader(path: string): Buffer | undefined {
  const header = Buffer.alloc(HEADER_BYTES);
  const file = openSync(path, "r");
  try {
    const length = readSync(file, header, 0, HEADER_BYTES, 0);
    const isDatabase = header.toString("latin1", 0, 16) === "SQLite format 3\0";
    return length === HEADER_BYTES && isDatabase ? header : undefined;
  } finally {
    closeSync(file);
  }
}
