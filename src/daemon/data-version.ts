// Recognises a data folder that is too old for this version, without changing it.
//
// Versions 0.5.0 and 0.6.0 have the same format number, so only their entries tell them apart. We
// search the database's bytes, because SQLite writes to the folder even when it only reads.
// `deploy/deb/files/preinst` does the same.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { err, ok, type Result, tryOrUndefined } from "#base/result";
import { STORE_FILE } from "#mesh/store/header";
import { modesConvertedTable } from "#office/upgrade/feature";
import { checkDataFormat } from "#trust/members/membership-file";

/** The field `version` of `nodeTable`, with its tag and length. A package adds its build time. */
const OLD_VERSION_FIELDS = ["\x1a\x050.5.0", "\x1a\x120.5.0+"];

/**
 * Fails for the data of a version before 0.6.0, with advice on how to convert it. Don't call this
 * while this process has the database open, because closing a file releases SQLite's lock on it.
 */
export function checkDataVersion(dataDir: string): Result<void> {
  const format = checkDataFormat(dataDir);
  if (!format.ok || !needsConversion(dataDir)) return format;

  return err(
    `The data in ${dataDir} is from Watercooler 0.5.0, which this version can't read. Nothing ` +
      "was changed. Start version 0.6.0 once to convert the data, and then update again.",
  );
}

/** Like `checkDataVersion`, but for a folder into which a backup has been extracted. */
export function checkBackupVersion(folder: string): Result<void> {
  if (!needsConversion(folder)) return ok(undefined);

  return err(
    "This backup is from Watercooler 0.5.0, which this version can't read. Nothing was restored. " +
      "Restore it with version 0.6.0, start that version once, and then update again.",
  );
}

function needsConversion(folder: string): boolean {
  const files = [STORE_FILE, `${STORE_FILE}-wal`].map((name) => readOrEmpty(join(folder, name)));
  const isStored = (text: string) => files.some((bytes) => bytes.includes(text));
  return !isStored(modesConvertedTable.name) && OLD_VERSION_FIELDS.some(isStored);
}

/** Errors are ignored here, because the store reports them when it opens the file. */
function readOrEmpty(path: string): Buffer {
  return tryOrUndefined(() => readFileSync(path)) ?? Buffer.of();
}
