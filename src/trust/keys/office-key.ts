import { createHash, randomBytes } from "node:crypto";
import type { NodeId } from "#base/id";
import { SEED_BYTES } from "#base/signer";
import type { OfficeKey } from "../members/credential.ts";
import { createVerifier, type Identity, identityOfSeed } from "./identity.ts";

/**
 * The key pair of a new office. Its public half is the office's id. Never store the private half.
 */
export function newOfficeKey(): Identity {
  return identityOfSeed(randomBytes(SEED_BYTES));
}

/** Checks the signatures of an office with Node's OpenSSL. */
export function officeKey(office: NodeId): OfficeKey {
  const hash = (bytes: Uint8Array) => new Uint8Array(createHash("sha256").update(bytes).digest());
  return { office, verify: createVerifier(), hash };
}
