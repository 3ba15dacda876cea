// A credential proves that a Pi belongs to an office. It needs nothing but the office's key, so a
// Pi that was off for months can check it too. It has three parts:
//
// - a chain of admissions: the recovery key admitted the first Pi, and each Pi the next one;
// - a permit: the key of a join code signed this Pi's key;
// - a proof that an administrator made that code.

import { utf8 } from "#base/bytes/bytes";
import { bytes, many, nested, record, uint } from "#base/bytes/tlv";
import { bytesToSign, type SignedChange, type Signer, valueHash } from "#base/change";
import type { NodeId } from "#base/id";
import { administratorsTable, ownerTable } from "#feature/writers";
import { SIGNATURE_BYTES } from "#mesh/protocol/replica/entry";
import { CREDENTIAL_BYTES_MAX } from "#mesh/protocol/replica/incarnation-start";
import type { Replica, ReplicaPorts } from "#mesh/protocol/replica/replica";
import { ONLY } from "#mesh/tables/keys";
import { nodeIdField } from "#mesh/tables/own-table";
import type { Register } from "#mesh/tables/register";
import { decodeWrite, encodeSigned } from "#mesh/tables/register-write";
import { joinCodeTable, NAMES_MAX, type Permit, permitRecord } from "./tables.ts";

/** A Pi asks any member, so the chains of 200 Pis have about 6 admissions, and seldom 14. */
const CHAIN_MAX = 32;

const admissionRecord = record({
  node: nodeIdField(1),
  /** How many Pis the admitting one knew. It tells which of two Pis came first. */
  rank: uint(2),
  signature: bytes(3, SIGNATURE_BYTES, SIGNATURE_BYTES),
});

const credentialRecord = record({
  chain: many(nested(1, admissionRecord), CHAIN_MAX),
  permit: nested(2, permitRecord),
  /** The rows of the code, the owner and the administrators, as far as the code needs them. */
  proof: many(bytes(3, CREDENTIAL_BYTES_MAX), 3),
});

/** An office's key, and the cryptography to check signatures for it. */
export interface OfficeKey extends NonNullable<ReplicaPorts["signatures"]> {
  readonly hash: ReplicaPorts["hash"];
}

/** The person who made a join code, with the versions of the rows that allowed it. */
export interface CodeMaker {
  readonly key: NodeId;
  /** 0 if the row was not needed. */
  readonly ownerVersion: number;
  readonly listVersion: number;
}

/** A credential whose signatures are right. Removals and revocations are not checked yet. */
export interface Credential {
  readonly holder: NodeId;
  /** The Pis of the chain: the office's first one at the start, the holder at the end. */
  readonly chain: readonly NodeId[];
  /** Pis that joined later have a higher rank, and no Pi has a lower one than its admitter. */
  readonly rank: number;
  /** The name and the rooms with which the holder joined. */
  readonly names: readonly string[];
  /** The key of the join code. For the first Pi it is the office's own. */
  readonly code: NodeId;
  /** How many Pis the code is for. The office's own key has no limit. */
  readonly uses: number;
  readonly maker: CodeMaker;
}

/** Signs a Pi's permit with the key of a join code. */
export function signPermit(
  office: NodeId,
  code: Signer,
  node: NodeId,
  wanted: readonly string[],
): Permit {
  const names = [...new Set(wanted)].slice(0, NAMES_MAX);
  return { code: code.id, names, signature: code.sign(signed("permit", office, node, names)) };
}

export function isPermitFor(node: NodeId, permit: Permit, { office, verify }: OfficeKey): boolean {
  return verify(permit.code, signed("permit", office, node, permit.names), permit.signature);
}

/** The credential of a Pi that the recovery key admits itself. */
export function firstCredential(
  recoveryKey: Signer,
  node: NodeId,
  names: readonly string[] = [],
  rank = 0,
): Uint8Array {
  const { id: office } = recoveryKey;
  const signature = recoveryKey.sign(signed("admission", office, node, rank));
  const permit = signPermit(office, recoveryKey, node, names);
  return credentialRecord.encode({ chain: [{ node, rank, signature }], permit, proof: [] });
}

export interface Admitter {
  readonly office: NodeId;
  readonly signer: Signer;
  readonly credential: Uint8Array;
  readonly replica: Replica;
}

