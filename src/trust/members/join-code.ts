import { concatBytes, equalBytes, utf8 } from "#base/bytes/bytes";
import { checksum, crockford, fromCrockford } from "#base/bytes/crockford";
import { keyOfNodeId, type NodeId } from "#base/id";
import { err, ok, type Result } from "#base/result";

/** 128 bits: too many to guess. */
export const SECRET_BYTES = 16;
/** Long enough that nobody can find another office key with the same beginning. */
const TAG_BYTES = 8;
const CHECK_BYTES = 1;
/** Fills a code up to the 32 bytes of a private key. */
const SEED_END = utf8("joincode");

/** The content of a join code. Its holder may join this office, and no other. */
export interface JoinCode {
  readonly secret: Uint8Array;
  readonly officeTag: Uint8Array;
}

/** The first bytes of an office's key: enough to tell offices apart. */
export function tagOf(office: NodeId): Uint8Array {
  return (keyOfNodeId(office) ?? new Uint8Array()).subarray(0, TAG_BYTES);
}

export function isCodeOf(office: NodeId, code: JoinCode): boolean {
  return equalBytes(tagOf(office), code.officeTag);
}

/** The Ed25519 private key of a code. The office stores only the public half. */
export function seedOf({ secret, officeTag }: JoinCode): Uint8Array {
  return concatBytes([secret, officeTag, SEED_END]);
}

/** Encodes a code as eight groups of five characters. */
export function encodeJoinCode({ secret, officeTag }: JoinCode): string {
  const content = concatBytes([secret, officeTag]);
  return crockford(concatBytes([content, checksum(content, 8)]));
}

/** Reads a code as somebody typed it. The error is one line for that person. */
export function decodeJoinCode(text: string): Result<JoinCode> {
  const bytes = fromCrockford(text, SECRET_BYTES + TAG_BYTES + CHECK_BYTES);
  if (!bytes.ok) return err(`not a join code (${bytes.error}): type it again`);
  const content = bytes.value.subarray(0, SECRET_BYTES + TAG_BYTES);
  if (!equalBytes(checksum(content, 8), bytes.value.subarray(content.length))) {
    return err("the join code has a typo: type it again");
  }
  return ok({ secret: content.slice(0, SECRET_BYTES), officeTag: content.slice(SECRET_BYTES) });
}
