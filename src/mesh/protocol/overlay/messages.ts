// The messages that nodes send to each other. They belong to three protocols: HyParView chooses
// each node's neighbours, Plumtree broadcasts new entries, and anti-entropy fetches the entries
// that a broadcast missed. README.md explains the protocols, and `codec.ts` defines the encoding.
//
// An entry is one replicated value. Its `origin` is the node that wrote it, and its "dot" is its
// position among that node's writes.

import type { Address, NodeId } from "#base/id";
import type { Dot, Entry } from "../replica/entry.ts";
import type { VectorRow } from "../replica/sync.ts";

/** A node and the addresses at which it might be reachable. Only the ID identifies the node. */
export interface Peer {
  readonly id: NodeId;
  readonly addresses: readonly Address[];
}

/**
 * The priority of a NEIGHBOR request. It is "high" if the sender is isolated or is healing a
 * partition, and the receiver can then evict a neighbour to make room.
 */
export type Priority = "high" | "low";
export type NeighborAnswer = "accepted" | "refused";

/** An entry in the broadcast tree. `round` counts its hops. */
export interface BroadcastEntry {
  readonly entry: Entry;
  readonly round: number;
}

/** Identifies an entry without its content. */
export interface EntryAnnouncement {
  readonly origin: NodeId;
  readonly dot: Dot;
  readonly round: number;
}

/** All messages between nodes, for HyParView, Plumtree, anti-entropy and history in that order. */
export type Message =
  /** A starting node asks to become the receiver's neighbour. */
  | { readonly type: "join"; readonly addresses: readonly Address[] }
  /** Introduces a new node to others, by travelling up to `ttl` random hops. */
  | { readonly type: "forward-join"; readonly joiner: Peer; readonly ttl: number }
  | {
      readonly type: "neighbor";
      readonly priority: Priority;
      readonly addresses: readonly Address[];
    }
  | {
      readonly type: "neighbor-reply";
      readonly answer: NeighborAnswer;
      readonly contacts: readonly Peer[];
    }
  /** Drops a neighbour. As in "neighbor-reply", `contacts` suggests other peers to try. */
  | { readonly type: "disconnect"; readonly contacts: readonly Peer[] }
  /** Two nodes swap some of the peers that they know of. */
  | {
      readonly type: "shuffle";
      readonly origin: Peer;
      readonly ttl: number;
      readonly peers: readonly Peer[];
    }
  | { readonly type: "shuffle-reply"; readonly peers: readonly Peer[] }
  /** A keep-alive. A PING also tells the receiver that the sender regards it as a neighbour. */
  | { readonly type: "ping"; readonly nonce: number }
  | { readonly type: "pong"; readonly nonce: number }
  | { readonly type: "gossip"; readonly broadcasts: readonly BroadcastEntry[] }
  /** Announces new entries to a neighbour that isn't sent them in full with "gossip". */
  | { readonly type: "ihave"; readonly announcements: readonly EntryAnnouncement[] }
  /** Requests announced entries that haven't arrived, and asks for full entries from now on. */
  | { readonly type: "graft"; readonly wanted: readonly EntryAnnouncement[] }
  /** Asks for announcements only, because the entries already arrive from another neighbour. */
  | { readonly type: "prune" }
  /** A hash of the sender's whole replica. */
  | { readonly type: "digest"; readonly digest: Uint8Array }
  /** Says, for each origin, up to which dot the sender has all entries. */
  | {
      readonly type: "vector";
      readonly rows: readonly VectorRow[];
      /**
       * With "one-way", the receiver only sends the entries that the sender is missing. With
       * "both-ways", it can also reply with its own vector.
       */
      readonly exchange: "both-ways" | "one-way";
    }
  /** The missing entries of one origin after `from`, up to and including `to`. */
  | {
      readonly type: "delta";
      readonly origin: NodeId;
      readonly from: Dot;
      readonly to: Dot;
      readonly entries: readonly Entry[];
      /** "more" tells the receiver to request the next part by sending its updated vector. */
      readonly rest: "more" | "none";
    }
  /** Opaque bytes from one node to another. The overlay does not look inside them. */
  | { readonly type: "direct"; readonly content: Uint8Array };

export type MessageType = Message["type"];
