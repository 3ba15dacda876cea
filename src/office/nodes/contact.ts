// Which Pis this Pi is in contact with.
//
// Each Pi publishes its connections, and drops one as soon as it breaks. A Pi is in contact while a
// chain of connections leads to it. So the Pis behind a partition are offline together, whatever
// they last said about each other, and no Pi can accuse another one: it can only leave out a
// connection of its own.

import type { NodeId } from "#base/id";
import { oncePer } from "#base/once-per";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { OriginState } from "#mesh/protocol/replica/origin-state";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import { ONLY } from "#mesh/tables/keys";
import { connectionsTable } from "./tables.ts";

type NodeState = "online" | "offline" | "stopped";

/** A Pi without contact has this long to refute that, with new connections or any other entry. */
const OFFLINE_MS = 2 * SECOND_MS;
/** Others serve the devices of an offline Pi after this time without contact. Lamps wait for it. */
const ABSENT_MS = 5 * SECOND_MS;
/** After this time, a Pi's values are old and all its work moves. A restart takes less. */
export const SILENT_MS = 20 * SECOND_MS;

export interface Contact {
  readonly state: NodeState;
  /** The time since the last contact: 0 while connections lead to the Pi. */
  readonly ageMs: Millis;
}

const IN_CONTACT: Contact = { state: "online", ageMs: 0 };

/** Whether a Pi is online, as `self` sees it. */
export function contactWith(
  replica: Replica,
  self: NodeId,
  nowMs: Millis,
  node: OriginState,
): Contact {
  if (reachedNodes(replica, self, nowMs).has(node.origin)) return IN_CONTACT;
  const lastMs = Math.max(node.lastHeardMs, reachedOrAssumedMs(replica, node));
  const ageMs = Math.max(0, nowMs - lastMs);
  if (connectionsTable.valueIn(node, ONLY)?.stopped === 1) return { state: "stopped", ageMs };
  return { state: ageMs > OFFLINE_MS ? "offline" : "online", ageMs };
}

/** The time since connections last led this process to a Pi: 0 while they do, Infinity if never. */
export function unreachedMs(replica: Replica, self: NodeId, nowMs: Millis, id: NodeId): Millis {
  if (reachedNodes(replica, self, nowMs).has(id)) return 0;
  const node = replica.state(id);
  return node === undefined ? Infinity : Math.max(0, nowMs - reachedOrAssumedMs(replica, node));
}

/**
 * Whether connections have led this process to a Pi at any time since `sinceMs`.
 *
 * This is the only proof that a Pi was running. Its entries prove nothing, because they may have
 * waited for hours on another Pi or on our own card.
 */
export function wasReachedSince(
  replica: Replica,
  self: NodeId,
  nowMs: Millis,
  { id, sinceMs }: { readonly id: NodeId; readonly sinceMs: Millis },
): boolean {
  if (reachedNodes(replica, self, nowMs).has(id)) return true;

  const node = replica.state(id);
  const reachedMs = node && memoryOf(replica).reachedMs.get(node);
  return reachedMs !== undefined && reachedMs >= sinceMs;
}

/**
 * The Pis whose readings don't count, because nothing proves that they are still running. A running
 * Pi marks its own readings as stale, but a dead Pi's readings look new when they arrive late.
 */
export function unprovenNodes(replica: Replica, self: NodeId, nowMs: Millis): readonly NodeId[] {
  const sinceMs = nowMs - SILENT_MS;
  return unreachedNodes(replica, self, nowMs)
    .map(({ id }) => id)
    .filter((id) => !wasReachedSince(replica, self, nowMs, { id, sinceMs }));
}

/** The contact with each Pi to which no connections lead. Some may still count as online. */
export function unreachedNodes(
  replica: Replica,
  self: NodeId,
  nowMs: Millis,
): readonly (Contact & { readonly id: NodeId })[] {
  const reached = reachedNodes(replica, self, nowMs);
  return [...replica.origins()]
    .filter(({ origin }) => !reached.has(origin))
    .map((node) => ({ id: node.origin, ...contactWith(replica, self, nowMs, node) }));
}

/** The Pis that are offline or stopped. For what people see; decisions wait longer. */
export function offlineNodes(replica: Replica, self: NodeId, nowMs: Millis): readonly NodeId[] {
  return unreachedNodes(replica, self, nowMs).flatMap(({ id, state }) =>
    state === "online" ? [] : id,
  );
}

/** The Pis that have been offline or stopped for so long that their values no longer count. */
export function silentNodes(replica: Replica, self: NodeId, nowMs: Millis): readonly NodeId[] {
  return unreachedNodes(replica, self, nowMs).flatMap(({ id, ageMs }) =>
    ageMs > SILENT_MS ? id : [],
  );
}

/**
 * The Pis whose devices others serve: the silent ones, and sooner those that are offline. A Pi that
 * has stopped in order is probably restarting.
 */
