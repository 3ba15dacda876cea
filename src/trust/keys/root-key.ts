import { createHash, randomBytes } from "node:crypto";
import { SEED_BYTES } from "#base/change";
import { recoveryKeyText, setupCode, setupLinkOf } from "#office/access/shared/recovery-key";
import { type Identity, identityOfSeed } from "./identity.ts";
import { keptRootSeed } from "./root-key-file.ts";

/** A new recovery key, also as people write it down. Its public half is the office's id. */
export function makeRootKey(): { readonly root: Identity; readonly text: string } {
  const seed = new Uint8Array(randomBytes(SEED_BYTES));
  return { root: identityOfSeed(seed), text: recoveryKeyText(seed) };
}

/** The link for the first owner, if this Pi has the recovery key. It works once. */
export function setupLink(dataDir: string, officeUrl: string): string | undefined {
  const seed = keptRootSeed(dataDir);
  const hash = (bytes: Uint8Array) => createHash("sha256").update(bytes).digest();
  return seed && setupLinkOf(officeUrl, setupCode(seed, hash));
}
