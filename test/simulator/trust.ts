import { signChange } from "#api/client/changes";
import { equalBytes, utf8 } from "#base/bytes/bytes";
import type { Signer } from "#base/change";
import { type NodeId, nodeIdOfKey } from "#base/id";
import type { ReplicaPorts } from "#mesh/protocol/replica/replica";
import { encodeSigned, orderRecord } from "#mesh/tables/register-write";
import { endingChange } from "#trust/members/changes";
import { removals } from "#trust/members/tables";

// Hashes and signatures for the simulation: fast and deterministic, but not secure.

/** Replaces SHA-256: 32 bytes from two FNV-1a lanes. */
export function simHash(bytes: Uint8Array): Uint8Array {
  return hashFrom(0x811c9dc5, bytes);
}

/** Replaces a signature with the key of `origin`. */
export function simSign(origin: NodeId, body: Uint8Array): Uint8Array {
  let start = starts.get(origin);
  if (start === undefined) {
    start = new DataView(simHash(utf8(origin)).buffer).getUint32(0);
    starts.set(origin, start);
  }
  const signature = new Uint8Array(64);
  signature.set(hashFrom(start, body));
  return signature;
}

const starts = new Map<NodeId, number>();

function hashFrom(start: number, bytes: Uint8Array): Uint8Array {
  let low = start | 0;
  let high = 0x9e3779b9 | 0;
  for (let at = 0; at < bytes.length; at++) {
    low = Math.imul(low ^ (bytes[at] as number), 0x01000193);
    high = Math.imul(high ^ (bytes[at] as number), 0x85ebca6b) ^ (low >>> 15);
  }
  const words = new Int32Array(8);
  for (let at = 0; at < 8; at += 2) {
    words[at] = Math.imul(low ^ at, 0xc2b2ae35);
    words[at + 1] = Math.imul(high ^ at, 0x27d4eb2f);
  }
  return new Uint8Array(words.buffer);
}

/** Replaces a public key: made from a name. */
export function keyOfName(name: string): Uint8Array {
  return simHash(utf8(name));
}

export const SIM_CREDENTIAL = utf8("member");

/** Replaces a person's key pair: made from a name. */
export function simSigner(name: string): Signer {
  const id = nodeIdOfKey(keyOfName(name));
  return { id, sign: (bytes) => simSign(id, bytes) };
}

/** The recovery key of every simulated office. */
export const SIM_RECOVERY_KEY = simSigner("recovery key");

/** The part of the rules that checks the changes of people. */
export type PeopleTrust = Required<Pick<ReplicaPorts, "signatures" | "hash">>;

export const simTrust: ReplicaPorts = {
  signatures: {
    office: SIM_RECOVERY_KEY.id,
    verify: (signer, bytes, signature) => equalBytes(signature, simSign(signer, bytes)),
  },
  hash: simHash,
  verify: (entry) => equalBytes(entry.signature, simSign(entry.origin, entry.body)),
  admit: (_, credential) => equalBytes(credential, SIM_CREDENTIAL),
  removals,
};

/** The key and the value of an entry that removes a node, signed with the recovery key. */
export function simRemoval(node: NodeId): readonly [key: string, value: Uint8Array] {
  const { key, value } = endingChange("removed-pi", node, SIM_RECOVERY_KEY.id);
  const order = orderRecord.encode({ wallMs: 1, counter: 0, seen: [], below: 0 });
  const ports = {
    hash: simHash,
    randomBytes: (length: number) => new Uint8Array(length),
    wallMs: () => 1,
  };
  const change = { key, value, after: 0, order };
  const signed = signChange(SIM_RECOVERY_KEY, SIM_RECOVERY_KEY.id, change, ports);
  return [key, encodeSigned(signed) ?? new Uint8Array()];
}
