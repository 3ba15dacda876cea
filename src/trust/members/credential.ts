// A credential proves that a Pi belongs to an office. Like a certificate chain, it is a chain of
// signed admissions: the office's key admitted the first Pi, and each Pi admitted the next.
// Verifying it only takes the office's public key, so a Pi that has been off for months still
// accepts members that joined in the meantime.
//
// A permit is a request for a credential. It contains the new Pi's key, signed with the key of a
// join code.

import { utf8 } from "#base/bytes/bytes";
import { bytes, many, nested, record, text, uint } from "#base/bytes/tlv";
import type { NodeId } from "#base/id";
import type { Signer } from "#base/signer";
import { SIGNATURE_BYTES } from "#mesh/protocol/replica/entry";
import { nodeIdField } from "#mesh/tables/single-writer-table";

/**
 * A Pi can join through any member, so in an office of 200 Pis, a chain has about 6 admissions, and
 * rarely as many as 14.
 */
const CHAIN_MAX = 32;
const NAMES_MAX = 8;

/** The name and rooms that a Pi asks for. The Pi chooses them itself, so they aren't signed. */
const namesField = many(text(2, 64), NAMES_MAX);

const admissionRecord = record({
  node: nodeIdField(1),
  /** How many Pis the admitting Pi knew of. This shows which of two Pis joined first. */
  rank: uint(2),
  signature: bytes(3, SIGNATURE_BYTES, SIGNATURE_BYTES),
});

const credentialRecord = record({
  chain: many(nested(1, admissionRecord), CHAIN_MAX),
  names: namesField,
});

export const permitRecord = record({
  /** The public key of the join code. */
  code: nodeIdField(1),
  names: namesField,
  signature: bytes(3, SIGNATURE_BYTES, SIGNATURE_BYTES),
});
export type Permit = Parameters<typeof permitRecord.encode>[0];

/** An office's public key, and the cryptography to check signatures for it. */
export interface OfficeKey {
  readonly office: NodeId;
  verify(signer: NodeId, bytes: Uint8Array, signature: Uint8Array): boolean;
  /** Computes a SHA-256 hash. */
  hash(bytes: Uint8Array): Uint8Array;
}

/** A credential with valid signatures. Removals have not been checked yet. */
export interface Credential {
  readonly holder: NodeId;
  /** The Pis in the chain, from the office's first Pi to the holder. */
  readonly chain: readonly NodeId[];
  /** Pis that joined later have a higher rank. A Pi never ranks below the Pi that admitted it. */
  readonly rank: number;
  /** The name and the rooms with which the holder joined. */
  readonly names: readonly string[];
}

/** Signs a Pi's permit with the key of a join code. */
export function signPermit(
  office: NodeId,
  code: Signer,
  node: NodeId,
  names: readonly string[],
): Permit {
  const signature = code.sign(bytesToSign("permit", office, node));
  return { code: code.id, names: distinct(names), signature };
}

/** Whether the permit was signed for this node and office, by the join code that it names. */
export function isPermitFor(node: NodeId, permit: Permit, { office, verify }: OfficeKey): boolean {
  return verify(permit.code, bytesToSign("permit", office, node), permit.signature);
}

/** Creates the credential of a Pi that is admitted directly with the office's private key. */
export function firstCredential(
  office: Signer,
  node: NodeId,
  names: readonly string[] = [],
  rank = 0,
): Uint8Array {
  const signature = office.sign(bytesToSign("admission", office.id, node, rank));
  return credentialRecord.encode({ chain: [{ node, rank, signature }], names: distinct(names) });
}

export interface Admitter {
  readonly office: NodeId;
  readonly signer: Signer;
  readonly credential: Uint8Array;
}

/**
 * Extends the admitter's own credential to a new Pi. Returns undefined if the admitter's credential
 * can't be decoded, or if the chain would exceed `CHAIN_MAX` admissions.
 */
export function issueCredential(
  { office, signer, credential }: Admitter,
  node: NodeId,
  names: readonly string[],
  rank: number,
): Uint8Array | undefined {
  const decoded = credentialRecord.decode(credential);
  if (!decoded.ok || decoded.value.chain.length >= CHAIN_MAX) return undefined;

  const signature = signer.sign(bytesToSign("admission", office, node, rank));
  const chain = [...decoded.value.chain, { node, rank, signature }];
  return credentialRecord.encode({ chain, names: distinct(names) });
}

/** Verifies all signatures of a credential. Undefined if it is invalid or from another office. */
export function readCredential(encoded: Uint8Array, key: OfficeKey): Credential | undefined {
  const decoded = credentialRecord.decode(encoded);
  if (!decoded.ok) return undefined;

  const { chain, names } = decoded.value;
  const holder = chain.at(-1)?.node;
  // We start at the office's key, so a stranger's credential only costs one signature check.
  const isChained = chain.every(({ node, rank, signature }, index) => {
    const admitter = chain[index - 1]?.node ?? key.office;
    return key.verify(admitter, bytesToSign("admission", key.office, node, rank), signature);
  });
  if (holder === undefined || !isChained) return undefined;

  const rank = Math.max(...chain.map((admission) => admission.rank));
  return { holder, chain: chain.map(({ node }) => node), rank, names };
}

function distinct(names: readonly string[]): string[] {
  return [...new Set(names)].slice(0, NAMES_MAX);
}

/**
 * The signed bytes start with their purpose, so a signature can't be reused for another purpose.
 */
function bytesToSign(purpose: "admission" | "permit", ...facts: readonly unknown[]): Uint8Array {
  return utf8(JSON.stringify([`watercooler ${purpose} 2`, ...facts]));
}
