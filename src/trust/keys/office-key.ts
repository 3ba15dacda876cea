// The office's key is the root of trust. Its private half signs the record that makes the first Pi
// a member, and is then discarded. Its public half is the office's id, against which every Pi's
// proof of membership is verified.

import { hash as digestOf, randomBytes } from "node:crypto";
import type { NodeId } from "#base/id";
import { SEED_BYTES } from "#base/signer";
import type { OfficeKey } from "../members/credential.ts";
import { createVerifier, type Identity, identityOfSeed } from "./identity.ts";

/** Generates the key pair of a new office. Never store the private half. */
export function newOfficeKey(): Identity {
  return identityOfSeed(randomBytes(SEED_BYTES));
}

/** Bundles an office's id, which is its public key, with the functions that check signatures. */
export function officeKey(office: NodeId): OfficeKey {
  const hash = (bytes: Uint8Array) => new Uint8Array(digestOf("sha256", bytes, "buffer"));
  return { office, verify: createVerifier(), hash };
}
