// Stores the setup code, which is the secret in the setup link. Anyone who has it can create the
// office's first administrator.

import { randomBytes } from "node:crypto";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { textOrEmpty } from "#base/optional-file";
import type { SetupCodeFile } from "#feature/feature";
import { writeSecret } from "./identity.ts";

export const SETUP_CODE_FILE = "setup-code";
/** 128 bits are too many to guess. */
const CODE_BYTES = 16;

/** Saves a new code for creating the first administrator. Throws if it can't be written. */
export function createSetupCode(dataDir: string): void {
  writeSecret(join(dataDir, SETUP_CODE_FILE), `${randomBytes(CODE_BYTES).toString("hex")}\n`);
}

/** Gives access to the setup code in a data folder. Only the Pi that created the office has one. */
export function setupCodeFile(dataDir: string): SetupCodeFile {
  const path = join(dataDir, SETUP_CODE_FILE);
  return {
    read: () => textOrEmpty(path).trim() || undefined,
    delete: () => rmSync(path, { force: true }),
  };
}
