import { equalBytes, utf8 } from "#base/bytes/bytes";
import { type NodeId, nodeIdOfKey } from "#base/id";
import type { ReplicaPorts } from "#mesh/protocol/replica/replica";
import { writeRecord } from "#mesh/tables/lww-map-write";
import { removedPiTable } from "#office/nodes/tables";
import { removalIn } from "#trust/members/tables";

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

/** The id of every simulated office. */
export const SIM_OFFICE_ID = nodeIdOfKey(keyOfName("office"));

export const simTrust: ReplicaPorts = {
  hash: simHash,
  verify: (entry) => equalBytes(entry.signature, simSign(entry.origin, entry.body)),
  admit: (_, credential) => equalBytes(credential, SIM_CREDENTIAL),
  removalIn,
};

/** The key and the value of an entry that removes a node. */
export function simRemoval(node: NodeId): readonly [key: string, value: Uint8Array] {
  const key = removedPiTable.entryKey({ node, remover: SIM_OFFICE_ID });
  const json = JSON.stringify({ staying: [] });
  return [
    key,
    writeRecord.encode({
      version: 1,
      wallMs: 1,
      counter: 0,
      seen: [],
      below: 0,
      json,
      edits: "row",
      itemChanges: [],
    }),
  ];
}
