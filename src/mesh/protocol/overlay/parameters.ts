// All tuning parameters and message size limits of the overlay, which is the network of connections
// between the nodes. Durations are in milliseconds. The comments say whether a value comes from a
// paper, from a measurement, or from another implementation (Partisan, barrel_p2p, Lashup and
// iroh-gossip).
//
// HyParView (`hyparview.ts`) gives each node a few neighbours and a list of backup peers. In a
// "shuffle", two nodes swap some of the peers that they know.
//
// Plumtree (`plumtree.ts`) sends new entries along a tree of those connections, and only announces
// them (IHAVE) on the others. GRAFT requests a missing entry and adds that connection to the tree.
// PRUNE removes a connection from the tree.

import { MINUTE_MS, SECOND_MS } from "#base/time/time";

/** The overlay's tuning parameters. `DEFAULT_PARAMETERS` explains where the values come from. */
export interface OverlayParameters {
  /**
   * The maximum number of neighbours (the active view). A node with fewer looks for more in its
   * passive view. Unlike in the HyParView paper, an evicted node does so immediately.
   */
  readonly activeMax: number;
  /** The maximum number of backup peers (the passive view). */
  readonly passiveMax: number;
  readonly addressBookMax: number;
  /** The number of hops of the random walk that introduces a new node. */
  readonly activeWalkLength: number;
  /** When that walk has this many hops left, the receiver keeps the new node as a backup peer. */
  readonly passiveWalkLength: number;
  /** How many neighbours a shuffle lists. */
  readonly shuffleActive: number;
  /** How many backup peers a shuffle lists. */
  readonly shufflePassive: number;
  readonly shuffleMs: number;
  /** The number of hops that a shuffle travels. */
  readonly shuffleTtl: number;
  /** The maximum backoff for shuffles, and for requests to a peer that keeps refusing. */
  readonly quietMsMax: number;
  readonly pingMs: number;
  /** A neighbour that sends nothing for this long is dropped. */
  readonly silentMs: number;
  /** The longest time between pings to a neighbour, even if it is sending other messages. */
  readonly pingAnywayMs: number;
  /** How long we wait for an answer after asking a peer to become a neighbour. */
  readonly requestMs: number;
  readonly retryMs: number;
  readonly retryMsMax: number;
  /**
   * The interval for filling the active view and closing idle connections. Slower timers share this
   * wake-up.
   */
  readonly maintenanceMs: number;
  /** The initial interval between attempts to reach nodes that we don't hear from. */
  readonly probeMs: number;
  readonly probeMsMax: number;
  readonly idleConnectionMs: number;
  /** How long announcements of new entries are collected before they are sent as a batch. */
  readonly ihaveMs: number;
  /** Replaces `ihaveMs` once the tree has not changed for `settleMs` and a few more batches. */
  readonly ihaveSettledMs: number;
  readonly settleMs: number;
  /** The shortest wait for an announced entry before we request it. */
  readonly graftMs: number;
  /** The wait before we request that entry from the next peer that announced it. */
  readonly graftAgainMs: number;
  /** A connection leaves the broadcast tree after this many duplicate messages. */
  readonly pruneAfter: number;
  /** The pause after a PRUNE, during which a node doesn't send another one. */
  readonly pruneMs: number;
  /** How often a node compares its data with that of a random neighbour. */
  readonly syncMs: number;
  /** Roughly how many bytes of missing entries a node sends for one request. */
  readonly syncBytesMax: number;
}

export const DEFAULT_PARAMETERS: OverlayParameters = {
  // The view sizes come from the HyParView paper (DSN 2007, section 5.1), which uses them for
  // 10,000 nodes and a fanout of 4.
  activeMax: 5,
  passiveMax: 30,
  // This is enough for five floors of Pis, plus the Pis that they replaced.
  addressBookMax: 1_024,
  activeWalkLength: 6,
  passiveWalkLength: 3,
  shuffleActive: 3,
  shufflePassive: 4,
  // The paper doesn't specify these two values. Partisan and barrel_p2p use 10 s and 6 hops.
  shuffleMs: 10 * SECOND_MS,
  shuffleTtl: 6,
  // Backing off pays, because most shuffles and requests cost two nodes a TLS handshake.
  quietMsMax: 5 * MINUTE_MS,
  // A half-open connection is detected within silentMs + pingMs.
  pingMs: 2 * SECOND_MS,
  silentMs: 6 * SECOND_MS,
  // This limits how long a working connection can be in the active view of only one side.
  pingAnywayMs: 10 * SECOND_MS,
  // A TLS handshake takes about 50 ms on a Pi Zero 2 W. The rest is a margin for poor Wi-Fi.
  requestMs: 6 * SECOND_MS,
  // After a failure, we retry a peer after 1 s, then 2 s, 4 s and so on, up to 60 s.
  retryMs: 1 * SECOND_MS,
  retryMsMax: 60 * SECOND_MS,
  maintenanceMs: 1 * SECOND_MS,
  // Lashup probes at most every 12 s. We probe more often, so that a partitioned office recovers
  // while people are still watching.
  probeMs: 4 * SECOND_MS,
  probeMsMax: 60 * SECOND_MS,
  idleConnectionMs: 15 * SECOND_MS,
  // iroh-gossip uses 5, 80 and 40 ms for ihaveMs, graftMs and graftAgainMs. A busy Pi needs more
  // time, and larger batches save frames. In a simulation of a large office, three quarters of all
  // frames were announcements.
  ihaveMs: 150,
  // With this value we measured 1.2 messages per node and write, with 32 nodes and ten writes per
  // second. After a cable is unplugged, the first announcement reveals the missing entries.
  ihaveSettledMs: 1_000,
  settleMs: 5 * SECOND_MS,
  graftMs: 150,
  graftAgainMs: 75,
  // The Plumtree paper prunes on the first duplicate, but with many writers the tree then never
  // stabilises. We simulated 32 nodes with ten writes per second and 10 to 60 ms per hop. The tree
  // was unstable with a value of 2, delivered entries late with 4, and was stable with 5 or more.
  pruneAfter: 5,
  // Without this delay, 32 simulated nodes that started together pruned every tree connection.
  pruneMs: 400,
  // The broadcast delivers nearly everything, so anti-entropy doesn't need to run often.
  syncMs: 10 * SECOND_MS,
  syncBytesMax: 128 * 1024,
};

/** The longest random walk that a message can request, in hops. */
export const TTL_MAX = 16;
/** The maximum number of peers in one message. This version sends at most 8. */
export const PEERS_MAX = 32;
export const ADDRESSES_MAX = 8;
/** The maximum number of entries in one GOSSIP message. */
export const BROADCASTS_MAX = 32;
export const ANNOUNCEMENTS_MAX = 512;
/** The maximum number of origins in one version vector. */
export const ROWS_MAX = 3_000;
export const DELTA_ENTRIES_MAX = 2_048;
/** The maximum size of a direct message. It is small, so that it does not delay other messages. */
export const DIRECT_BYTES_MAX = 64 * 1024;
