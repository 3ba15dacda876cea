// The interface through which code signs data without handling the private key.

import type { NodeId } from "./id.ts";

/** The length of an Ed25519 private key (RFC 8032, section 5.1.5). */
export const SEED_BYTES = 32;

/** An Ed25519 key pair. */
export interface Signer {
  readonly id: NodeId;
  sign(bytes: Uint8Array): Uint8Array;
}
