import { groupBy } from "#base/group-by";
import type { Address } from "#base/id";
import { type NodeId, parseAddress } from "#base/id";
import { oncePer } from "#base/once-per";
import { isName } from "#base/readings/reading";
import type { Millis } from "#base/time/time";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import type { OriginState } from "#mesh/protocol/replica/origin-state";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import { ONLY } from "#mesh/tables/keys";
import { absentNodes, type Contact, contactWith, silentNodes, unprovenNodes } from "./contact.ts";
import { distinctName } from "./shared/distinct-name.ts";
import { connectionsTable, nodeTable } from "./tables.ts";

export interface NodeView extends Contact {
  readonly id: NodeId;
  readonly name: string;
  readonly room: string;
  readonly version: string;
  readonly addresses: readonly Address[];
  /** URLs of its API, `http://host:port`. Empty if it is off. */
  readonly api: readonly string[];
  /** Its active view, as it last reported it. */
  readonly connections: readonly NodeId[];
  /** It has stopped for an update or a restart, and is expected back. */
  readonly isRestarting?: true;
  /** The name and room that an administrator has chosen, until the node has applied them. */
  readonly pending?: { readonly name: string; readonly room: string };
}

/**
 * The Pis that have a right to a name, as their own or as that of a room, in the order of their
 * joining. A Pi can claim any other name, but then it comes after these.
 */
export type Arrivals = ReadonlyMap<string, readonly NodeId[]>;

const NO_ARRIVALS: Arrivals = new Map();

/** A node with the name that all others see. */
export interface NamedNode {
  readonly node: OriginState;
  readonly name: string;
  /** Its readings are stale. See `unprovenNodes`. */
  readonly isUnproven: boolean;
  /** Other Pis serve its devices in the network. Each silent node is absent too. */
  readonly isAbsent: boolean;
}

const named = new WeakMap<
  Replica,
  { readonly basis: readonly unknown[]; readonly nodes: readonly NamedNode[] }
>();

/** All nodes with their names. The same list as before if none of them changed. */
export function namedNodes(
  replica: Replica,
  self: NodeId,
  nowMs: Millis,
  arrivals: Arrivals = NO_ARRIVALS,
): readonly NamedNode[] {
  const silent = new Set(silentNodes(replica, self, nowMs));
  const absent = new Set(absentNodes(replica, self, nowMs));
  const unproven = new Set(unprovenNodes(replica, self, nowMs));
  const basis = [
    ...silent,
    arrivals,
    ...absent,
    statedNames(replica),
    ...unproven,
    ...replica.origins(),
  ];
  const known = named.get(replica);
  if (known?.basis.length === basis.length && basis.every((one, at) => one === known.basis[at])) {
    return known.nodes;
  }
  const names = nodeNames(replica, silent, arrivals);
  const nodes = [...replica.origins()].map((node) => {
    const name = names.get(node.origin) ?? "";
    return { node, name, isUnproven: unproven.has(node.origin), isAbsent: absent.has(node.origin) };
  });
  named.set(replica, { basis, nodes });
  return nodes;
}

/** All known nodes, by name. */
export function nodeViews(
  replica: Replica,
  self: NodeId,
  nowMs: Millis,
  arrivals?: Arrivals,
): readonly NodeView[] {
  return namedNodes(replica, self, nowMs, arrivals)
    .map((one) => nodeView(one, contactWith(replica, self, nowMs, one.node)))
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

/** The room in which a node is, or "". */
export function roomOfNode(node: OriginState | undefined): string {
  const room = statedBy(node)?.room ?? "";
  return isName(room) ? room : "";
}

/** Like `roomOfNode`, but "" if the room is only named after a computer that runs a node. */
export function chosenRoomOfNode(node: OriginState): string {
  return statedBy(node)?.isRoomUnchosen ? "" : roomOfNode(node);
}

/** A node's name, or the end of its id while no valid name is known. */
export function nodeName(replica: Replica, id: NodeId): string {
  return statedNames(replica).get(id) ?? id.slice(-8).toLowerCase();
}

const statedNames = ofTables([nodeTable], (replica): ReadonlyMap<NodeId, string> => {
  const names = new Map<NodeId, string>();
  for (const state of replica.origins()) {
    const name = statedBy(state)?.name;
    if (name !== undefined && isName(name)) names.set(state.origin, name);
  }
  return names;
});

function statedBy(node: OriginState | undefined) {
  return nodeTable.valueIn(node, ONLY);
}

/** A node's room. Empty while no valid one is known. */
export function nodeRoom(replica: Replica, id: NodeId): string {
  return roomOfNode(replica.state(id));
}

/**
 * The names of all nodes. If several living nodes have one name, only the first that used it keeps
 * it, so that people can tell them apart, for example when their SD cards come from one image.
 */
function nodeNames(
  replica: Replica,
  silent: ReadonlySet<NodeId>,
  arrivals: Arrivals,
): ReadonlyMap<NodeId, string> {
  const names = new Map(
    [...replica.origins()].map(({ origin: id }) => [id, nodeName(replica, id)]),
  );
  const living = [...names.keys()].filter((id) => !silent.has(id));
  const holders = groupBy(living, (id) => nodeName(replica, id));
  for (const [name, ids] of holders) {
    const [, ...later] = ids.length < 2 ? [] : inOrder(ids, arrivals.get(name) ?? []);
    for (const id of later) names.set(id, distinctName(name, id));
  }
  return names;
}

function inOrder(ids: readonly NodeId[], arrived: readonly NodeId[]): readonly NodeId[] {
  const known = arrived.filter((id) => ids.includes(id));
  return [...known, ...ids.filter((id) => !known.includes(id)).sort()];
}

const addressesIn = oncePer(({ addresses }: { readonly addresses: readonly string[] }) =>
  addresses.map(parseAddress).filter((address) => address !== undefined),
);

function nodeView(
  { node: origin, name }: NamedNode,
  { state, ageMs }: Contact,
): NodeView | undefined {
  const stated = statedBy(origin);
  if (stated === undefined) return undefined;
  const connections = state === "online" ? connectionsTable.valueIn(origin, ONLY) : undefined;
  const { version, api } = stated;
  return {
    id: origin.origin,
    name,
    room: roomOfNode(origin),
    version,
    addresses: addressesIn(stated),
    api,
    state,
    ageMs: state === "online" ? 0 : ageMs,
    connections: connections?.active ?? [],
  };
}
