import { toHex, utf8 } from "./bytes/bytes.ts";
import type { NodeId } from "./id.ts";

/** SHA-256. */
export type Hash = (bytes: Uint8Array) => Uint8Array;

/**
 * Orders nodes for a task by the hash of both, highest first (rendezvous hashing; Thaler and
 * Ravishankar 1998). All nodes that know the same nodes get the same order. When one dies, only its
 * tasks move to another.
 */
export function rendezvous(task: string, nodes: readonly NodeId[], hash: Hash): readonly NodeId[] {
  return nodes
    .map((node) => ({ node, weight: toHex(weightOf(task, node, hash)) }))
    .sort((left, right) => (left.weight > right.weight ? -1 : 1))
    .map(({ node }) => node);
}

function weightOf(task: string, node: NodeId, hash: Hash): Uint8Array {
  return hash(utf8(`${node} ${task}`));
}
