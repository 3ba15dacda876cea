// Rendezvous hashing (Thaler and Ravishankar 1998) lets nodes agree on which of them is responsible
// for a task, without exchanging messages. Nodes that know the same candidates compute the same
// order. When a node fails, only its own tasks move to other nodes.

import { utf8 } from "./bytes/bytes.ts";
import type { NodeId } from "./id.ts";

/** A function that computes SHA-256. */
export type Hash = (bytes: Uint8Array) => Uint8Array;

/**
 * Ranks the nodes for a task by the hash of node and task, with the highest first.
 *
 * `weights` caches the hashes. If you call this often, pass the same map for the same task.
 */
export function rendezvous(
  task: string,
  nodes: readonly NodeId[],
  hash: Hash,
  weights = new Map<NodeId, number>(),
): readonly NodeId[] {
  for (const node of nodes) if (!weights.has(node)) weights.set(node, weigh(task, node, hash));

  const weightOf = (node: NodeId) => weights.get(node) ?? 0;
  return nodes.toSorted(
    (left, right) => weightOf(right) - weightOf(left) || (left < right ? -1 : 1),
  );
}

/** Returns the first 48 bits of the hash, which a JavaScript number can hold exactly. */
function weigh(task: string, node: NodeId, hash: Hash): number {
  const bytes = hash(utf8(`${node} ${task}`)).subarray(0, 6);
  return bytes.reduce((weight, byte) => weight * 256 + byte, 0);
}
