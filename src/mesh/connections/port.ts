// The interface between the mesh driver and the network (a "port" in the ports-and-adapters sense),
// together with the limits that apply to all connections. `websocket.ts` implements the interface
// for real networks, and the tests have an in-memory implementation.

import type { Address, NodeId } from "#base/id";
import type { Result } from "#base/result";

/** Which end opened a connection. This decides which of two simultaneous connections is kept. */
export type Initiator = "self" | "peer";

/**
 * Why a connection closed or was never established. These values are also used as metric labels.
 */
export type ConnectionFailure =
  | "unreachable" // no answer, or the connection broke during the handshake
  | "closed" // the other end closed it, or the connection broke
  | "replaced" // a newer connection to the same peer replaced it, or one already exists
  | "slow" // the peer did not read fast enough
  | "oversize" // a frame was larger than FRAME_BYTES_MAX
  | "busy" // too many handshakes at the same time
  | "no-tls" // no TLS 1.3 handshake was completed
  | "no-certificate" // TLS without a client certificate
  | "wrong-key" // the certificate's key is not Ed25519
  | "not-websocket" // the TLS connection didn't carry a WebSocket
  | "no-hello" // the peer's hello didn't arrive in time
  | "bad-hello" // the hello was malformed
  | "not-member" // another mesh, or a forged credential
  | "peer-removed" // the peer used to be a member, but was removed from the mesh
  | "self-removed" // a peer that has proved its membership says that this node was removed
  | "wrong-identity" // another node answered at this address
  | "self" // this node dialled itself
  | "local"; // closed by this node

/** The first message of a peer, decoded and checked by `ConnectionIdentity.checkHello`. */
export interface PeerHello {
  /**
   * A random ID that changes each time the peer starts. A connection with a new boot ID replaces
   * the existing connection immediately.
   */
  readonly boot: string;
  /** The addresses on which the peer listens. */
  readonly addresses: readonly Address[];
  /** The highest wire version that both ends support. */
  readonly version: number;
  readonly credential: Uint8Array;
}

export type ConnectionEvent =
  | {
      readonly type: "up";
      readonly peer: NodeId;
      readonly hello: PeerHello;
      /** The peer's address as seen on the socket. */
      readonly remote: Address;
    }
  | { readonly type: "down"; readonly peer: NodeId; readonly reason: ConnectionFailure }
  | { readonly type: "frame"; readonly peer: NodeId; readonly bytes: Uint8Array }
  | { readonly type: "dial-failed"; readonly address: Address; readonly reason: ConnectionFailure }
  /** An incoming connection was closed before it was established. */
  | { readonly type: "refused"; readonly remote: string; readonly reason: ConnectionFailure };

/** Traffic statistics of one connection, for the API and for flow control. */
export interface ConnectionStats {
  readonly peer: NodeId;
  readonly remote: Address;
  readonly initiator: Initiator;
  readonly bytesIn: number;
  readonly bytesOut: number;
  /** The number of bytes that are still waiting to be sent. */
  readonly bufferedBytes: number;
}

/** The details of its own node that a transport needs in order to open connections. */
export interface ConnectionIdentity {
  readonly self: NodeId;
  /**
   * Returns this node's hello, which is its first message on every connection. The hello must not
   * be longer than HELLO_BYTES_MAX.
   */
  hello(): Uint8Array;
  /**
   * Accepts or refuses a peer's hello. The transport has already verified the key of `peer`. If
   * this method throws, the hello is refused as "bad-hello".
   */
  checkHello(peer: NodeId, hello: Uint8Array): Result<PeerHello, ConnectionFailure>;
}

/**
 * Provides authenticated connections that deliver whole frames in order, with at most one
 * connection per peer. Every implementation guarantees the following:
 *
 * - A connection is up once each end has accepted the other's hello. If a dial is refused, the
 *   `dial-failed` event contains the reason.
 * - If one end refuses the other as "peer-removed", the other end gets "self-removed" in a
 *   `dial-failed` or `down` event, but only if it has accepted the hello of the refusing end.
 * - When two nodes dial each other at the same time, both keep the connection that the node with
 *   the smaller ID opened.
 * - A new connection from the same initiator, or with a different boot ID, replaces the old one.
 *   The `down` event (with the reason "replaced") comes before the new `up` event.
 * - A connection emits no more events after its `down` event.
 */
export interface ConnectionTransport {
  /** Starts listening. Rejects with a one-line error message, for example if the port is in use. */
  start(listener: (event: ConnectionEvent) => void): Promise<void>;
  /** Returns the addresses on which the transport listens. The list is empty before `start`. */
  bound(): readonly Address[];
  /**
   * Tries to open a connection. The result arrives as an `up` or `dial-failed` event. If the peer
   * is already connected, the dial fails with the reason "replaced". The call is ignored if the
   * address is already being dialled.
   */
  dial(address: Address, expected: NodeId | undefined): void;
  /**
   * Sends a frame to a peer. The frame is dropped if the peer isn't connected, or if the frame is
   * larger than FRAME_BYTES_MAX. If the peer reads too slowly, its connection is closed.
   */
  send(peer: NodeId, frame: Uint8Array): void;
  close(peer: NodeId): void;
  stats(): readonly ConnectionStats[];
  /** Closes all connections and the listener. */
  stop(): Promise<void>;
}

/** The maximum size of a frame, in either direction. A full batch of entries fits. */
export const FRAME_BYTES_MAX = 256 * 1024;
/** The maximum size of a hello. It leaves room for a credential chain with a few delegations. */
export const HELLO_BYTES_MAX = 8 * 1024;
/** How much data we queue for a slow peer before closing its connection (four full frames). */
export const CONNECTION_BUFFER_BYTES_MAX = 1024 * 1024;
/** The time limit for the TLS handshake and the hellos together. */
export const HANDSHAKE_MS_MAX = 5_000;
/**
 * The maximum number of simultaneous handshakes, in total and per remote address. Both numbers are
 * estimates for an office with 200 Pis.
 */
export const HANDSHAKES_MAX = 64;
export const HANDSHAKES_PER_ADDRESS_MAX = 32;

/**
 * The URL path on the mesh port at which a new node asks to join. The member sends a greeting, the
 * new node sends one request, and the member sends one answer.
 */
export const JOIN_PATH = "/join";
/** The maximum size of a message in a join request, which holds a credential and some text. */
export const JOIN_MESSAGE_BYTES_MAX = 8 * 1024;

/** Answers join requests on behalf of a node that is already a member. */
export interface JoinResponder {
  /** Returns the first message of the exchange, which identifies the mesh. */
  greeting(): Uint8Array;
  /** Answers a node whose key TLS has verified. Returns undefined if the request is malformed. */
  answer(from: NodeId, request: Uint8Array): Uint8Array | undefined;
}
