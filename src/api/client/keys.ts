// The keys of people, links and scripts. Signing is plain JavaScript, because browsers offer no
// WebCrypto keys to pages that are served over plain HTTP.

import { getPublicKey, hashes, sign } from "@noble/ed25519";
import { sha512 } from "@noble/hashes/sha2.js";
import { base64urlnopad } from "@scure/base";
import { fromBase64url } from "#base/bytes/bytes";
import { SEED_BYTES, type Signer } from "#base/change";
import { nodeIdOfKey } from "#base/id";

hashes.sha512 = sha512;

export interface Key extends Signer {
  /** The private key in base64url. */
  readonly secret: string;
}

export function keyOfSeed(seed: Uint8Array): Key {
  return {
    id: nodeIdOfKey(getPublicKey(seed)),
    secret: base64urlnopad.encode(seed),
    sign: (bytes) => sign(bytes, seed),
  };
}

export function newKey(): Key {
  return keyOfSeed(crypto.getRandomValues(new Uint8Array(SEED_BYTES)));
}

/** The key of a secret, or of a whole link. Undefined if the text is neither. */
export function keyOfSecret(text: string): Key | undefined {
  const seed = fromBase64url(text.trim().replace(/^.*#link=/, ""));
  return seed?.length === SEED_BYTES ? keyOfSeed(seed) : undefined;
}

/** The link that gives a key to a browser. Browsers send the part after `#` to nobody. */
export function linkUrl(officeUrl: string, key: Key): string {
  return `${officeUrl}/#link=${key.secret}`;
}
