// The value of a change that removes a Pi or revokes a join code.
//
// Nobody can prove when a key signed something. So the change lists the Pis which that key had let
// in and which stay. All others count for nothing.

import { sha256 } from "@noble/hashes/sha2.js";
import { base64urlnopad } from "@scure/base";
import { utf8 } from "#base/bytes/bytes";

/** 72 bits: too many to find another key with the mark of a given one. */
export const MARK_LENGTH = 12;
/** 162 bits. With them, the key of the change still fits. */
export const DIGEST_LENGTH = 27;
/** The number of marks that fit into the value of a register, beside any name. */
export const STAYING_MAX = 240;
export const REMOVED_NAME_LENGTH_MAX = 64;

export interface Ending {
  /** Depends on all ids that stay, so a thief can't prepare two keys with the same mark. */
  readonly salt: string;
  /** The marks of the Pis that stay. Their whole ids would not fit. */
  readonly staying: readonly string[];
  /** The name of a removed Pi, for the log. The Pi's own entries are deleted. */
  readonly name?: string | undefined;
}

/** The value with which only these Pis stay. */
export function endingWith(ids: readonly string[], name?: string): Ending {
  const sorted = [...new Set(ids)].sort();
  const salt = hashOf(sorted, DIGEST_LENGTH);
  const staying = sorted.map((id) => hashOf([salt, id], MARK_LENGTH));
  return { salt, staying, ...(name && { name: name.slice(0, REMOVED_NAME_LENGTH_MAX) }) };
}

export function keeps({ salt, staying }: Ending, id: string): boolean {
  return staying.includes(hashOf([salt, id], MARK_LENGTH));
}

/** The last part of the change's key. Another value is another row, so it replaces nothing. */
export function digestOf({ salt, staying, name }: Ending): string {
  return hashOf([salt, staying, name ?? null], DIGEST_LENGTH);
}

function hashOf(parts: readonly unknown[], length: number): string {
  return base64urlnopad.encode(sha256(utf8(JSON.stringify(parts)))).slice(0, length);
}
