// Reads the office's nodes from the replica: their names, rooms and addresses, and whether they are
// online.
//
// Each node describes itself in one row of `nodeTable`, under the key `ONLY`. The replica groups
// rows by their "origin", which is the node that wrote them, so an `OriginState` is all the data
// from one node. A node is "silent" once it has been offline for longer than a restart takes.

import type { Address } from "#base/id";
import { type NodeId, parseAddress } from "#base/id";
import { oncePer } from "#base/once-per";
import { isName } from "#base/readings/reading";
import { isSameList } from "#base/same-list";
import type { Millis } from "#base/time/time";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import type { OriginState } from "#mesh/protocol/replica/origin-state";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import { ONLY } from "#mesh/tables/keys";
import {
  absentNodes,
  backlogUntilMs,
  type Contact,
  contactWith,
  silentNodes,
  unprovenNodes,
} from "./contact.ts";
import { distinctName } from "./shared/distinct-name.ts";
import { connectionsTable, nodeTable, removedPiTable } from "./tables.ts";

export interface NodeView extends Contact {
  readonly id: NodeId;
  readonly name: string;
  readonly room: string;
  readonly version: string;
  readonly addresses: readonly Address[];
  /** The URLs of the node's API, such as `http://host:port`. Empty if the API is turned off. */
  readonly api: readonly string[];
  /** The node's neighbours in the overlay, as it last reported them. */
  readonly connections: readonly NodeId[];
  /** Set if the node has stopped for an update or a restart, and is expected back. */
  readonly isRestarting?: true;
  /** Set for a member that has published nothing. Only `trust/members` lists such nodes. */
  readonly hasNeverStarted?: true;
  /** The name and room that an administrator has chosen, until the node has applied them. */
  readonly pending?: { readonly name: string; readonly room: string };
}

/**
 * For each name of a Pi or a room, the Pis that are entitled to it, in the order in which they
 * joined. Any other Pi that claims the name ranks after them.
 */
export type Arrivals = ReadonlyMap<string, readonly NodeId[]>;

const NO_ARRIVALS: Arrivals = new Map();

/** A node with the name that all others see. */
export interface NamedNode {
  readonly node: OriginState;
  readonly name: string;
  /** Whether nothing proves that the node is still running, so that its readings count as stale. */
  readonly isUnproven: boolean;
  /** Whether the node is considered gone, so that other Pis take over its network devices. */
  readonly isAbsent: boolean;
  /** The node's entries may have waited on the way if they arrived before this monotonic time. */
  readonly backlogUntilMs: Millis;
}

interface CachedNodes {
  readonly basis: readonly unknown[];
  readonly nodes: readonly NamedNode[];
}

/**
 * Callers with and without `arrivals` mustn't replace each other's result, because all readings are
 * decoded again whenever it is a new array.
 */
const namedNodesCacheOf = oncePer((_: Replica) => new WeakMap<Arrivals, CachedNodes>());

/** Returns all nodes with their names. It returns the same array while nothing has changed. */
export function namedNodes(
  replica: Replica,
  self: NodeId,
  nowMs: Millis,
  arrivals: Arrivals = NO_ARRIVALS,
): readonly NamedNode[] {
  const silent = new Set(silentNodes(replica, self, nowMs));
  const absent = new Set(absentNodes(replica, self, nowMs));
  const unproven = new Set(unprovenNodes(replica, self, nowMs));
  const origins = [...replica.origins()];
  const backlogs = origins.map(({ origin }) => backlogUntilMs(replica, self, nowMs, origin));

  // The cached result is valid while this list of its inputs stays the same, item by item. The
  // order matters: if two sets were adjacent, an ID could move from the end of one to the start of
  // the next without changing the list. The two maps therefore sit between the sets.
  const basis = [
    ...silent,
    arrivals,
    ...absent,
    publishedNames(replica),
    ...unproven,
    ...origins,
    ...backlogs,
  ];
  const cached = namedNodesCacheOf(replica).get(arrivals);
  if (cached && isSameList(basis, cached.basis)) return cached.nodes;

  const names = nodeNames(replica, silent, arrivals);
  const nodes = origins.map((node, index) => ({
    node,
    name: names.get(node.origin) ?? "",
    isUnproven: unproven.has(node.origin),
    isAbsent: absent.has(node.origin),
    backlogUntilMs: backlogs[index] as Millis,
  }));
  namedNodesCacheOf(replica).set(arrivals, { basis, nodes });
  return nodes;
}

