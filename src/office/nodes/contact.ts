// The failure detector, which decides which other Pis this Pi is in contact with.
//
// Each Pi publishes its connections, and drops one as soon as it breaks. A Pi is "reached" while a
// chain of connections leads to it. So all Pis behind a network partition go offline together,
// whatever they last said about each other. No Pi can falsely declare another one offline, because
// it can only leave out its own connections.
//
// A Pi that is no longer reached goes through three stages:
// - It is "offline" after `OFFLINE_MS`, which people see.
// - It is "absent" after `ABSENT_MS`, when other Pis take over its network devices.
// - It is "silent" after `SILENT_MS`, when its readings are stale and all of its work moves.

import type { NodeId } from "#base/id";
import { oncePer } from "#base/once-per";
import { isOfType } from "#base/problems/fault";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { HeldEntry, OriginState } from "#mesh/protocol/replica/origin-state";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import { ONLY } from "#mesh/tables/keys";
import { connectionsTable, faultsTable } from "./tables.ts";

type NodeState = "online" | "offline" | "stopped";

/** An unreached Pi has this long to show that it is running, with a connection or any entry. */
const OFFLINE_MS = 2 * SECOND_MS;
/** This is short, because the Pi's actuators can't be switched until another Pi takes over. */
const ABSENT_MS = 5 * SECOND_MS;
/** This is longer than a normal restart takes. */
export const SILENT_MS = 20 * SECOND_MS;

export interface Contact {
  readonly state: NodeState;
  /** The time since the last contact, or 0 while the Pi is reached. */
  readonly ageMs: Millis;
}

const IN_CONTACT: Contact = { state: "online", ageMs: 0 };

/** Returns the state of a Pi as `self` sees it. `nowMs` is monotonic throughout this file. */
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

/** Returns the time since a Pi was last reached: 0 if it still is, and Infinity if it never was. */
export function unreachedMs(replica: Replica, self: NodeId, nowMs: Millis, id: NodeId): Millis {
  if (reachedNodes(replica, self, nowMs).has(id)) return 0;
  const node = replica.state(id);
  return node === undefined ? Infinity : Math.max(0, nowMs - reachedOrAssumedMs(replica, node));
}

/**
 * Whether connections have led this process to a Pi at any time since `sinceMs`.
 *
 * This is the only proof that a Pi was running. Its entries prove nothing, because they may have
 * waited for hours on another Pi or on this Pi's SD card.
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
 * Returns the Pis whose readings don't count, because nothing proves that they are still running. A
 * running Pi marks its own readings as stale, but a failed Pi's readings look new if they arrive
 * late.
 */
export function unprovenNodes(replica: Replica, self: NodeId, nowMs: Millis): readonly NodeId[] {
  const sinceMs = nowMs - SILENT_MS;
  return unreachedNodes(replica, self, nowMs)
    .map(({ id }) => id)
    .filter((id) => !wasReachedSince(replica, self, nowMs, { id, sinceMs }));
}

/**
 * How long a backlog takes to arrive. This is kept short, because a wrong clock that hasn't been
 * reported yet makes a new entry look old during this time.
 */
const CATCH_UP_MS = 5 * SECOND_MS;

/**
 * Returns the time until which a Pi's entries may arrive late, having waited on the way or on an SD
 * card. That is so until shortly after the contact began. It is -Infinity if that Pi's clock or ours
 * is wrong, because the timestamp of a late entry would then tell us nothing.
 */
export function backlogUntilMs(replica: Replica, self: NodeId, nowMs: Millis, id: NodeId): Millis {
  const wrongClocks = pisWithWrongClock(replica);
  if (wrongClocks.includes(id) || wrongClocks.includes(self)) return -Infinity;

  reachedNodes(replica, self, nowMs);
  return (memoryOf(replica).sinceMs.get(id) ?? Infinity) + CATCH_UP_MS;
}

/** How much two clocks may differ although both are right. */
const SKEW_MS_MAX = 2 * SECOND_MS;