export function absentNodes(replica: Replica, self: NodeId, nowMs: Millis): readonly NodeId[] {
  const unreached = unreachedNodes(replica, self, nowMs);
  const justOffline = unreached.filter(
    ({ state, ageMs }) => state !== "stopped" && ageMs <= SILENT_MS,
  );

  // A Pi that loses most others at once is probably itself cut off, slow or just started.
  const isInDoubt = justOffline.length > reachedNodes(replica, self, nowMs).size;
  return unreached.flatMap(({ id, state, ageMs }) => {
    const limitMs = isInDoubt || state === "stopped" ? SILENT_MS : ABSENT_MS;
    return ageMs > limitMs ? id : [];
  });
}

/** The time until the next Pi that has just been lost can count as absent. Infinity if none. */
export function nextAbsenceInMs(replica: Replica, self: NodeId, nowMs: Millis): Millis {
  const times = unreachedNodes(replica, self, nowMs).map(({ ageMs }) => ABSENT_MS - ageMs);
  return Math.min(...times.filter((leftMs) => leftMs >= 0));
}

/** Counts a Pi as in contact until `untilMs`, without connections. */
export function assumeContact(replica: Replica, node: OriginState, untilMs: Millis): void {
  memoryOf(replica).assumedMs.set(node, untilMs);
}

function reachedOrAssumedMs(replica: Replica, node: OriginState): Millis {
  const { reachedMs, assumedMs } = memoryOf(replica);
  return reachedMs.get(node) ?? assumedMs.get(node) ?? -Infinity;
}

/** If this Pi reaches at most half of the Pis that should run: how many of the others it does. */
export function cutOff(replica: Replica, self: NodeId, nowMs: Millis) {
  const unreached = unreachedNodes(replica, self, nowMs);
  const count = (wanted: NodeState) => unreached.filter(({ state }) => state === wanted).length;
  const offline = count("offline");
  const reached = [...replica.origins()].length - 1 - offline - count("stopped");
  return offline > reached ? { reached, others: reached + offline } : undefined;
}

/** The published connections of each Pi that has not stopped. */
const connectionsOf = ofTables(
  [connectionsTable],
  (replica): ReadonlyMap<NodeId, readonly NodeId[]> => {
    const running = connectionsTable.rows(replica).filter(({ value }) => value.stopped !== 1);
    return new Map(running.map(({ origin, value }) => [origin, value.active]));
  },
);

interface Memory {
  /** The connections from which `reached` was computed. */
  connections?: unknown;
  reached: ReadonlySet<NodeId>;
  /** When connections last led to a Pi, monotonic. */
  readonly reachedMs: WeakMap<OriginState, Millis>;
  /** The times from `assumeContact`. */
  readonly assumedMs: WeakMap<OriginState, Millis>;
}

const memoryOf = oncePer(
  (_: Replica): Memory => ({
    reached: new Set(),
    reachedMs: new WeakMap(),
    assumedMs: new WeakMap(),
  }),
);

/**
 * The Pis to which a chain of connections leads, and `self`. A connection counts if both ends
 * publish it, so that the outdated row of one Pi does not keep a stopped or dead Pi in contact.
 */
function reachedNodes(replica: Replica, self: NodeId, nowMs: Millis): ReadonlySet<NodeId> {
  const memory = memoryOf(replica);
  const connections = connectionsOf(replica);
  if (memory.connections === connections) return memory.reached;
  // A Pi knows its own connections for sure.
  const reached = new Set([
    self,
    ...(connections.get(self) ?? []).filter((id) => connections.has(id)),
  ]);
  for (const from of reached) {
    for (const to of connections.get(from) ?? []) {
      if (connections.get(to)?.includes(from) && !isStillLost(replica, to)) reached.add(to);
    }
  }
  for (const id of memory.reached) {
    const node = reached.has(id) ? undefined : replica.state(id);
    if (node !== undefined) memory.reachedMs.set(node, nowMs);
  }
  memory.connections = connections;
  memory.reached = reached;
  return reached;
}

/**
 * Whether a lost Pi still lists a neighbour that has dropped it, which a running Pi would have
 * corrected. Without this check, a Pi that restarts could revive a dead neighbour for a moment,
 * because their two outdated rows confirm each other.
 */
function isStillLost(replica: Replica, id: NodeId): boolean {
  const { reached, reachedMs } = memoryOf(replica);
  if (reached.has(id)) return false;

  const node = replica.state(id);
  const lostMs = node && reachedMs.get(node);
  const row = connectionsTable.row(replica, id, ONLY);
  if (lostMs === undefined || row === undefined || row.heardMs > lostMs) return false;

  const connections = connectionsOf(replica);
  return row.value.active.some(
    (other) => reached.has(other) && !connections.get(other)?.includes(id),
  );
}
