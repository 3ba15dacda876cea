// The office's recovery key as people write it down, and the one-time code that comes from it.

import { base64urlnopad } from "@scure/base";
import { concatBytes, equalBytes, utf8 } from "#base/bytes/bytes";
import { checksum, crockford, fromCrockford } from "#base/bytes/crockford";
import { SEED_BYTES } from "#base/change";
import type { Hash } from "#base/rendezvous";
import { err, ok, type Result } from "#base/result";

const CHECK_BYTES = 2;
/** Enough that nobody can guess the code from a proof that she has overheard. */
const SETUP_CODE_BYTES = 16;

/** Eleven groups of five characters. */
export function recoveryKeyText(seed: Uint8Array): string {
  return crockford(concatBytes([seed, checksum(seed, 16)]));
}

/** The private key in a text that somebody typed. The error is one line for that person. */
export function recoverySeed(text: string): Result<Uint8Array> {
  const bytes = fromCrockford(text, SEED_BYTES + CHECK_BYTES);
  if (!bytes.ok) return err(`this is not a recovery key (${bytes.error}): type it again`);
  const seed = bytes.value.slice(0, SEED_BYTES);
  const isRight = equalBytes(checksum(seed, 16), bytes.value.subarray(SEED_BYTES));
  return isRight ? ok(seed) : err("the recovery key has a typo: type it again");
}

/** The code with which the first owner names herself. It says nothing about the key. */
export function setupCode(seed: Uint8Array, hash: Hash): string {
  const hashed = hash(concatBytes([utf8("watercooler setup code 1\0"), seed]));
  return base64urlnopad.encode(hashed.subarray(0, SETUP_CODE_BYTES));
}

export function setupLinkOf(officeUrl: string, code: string): string {
  return `${officeUrl}/#setup=${code}`;
}

/** Proves that the holder of the code wants this owner. It is of no use for another one. */
export function ownerProof(
  code: string,
  { name, key }: { readonly name: string; readonly key: string },
  hash: Hash,
): string {
  return base64urlnopad.encode(
    hash(utf8(JSON.stringify(["watercooler owner 1", code, key, name]))),
  );
}
