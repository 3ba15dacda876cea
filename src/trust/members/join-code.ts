// The format of a join code. A code contains a secret, the first bytes of the office's key, and a
// checksum that catches typos. It is written in Crockford's Base32, so that people can type it.

import { concatBytes, equalBytes, utf8 } from "#base/bytes/bytes";
import { checksum, crockford, fromCrockford } from "#base/bytes/crockford";
import { keyOfNodeId, type NodeId } from "#base/id";
import { err, ok, type Result } from "#base/result";

/** 128 bits are too many to guess. */
export const SECRET_BYTES = 16;
/** This is long enough that no one can find another office key with the same prefix. */
const TAG_BYTES = 8;
const CHECK_BYTES = 1;
const CHECK_BITS = 8;
/** Pads a code to the 32 bytes of a private key. */
const SEED_END = utf8("joincode");

/** The contents of a join code. It is only valid for the office that `officeTag` identifies. */
export interface JoinCode {
  readonly secret: Uint8Array;
  readonly officeTag: Uint8Array;
}

/** Returns the first bytes of an office's key, which are enough to tell offices apart. */
export function tagOf(office: NodeId): Uint8Array {
  return (keyOfNodeId(office) ?? new Uint8Array()).subarray(0, TAG_BYTES);
}

export function isCodeOf(office: NodeId, code: JoinCode): boolean {
  return equalBytes(tagOf(office), code.officeTag);
}

/** Returns the seed of a code's Ed25519 key pair. The office only stores the public key. */
export function seedOf({ secret, officeTag }: JoinCode): Uint8Array {
  return concatBytes([secret, officeTag, SEED_END]);
}

/** Encodes a code as eight groups of five characters. */
export function encodeJoinCode({ secret, officeTag }: JoinCode): string {
  const content = concatBytes([secret, officeTag]);
  return crockford(concatBytes([content, checksum(content, CHECK_BITS)]));
}

/** Parses a code as someone typed it. On failure, returns a one-line message for that person. */
export function decodeJoinCode(text: string): Result<JoinCode> {
  const bytes = fromCrockford(text, SECRET_BYTES + TAG_BYTES + CHECK_BYTES);
  if (!bytes.ok) {
    return err(`This is not a valid join code, because ${bytes.error}. Check it and try again.`);
  }

  const content = bytes.value.subarray(0, SECRET_BYTES + TAG_BYTES);
  if (!equalBytes(checksum(content, CHECK_BITS), bytes.value.subarray(content.length))) {
    return err("The join code contains a typo. Check it and try again.");
  }
  return ok({ secret: content.slice(0, SECRET_BYTES), officeTag: content.slice(SECRET_BYTES) });
}