/** Returns all known nodes, sorted by name. */
export function nodeViews(
  replica: Replica,
  self: NodeId,
  nowMs: Millis,
  arrivals?: Arrivals,
): readonly NodeView[] {
  return namedNodes(replica, self, nowMs, arrivals)
    .map((namedNode) => nodeView(namedNode, contactWith(replica, self, nowMs, namedNode.node)))
    .filter((view) => view !== undefined)
    .sort((left, right) => compareTexts(left.name, right.name));
}

/** Returns one of `nodeViews` without computing the others, or undefined for an unknown ID. */
export function findNodeView(
  replica: Replica,
  self: NodeId,
  nowMs: Millis,
  arrivals: Arrivals,
  id: string,
): NodeView | undefined {
  const found = namedNodes(replica, self, nowMs, arrivals).find(({ node }) => node.origin === id);
  return found && nodeView(found, contactWith(replica, self, nowMs, found.node));
}

/** Returns the key of a node's room, or "" if no valid room is known. */
export function roomOfNode(node: OriginState | undefined): string {
  const room = nodeRecordOf(node)?.room ?? "";
  return isName(room) ? room : "";
}

/**
 * Like `roomOfNode`, but returns "" if the node runs on someone's own computer and hasn't been
 * assigned to a room. Its room is then only a placeholder that is named after the computer.
 */
export function chosenRoomOfNode(node: OriginState): string {
  return nodeRecordOf(node)?.isRoomUnchosen ? "" : roomOfNode(node);
}

/** Returns a node's name, even after its removal, or the end of its ID if no valid name is known. */
export function nodeName(replica: Replica, id: NodeId): string {
  return publishedNames(replica).get(id) ?? id.slice(-8).toLowerCase();
}

/** Returns the name that each node has published, or had when it was removed. */
const publishedNames = ofTables([nodeTable, removedPiTable], (replica) => {
  const names = new Map<NodeId, string>();
  for (const { key, value } of removedPiTable.rows(replica)) {
    if (value.name !== undefined && isName(value.name)) names.set(key.node, value.name);
  }

  for (const state of replica.origins()) {
    const name = nodeRecordOf(state)?.name;
    if (name !== undefined && isName(name)) names.set(state.origin, name);
  }
  return names;
});

function nodeRecordOf(node: OriginState | undefined) {
  return nodeTable.valueIn(node, ONLY);
}

/** Like `roomOfNode`, but takes the node's ID. */
export function nodeRoom(replica: Replica, id: NodeId): string {
  return roomOfNode(replica.state(id));
}

/**
 * Returns the display names of all nodes. If several running nodes have the same name, for example
 * because their SD cards come from one image, all but the first get a suffix.
 */
function nodeNames(
  replica: Replica,
  silent: ReadonlySet<NodeId>,
  arrivals: Arrivals,
): ReadonlyMap<NodeId, string> {
  const names = new Map(
    [...replica.origins()].map(({ origin: id }) => [id, nodeName(replica, id)]),
  );

  const running = [...names.keys()].filter((id) => !silent.has(id));
  const holders = Map.groupBy(running, (id) => nodeName(replica, id));
  for (const [name, ids] of holders) {
    if (ids.length < 2) continue;

    const [, ...later] = sortByArrival(ids, arrivals.get(name) ?? []);
    for (const id of later) names.set(id, distinctName(name, id));
  }
  return names;
}

function sortByArrival(ids: readonly NodeId[], arrived: readonly NodeId[]): readonly NodeId[] {
  const known = arrived.filter((id) => ids.includes(id));
  return [...known, ...ids.filter((id) => !known.includes(id)).sort()];
}

const addressesIn = oncePer(({ addresses }: { readonly addresses: readonly string[] }) =>
  addresses.map(parseAddress).filter((address) => address !== undefined),
);

function nodeView({ node, name }: NamedNode, { state, ageMs }: Contact): NodeView | undefined {
  const published = nodeRecordOf(node);
  if (published === undefined) return undefined;

  const connections = state === "online" ? connectionsTable.valueIn(node, ONLY) : undefined;
  const { version, api } = published;
  return {
    id: node.origin,
    name,
    room: roomOfNode(node),
    version,
    addresses: addressesIn(published),
    api,
    state,
    ageMs: state === "online" ? 0 : ageMs,
    connections: connections?.active ?? [],
  };
}