/**
 * Returns when something in an entry happened. We normally go by the entry's arrival (`seenMs`),
 * which needs no clock. A late entry would look new that way, so it is dated by its timestamp, which
 * the caller has converted to the monotonic `stampedMs`. The result never decides what is stale.
 */
export function dateEvent(
  { heardMs }: HeldEntry,
  times: { readonly seenMs: Millis; readonly stampedMs: Millis; readonly backlogUntilMs: Millis },
): Millis {
  // A small difference is more likely to come from the clocks than from a wait.
  const hasWaited = heardMs <= times.backlogUntilMs && times.stampedMs < times.seenMs - SKEW_MS_MAX;
  return hasWaited ? times.stampedMs : times.seenMs;
}

const CLOCK_FAULTS = ["clock-unset", "clock-wrong", "clocks-differ"] as const;

const pisWithWrongClock = ofTables([faultsTable], (replica): readonly NodeId[] =>
  faultsTable
    .rows(replica)
    .filter(({ value }) =>
      value.faults.some((fault) => CLOCK_FAULTS.some((type) => isOfType(fault, type))),
    )
    .map(({ origin }) => origin),
);

/** Returns the state of each Pi that isn't reached. Some may still count as online. */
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

/** Returns the Pis that are offline or stopped. This is for display, as failover waits longer. */
export function offlineNodes(replica: Replica, self: NodeId, nowMs: Millis): readonly NodeId[] {
  return unreachedNodes(replica, self, nowMs).flatMap(({ id, state }) =>
    state === "online" ? [] : id,
  );
}

/** Returns the Pis that have been offline or stopped for so long that their values don't count. */
export function silentNodes(replica: Replica, self: NodeId, nowMs: Millis): readonly NodeId[] {
  return unreachedNodes(replica, self, nowMs).flatMap(({ id, ageMs }) =>
    ageMs > SILENT_MS ? id : [],
  );
}

/**
 * Returns the Pis whose network devices other Pis should take over. A Pi that shut down cleanly is
 * probably restarting, so it only counts once it is silent.
 */
export function absentNodes(replica: Replica, self: NodeId, nowMs: Millis): readonly NodeId[] {
  const unreached = unreachedNodes(replica, self, nowMs);
  const justOffline = unreached.filter(
    ({ state, ageMs }) => state !== "stopped" && ageMs <= SILENT_MS,
  );

  // If this Pi loses most others at once, it is probably cut off, overloaded or just starting, so
  // it waits longer.
  const isInDoubt = justOffline.length > reachedNodes(replica, self, nowMs).size;
  return unreached.flatMap(({ id, state, ageMs }) => {
    const limitMs = isInDoubt || state === "stopped" ? SILENT_MS : ABSENT_MS;
    return ageMs > limitMs ? id : [];
  });
}

/** Returns the time until the next unreached Pi can become absent, or Infinity if none will. */
export function nextAbsenceInMs(replica: Replica, self: NodeId, nowMs: Millis): Millis {
  const times = unreachedNodes(replica, self, nowMs).map(({ ageMs }) => ABSENT_MS - ageMs);
  return Math.min(...times.filter((leftMs) => leftMs >= 0));
}

/** Treats a Pi that hasn't been reached yet as being in contact until `untilMs`. */
export function assumeContact(replica: Replica, node: OriginState, untilMs: Millis): void {
  memoryOf(replica).assumedMs.set(node, untilMs);
}

function reachedOrAssumedMs(replica: Replica, node: OriginState): Millis {
  const { reachedMs, assumedMs } = memoryOf(replica);
  return reachedMs.get(node) ?? assumedMs.get(node) ?? -Infinity;
}

/**
 * Checks whether at least half of the Pis that should be running are offline. If so, returns how
 * many other Pis there are, and how many of them this Pi reaches. Otherwise returns undefined.
 */