/** The credential that a member gives to a new Pi. Undefined if it would be too long. */
export function issueCredential(
  { office, signer, credential, replica }: Admitter,
  node: NodeId,
  permit: Permit,
  rank: number,
): Uint8Array | undefined {
  const own = credentialRecord.decode(credential);
  if (!own.ok || own.value.chain.length >= CHAIN_MAX) return undefined;
  const signature = signer.sign(signed("admission", office, node, rank));
  const chain = [...own.value.chain, { node, rank, signature }];
  const code = joinCodeTable.row(replica, permit.code);
  const owner = ownerTable.row(replica, ONLY);
  const rows = [code, owner, administratorsTable.row(replica, ONLY)];
  const maker = code?.signed?.signer;
  const needed = maker === office ? 1 : maker === owner?.value.key ? 2 : 3;
  const proof = rows
    .slice(0, needed)
    .flatMap((row) => (row?.signed && encodeSigned(row.signed)) ?? []);
  const issued = credentialRecord.encode({ chain, permit, proof });
  return issued.length <= CREDENTIAL_BYTES_MAX ? issued : undefined;
}

/** Checks all signatures of a credential. Undefined if it is invalid or of another office. */
export function readCredential(encoded: Uint8Array, key: OfficeKey): Credential | undefined {
  const decoded = credentialRecord.decode(encoded);
  if (!decoded.ok) return undefined;
  const { chain, permit, proof } = decoded.value;
  const holder = chain.at(-1)?.node;
  // The chain comes first, so that a stranger's credential costs only one signature.
  const isChained = chain.every(({ node, rank, signature }, at) => {
    const admitter = chain[at - 1]?.node ?? key.office;
    return key.verify(admitter, signed("admission", key.office, node, rank), signature);
  });
  if (holder === undefined || !isChained || !isPermitFor(holder, permit, key)) return undefined;
  const proved = provedCode(permit.code, proof, key);
  return (
    proved && {
      holder,
      chain: chain.map(({ node }) => node),
      rank: Math.max(...chain.map(({ rank }) => rank)),
      names: permit.names,
      code: permit.code,
      ...proved,
    }
  );
}

/** Follows a proof from the code up to the recovery key. Undefined if it does not lead there. */
function provedCode(code: NodeId, proof: readonly Uint8Array[], key: OfficeKey) {
  const { office } = key;
  if (code === office) {
    const maker = { key: office, ownerVersion: 0, listVersion: 0 };
    return { maker, uses: Number.POSITIVE_INFINITY };
  }
  const made = provedRow(joinCodeTable, code, proof[0], key);
  const owner = provedRow(ownerTable, ONLY, proof[1], key);
  const list = provedRow(administratorsTable, ONLY, proof[2], key);
  const owners = owner === undefined ? [office] : [office, owner.value.key];
  const administrators = [...owners, ...(list?.value ?? []).map((one) => one.key)];
  if (owner !== undefined && owner.signer !== office) return undefined;
  if (list !== undefined && !owners.includes(list.signer)) return undefined;
  if (made === undefined || !administrators.includes(made.signer)) return undefined;
  const versions = { ownerVersion: owner?.version ?? 0, listVersion: list?.version ?? 0 };
  return { maker: { key: made.signer, ...versions }, uses: made.value.uses };
}

/** A row with a right signature. Whether its signer may write it is not checked. */
function provedRow<K, V>(
  table: Register<K, V>,
  rowKey: K,
  stored: Uint8Array | undefined,
  { office, verify, hash }: OfficeKey,
): (SignedChange & { readonly value: V }) | undefined {
  const key = table.entryKey(rowKey);
  const change = decodeWrite({ origin: office, key, value: stored })?.signed;
  const parsed = table.parse(key, change?.json);
  if (change === undefined || !parsed.ok || parsed.value.value === undefined) return undefined;
  const body = bytesToSign(office, change, valueHash(change, hash));
  const isSigned = verify(change.signer, body, change.signature);
  return isSigned ? { ...change, value: parsed.value.value } : undefined;
}

/** The signed bytes begin with their purpose, so that no signature can be used for another one. */
function signed(purpose: "admission" | "permit", ...facts: readonly unknown[]): Uint8Array {
  return utf8(JSON.stringify([`watercooler ${purpose} 1`, ...facts]));
}
