// Keeps track of a node's connections, and makes sure that there is at most one per peer. The logic
// doesn't depend on sockets, so the WebSocket transport shares it with the in-memory transport that
// the tests use.
//
// A "hello" is the first message that each end sends. It contains the sender's boot ID, which is a
// random ID that changes on every restart. `peer-connection.ts` describes the handshake.

import type { NodeId } from "#base/id";
import type { Millis } from "#base/time/time";
import { type ConnectionInfo, PeerConnection, type Pipe } from "./peer-connection.ts";
import {
  CONNECTION_BUFFER_BYTES_MAX,
  type ConnectionEvent,
  type ConnectionFailure,
  type ConnectionIdentity,
  type ConnectionStats,
  FRAME_BYTES_MAX,
  HANDSHAKE_MS_MAX,
  type Initiator,
  type PeerHello,
} from "./port.ts";

interface EstablishedConnection extends Omit<ExistingConnection, "ageMs"> {
  readonly connection: PeerConnection;
  readonly establishedMs: Millis;
}

/** Receives the result of a handshake. It is called once per connection. */
export type HandshakeCallback = (outcome: "up" | ConnectionFailure) => void;

/**
 * Holds a node's established connections, and the connections that are still in their handshake.
 *
 * The dialling end only sends its hello if it isn't already connected to the same process of the
 * peer (the same boot ID), and only on one connection at a time. Without this rule, the two ends
 * could each keep a different connection after two dials.
 */
export class ConnectionTable {
  private readonly established = new Map<NodeId, EstablishedConnection>();
  private readonly handshakes = new Set<PeerConnection>();
  private listener: (event: ConnectionEvent) => void = () => {};
  private stopped = false;
  private readonly identity: ConnectionIdentity;
  private readonly monotonicMs: () => Millis;

  constructor(identity: ConnectionIdentity, monotonicMs: () => Millis) {
    this.identity = identity;
    this.monotonicMs = monotonicMs;
  }

  start(listener: (event: ConnectionEvent) => void): void {
    this.listener = listener;
  }

  has(peer: NodeId): boolean {
    return this.established.has(peer);
  }

  /** Reports an event to the node, unless `stop` was called. */
  emit(event: ConnectionEvent): void {
    if (!this.stopped) this.listener(event);
  }

  /**
   * Checks a connection that this node dialled, once the peer's key has been verified. Returns the
   * reason to close the connection, or undefined if the handshake can continue.
   */
  rejection(peer: NodeId, expected: NodeId | undefined): ConnectionFailure | undefined {
    if (peer === this.identity.self) return "self";
    if (expected !== undefined && peer !== expected) return "wrong-identity";
    const isDuplicate = [...this.handshakes].some(
      ({ info }) => info.peer === peer && info.initiator === "self",
    );
    return isDuplicate ? "replaced" : undefined;
  }

  /** Starts the handshake on a connection to a verified peer. */
  add(pipe: Pipe, info: ConnectionInfo, onResult: HandshakeCallback): PeerConnection {
    const { peer } = info;
    const connection: PeerConnection = new PeerConnection(pipe, info, this.identity, {
      helloAccepted: (hello) => {
        // The listening end sends its hello first. So if the peer dialled, both hellos have now
        // been exchanged. If we dialled, we answer with ours, and finish once the peer has accepted
        // it.
        if (info.initiator === "peer") return this.finish(connection, hello, onResult);
        if (this.established.get(peer)?.boot === hello.boot) connection.close("replaced");
        else connection.sendHello();
      },
      acceptedByPeer: (hello) => this.finish(connection, hello, onResult),
      frame: (bytes) => {
        if (this.established.get(peer)?.connection !== connection) return;
        this.emit({ type: "frame", peer, bytes });
      },
      closed: (reason) => {
        if (this.handshakes.delete(connection)) onResult(reason);
        if (this.established.get(peer)?.connection !== connection) return;
        this.established.delete(peer);
        this.emit({ type: "down", peer, reason });
      },
    });
    this.handshakes.add(connection);
    return connection;
  }

  send(peer: NodeId, frame: Uint8Array): void {
    const connection = this.established.get(peer)?.connection;
    if (connection === undefined || frame.length > FRAME_BYTES_MAX) return;
    if (connection.bufferedBytes + frame.length > CONNECTION_BUFFER_BYTES_MAX)
      connection.close("slow");
    else connection.send(frame);
  }

  close(peer: NodeId): void {
    this.established.get(peer)?.connection.close("local");
  }

  stats(): readonly ConnectionStats[] {
    return [...this.established.values()].map(({ connection }) => connection.stats());
  }

  /** Closes all connections, including those in a handshake, without emitting any more events. */
  stop(): void {
    this.stopped = true;
    for (const { connection } of [...this.established.values()]) connection.close("local");
    for (const connection of [...this.handshakes]) connection.close("local");
  }

  /**
   * Completes a handshake after both hellos have been accepted. The new connection is either
   * established, or closed in favour of an existing connection to the same peer.
   */
  private finish(connection: PeerConnection, hello: PeerHello, onResult: HandshakeCallback): void {
    const { peer, initiator, remote } = connection.info;
    const outcome = this.establish(connection, hello);
    if (outcome !== "up") return connection.close(outcome);
    this.handshakes.delete(connection);
    onResult("up");
    if (initiator === "peer") connection.accept();
    this.emit({ type: "up", peer, hello, remote });
  }

  private establish(connection: PeerConnection, { boot }: PeerHello): "up" | ConnectionFailure {
    const { peer, initiator } = connection.info;
    const existing = this.established.get(peer);
    if (existing !== undefined) {
      const ageMs = this.monotonicMs() - existing.establishedMs;
      const endWithSmallerId = this.identity.self < peer ? "self" : "peer";
      const chosen = chooseConnection(
        { ...existing, ageMs },
        { boot, initiator },
        endWithSmallerId,
      );
      if (chosen === "existing") return "replaced";
      existing.connection.close("replaced");
    }
    // The listener may have called `stop` when the old connection closed.
    if (this.stopped) return "local";
    this.established.set(peer, { connection, boot, initiator, establishedMs: this.monotonicMs() });
    return "up";
  }
}

/** Two connections are only treated as simultaneous if their handshakes could have overlapped. */
export const SIMULTANEOUS_MS_MAX = 2 * HANDSHAKE_MS_MAX;

/** The facts about an established connection that `chooseConnection` needs. */
export interface ExistingConnection {
  readonly boot: string;
  readonly initiator: Initiator;
  readonly ageMs: Millis;
}

/**
 * Decides which of two connections to the same peer to keep. Normally the newer one wins.
 *
 * The exception is when two nodes dial each other at the same time. Both ends then keep the
 * connection that the node with the smaller ID opened, and `endWithSmallerId` identifies that end.
 * A node never sends a hello while it is connected to the same process (see `ConnectionTable`). So
 * if the peer opens a connection much later, it must have lost the old one.
 */
export function chooseConnection(
  existing: ExistingConnection,
  added: { readonly boot: string; readonly initiator: Initiator },
  endWithSmallerId: Initiator,
): "existing" | "added" {
  const isSimultaneous =
    existing.boot === added.boot &&
    existing.initiator !== added.initiator &&
    existing.ageMs < SIMULTANEOUS_MS_MAX;
  return isSimultaneous && existing.initiator === endWithSmallerId ? "existing" : "added";
}
