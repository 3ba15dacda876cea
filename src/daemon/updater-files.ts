// The service talks to the updater, which runs as root, through two files. It writes its requests
// to one file, and reads the updater's status from the other.

import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { textOrEmpty } from "#base/optional-file";
import type { Config } from "#config/config";
import type { UpdaterFiles } from "#feature/feature";

/**
 * Returns undefined if the node has no updater. It has one if it is installed as a package, or if
 * `WATERCOOLER_UPDATE_DATA` names an updater's folder.
 */
export function updaterFiles(
  { dataDir, updateDir, isInstalled }: Config,
  env: Readonly<Record<string, string | undefined>>,
): UpdaterFiles | undefined {
  if (!isInstalled && env.WATERCOOLER_UPDATE_DATA === undefined) return undefined;

  const requestFile = join(dataDir, "update-request");
  return {
    status: () => textOrEmpty(join(updateDir, "status.json")),
    request(line) {
      // Write the file atomically, because the updater reads it as soon as it appears.
      writeFileSync(`${requestFile}.new`, `${line}\n`);
      renameSync(`${requestFile}.new`, requestFile);
    },
  };
}
