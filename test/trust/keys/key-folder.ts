import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { type Identity, loadOrCreateIdentity } from "#trust/keys/identity";

/** Creates a folder that is deleted when the test ends. */
export function folder(t: TestContext): string {
  const made = mkdtempSync(join(tmpdir(), "watercooler-trust-"));
  t.after(() => rmSync(made, { recursive: true, force: true }));
  return made;
}

/** Returns the identity in a folder, and creates it if there is none. */
export function identityIn(dir: string): Identity {
  const identity = loadOrCreateIdentity(dir);
  assert.ok(identity.ok, identity.ok ? "" : identity.error);
  return identity.value;
}