export function detectIsolation(replica: Replica, self: NodeId, nowMs: Millis) {
  const unreached = unreachedNodes(replica, self, nowMs);
  const count = (wanted: NodeState) => unreached.filter(({ state }) => state === wanted).length;
  const offline = count("offline");
  const otherPis = [...replica.origins()].length - 1;
  const reached = otherPis - offline - count("stopped");
  return offline > reached ? { reached, others: reached + offline } : undefined;
}

/** Returns for how long `detectIsolation` has applied at most, or undefined if it doesn't apply. */
export function isolatedMs(replica: Replica, self: NodeId, nowMs: Millis): Millis | undefined {
  const isolation = detectIsolation(replica, self, nowMs);
  if (isolation === undefined) return undefined;

  const losses = [...replica.origins()]
    .filter((node) => contactWith(replica, self, nowMs, node).state === "offline")
    .map((node) => memoryOf(replica).reachedMs.get(node) ?? node.lastHeardMs)
    .sort((left, right) => left - right);
  // The isolation began with the loss that tipped the balance, not with a Pi that failed before.
  const sinceMs = losses[Math.floor(isolation.others / 2)] ?? -Infinity;
  // A connection breaks some seconds before that is noticed.
  return nowMs - sinceMs + SILENT_MS;
}

/**
 * Returns the published connections of each Pi that has not stopped. The result is cached, and
 * stays the same object until the table changes.
 */
const connectionsOf = ofTables(
  [connectionsTable],
  (replica): ReadonlyMap<NodeId, readonly NodeId[]> => {
    const running = connectionsTable.rows(replica).filter(({ value }) => value.stopped !== 1);
    return new Map(running.map(({ origin, value }) => [origin, value.active]));
  },
);

interface ContactMemory {
  /** The connections from which `reached` was computed. */
  connections?: unknown;
  reached: ReadonlySet<NodeId>;
  /** Since when each of these Pis has been reached, on the monotonic clock. */
  sinceMs: ReadonlyMap<NodeId, Millis>;
  /** When each lost Pi was last reached, on the monotonic clock. */
  readonly reachedMs: WeakMap<OriginState, Millis>;
  /** The times from `assumeContact`. */
  readonly assumedMs: WeakMap<OriginState, Millis>;
}

/** Returns the mutable state that this file keeps for a replica, and creates it on first use. */
const memoryOf = oncePer(
  (_: Replica): ContactMemory => ({
    reached: new Set(),
    sinceMs: new Map(),
    reachedMs: new WeakMap(),
    assumedMs: new WeakMap(),
  }),
);

/**
 * Returns `self` and the Pis that a chain of connections leads to, and records the time for any Pi
 * that has dropped out. Both ends must publish a connection, so that one Pi's outdated row doesn't
 * keep a stopped or failed Pi in contact.
 */
function reachedNodes(replica: Replica, self: NodeId, nowMs: Millis): ReadonlySet<NodeId> {
  const memory = memoryOf(replica);
  const connections = connectionsOf(replica);
  if (memory.connections === connections) return memory.reached;

  // This Pi's own connections need no confirmation. A breadth-first search finds the rest.
  const reached = new Set([
    self,
    ...(connections.get(self) ?? []).filter((id) => connections.has(id)),
  ]);
  for (const from of reached) {
    for (const to of connections.get(from) ?? []) {
      if (connections.get(to)?.includes(from) && !isStillLost(replica, to)) reached.add(to);
    }
  }

  // Note the time for each Pi that has just been lost.
  for (const id of memory.reached) {
    const node = reached.has(id) ? undefined : replica.state(id);
    if (node !== undefined) memory.reachedMs.set(node, nowMs);
  }

  memory.connections = connections;
  memory.reached = reached;
  memory.sinceMs = new Map([...reached].map((id) => [id, memory.sinceMs.get(id) ?? nowMs]));
  return reached;
}

/**
 * Whether a lost Pi has published no connections since, and still lists a neighbour that has
 * dropped it. A running Pi would have corrected that.
 *
 * Suppose that A and B lose power, and only A comes back. For a moment, their old rows still list
 * each other, so without this check, B would seem to be reached through A.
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
