import { utf8 } from "./bytes/bytes.ts";
import type { NodeId } from "./id.ts";

/** SHA-256. */
export type Hash = (bytes: Uint8Array) => Uint8Array;

/**
 * Orders nodes for a task by the hash of both, highest first (rendezvous hashing; Thaler and
 * Ravishankar 1998). All nodes that know the same nodes get the same order. When one dies, only its
 * tasks move to another.
 *
 * A caller that asks often passes the same `weights` for each call about one task.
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

/** The first 48 bits of the hash, which a number holds exactly. */
function weigh(task: string, node: NodeId, hash: Hash): number {
  const bytes = hash(utf8(`${node} ${task}`)).subarray(0, 6);
  return bytes.reduce((weight, byte) => weight * 256 + byte, 0);
}
