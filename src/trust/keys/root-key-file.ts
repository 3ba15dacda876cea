import { existsSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { textOrEmpty } from "#base/optional-file";
import { recoverySeed } from "#office/access/shared/recovery-key";
import { createSecret } from "./identity.ts";

export const ROOT_KEY_FILE = "mesh-root-key.txt";

/** Saves a root key until somebody has written it down. Throws if it can't be written. */
export function keepRootKey(dataDir: string, text: string): void {
  createSecret(join(dataDir, ROOT_KEY_FILE), `${text}\n`);
}

/** The saved private key. Undefined if the file is missing, damaged or closed to this user. */
export function keptRootSeed(dataDir: string): Uint8Array | undefined {
  const seed = recoverySeed(textOrEmpty(join(dataDir, ROOT_KEY_FILE)));
  return seed.ok ? seed.value : undefined;
}

/** Overwrites and deletes the saved root key. A flash card may still keep a trace of it. */
export function dropRootKey(dataDir: string): void {
  const path = join(dataDir, ROOT_KEY_FILE);
  if (!existsSync(path)) return;
  writeFileSync(path, new Uint8Array(statSync(path).size), { flag: "r+", flush: true });
  rmSync(path, { force: true });
}
