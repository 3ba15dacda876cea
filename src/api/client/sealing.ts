// Encrypts 32 secret bytes to an Ed25519 key: a Diffie-Hellman exchange with a key that is used
// once, whose hashed result covers the bytes. The reader checks the opened key by its public half.

import { Point, utils } from "@noble/ed25519";
import { sha256 } from "@noble/hashes/sha2.js";
import { base64urlnopad } from "@scure/base";
import { concatBytes, fromBase64url, utf8 } from "#base/bytes/bytes";
import { SEED_BYTES } from "#base/change";
import { keyOfNodeId, type NodeId, PUBLIC_KEY_BYTES } from "#base/id";
import { type Key, newKey } from "./keys.ts";

/** The sealed bytes in base64url. Throws if `to` is no usable public key. */
export function seal(seed: Uint8Array, to: NodeId): string {
  const once = newKey();
  const sealed = covered(seed, once, keyOfNodeId(to));
  return base64urlnopad.encode(concatBytes([keyOfNodeId(once.id) ?? new Uint8Array(), sealed]));
}

/** Opens the result of `seal`. Another key gets other bytes. Undefined if the text is malformed. */
export function unseal(text: string, key: Key): Uint8Array | undefined {
  const bytes = fromBase64url(text) ?? new Uint8Array();
  try {
    return covered(bytes.slice(PUBLIC_KEY_BYTES), key, bytes.slice(0, PUBLIC_KEY_BYTES));
  } catch {
    return undefined;
  }
}

function covered(bytes: Uint8Array, own: Key, other: Uint8Array = new Uint8Array()): Uint8Array {
  const { scalar } = utils.getExtendedPublicKey(fromBase64url(own.secret) ?? new Uint8Array());
  // Without the cofactor, a prepared point could reveal bits of the private key.
  const shared = Point.fromBytes(other).clearCofactor().multiply(scalar);
  if (shared.is0() || bytes.length !== SEED_BYTES) throw new Error("the sealed key is damaged");
  const pad = sha256(concatBytes([utf8("watercooler seal 1\0"), shared.toBytes()]));
  return bytes.map((byte, at) => byte ^ (pad[at] ?? 0));
}
