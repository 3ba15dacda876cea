// Decides what a backup contains. The backup command and a download both collect the data files in
// a temporary folder, and then use these functions to complete and pack it.

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Millis } from "#base/time/time";
import type { StreamedFile } from "#feature/operation";
import { unusable } from "#mesh/store/check";
import { STORE_FILE } from "#mesh/store/header";
import { CONFIG_FILE, FORMAT, MANIFEST_FILE, OWNER_ONLY, pack } from "./archive.ts";
import { isBackedUp, isHistory, namesIn } from "./data-files.ts";

/** The facts about a node that a backup contains, apart from its data files. */
interface BackupFacts {
  readonly node: { readonly id: string; readonly name: string };
  readonly version: string;
  readonly wallMs: Millis;
  /** The content of the node's configuration file. Undefined if the node uses the defaults. */
  readonly config: string | Buffer | undefined;
}

export interface PackedBackup extends StreamedFile {
  readonly made_at: string;
  /** The names of the data files. */
  readonly files: readonly string[];
}

/**
 * Adds a running node's other data files to the folder with the copies of its databases. Throws if
 * the copies couldn't be restored.
 */
export function completeCopies(dataDir: string, folder: string): void {
  const problem = unusable(join(folder, STORE_FILE));
  if (problem !== undefined) throw new Error(`${problem} Restart the Pi and try again.`);

  for (const file of namesIn(dataDir).filter(isBackedUp)) {
    if (!file.includes(".db")) addFile(folder, file, readFileSync(join(dataDir, file)));
  }
}

/** Packs a folder of data files. The folder must exist until the backup's content has been read. */
export function packBackup(folder: string, facts: BackupFacts): PackedBackup {
  const { node, version, config } = facts;
  const files = namesIn(folder).filter(isBackedUp);
  const made_at = new Date(facts.wallMs).toISOString();
  const manifest = { format: FORMAT, made_at, version, node };
  addFile(folder, MANIFEST_FILE, `${JSON.stringify(manifest, undefined, 2)}\n`);
  if (config !== undefined) addFile(folder, CONFIG_FILE, config);

  const textFiles = [MANIFEST_FILE, ...(config === undefined ? [] : [CONFIG_FILE])];
  // Pack the history last, because it can take minutes.
  const names = [...files.filter((file) => !isHistory(file)), ...files.filter(isHistory)];
  return { ...pack(folder, [...textFiles, ...names]), made_at, files };
}

function addFile(folder: string, name: string, content: string | Buffer): void {
  writeFileSync(join(folder, name), content, { flag: "wx", mode: OWNER_ONLY });
}
