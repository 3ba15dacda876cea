// The handshake that runs on each connection once the peer's key has been verified. Both ends
// exchange a "hello" message, which proves that they belong to the same mesh. After that, the
// connection carries frames, which are the encoded messages of the overlay.

import { err, type Result, tryOrUndefined } from "#base/result";
import {
  type ConnectionFailure,
  type ConnectionIdentity,
  type ConnectionStats,
  HELLO_BYTES_MAX,
  type PeerHello,
} from "./port.ts";

/**
 * A message channel to a peer whose key has been verified. In production this is a WebSocket, and
 * in tests it is an in-memory channel.
 */
export interface Pipe {
  readonly bytesIn: number;
  readonly bytesOut: number;
  /** The number of bytes that are still waiting to be sent. */
  readonly bufferedBytes: number;
  send(bytes: Uint8Array): void;
  /**
   * Closes the channel. If `isSentToPeer(reason)` is true, the peer still receives everything that
   * was sent earlier, followed by the reason.
   */
  close(reason: ConnectionFailure): void;
}

/** The close reasons that we tell the peer. Otherwise, it only sees that the connection closed. */
const SENT_REASONS = [
  "local",
  "replaced",
  "not-member",
  "bad-hello",
  "wrong-identity",
  "peer-removed",
] as const;
export type SentReason = (typeof SENT_REASONS)[number];

export function isSentToPeer(reason: ConnectionFailure): reason is SentReason {
  return SENT_REASONS.some((sent) => sent === reason);
}

export interface PeerConnectionEvents {
  /** Called when this node has accepted the peer's hello. */
  helloAccepted(hello: PeerHello): void;
  /** Called when the peer that we dialled has accepted this node's hello. */
  acceptedByPeer(hello: PeerHello): void;
  frame(bytes: Uint8Array): void;
  /** Called exactly once, when the connection closes. */
  closed(reason: ConnectionFailure): void;
}

export type ConnectionInfo = Pick<ConnectionStats, "peer" | "remote" | "initiator">;

/**
 * One connection to a peer. The handshake has three steps:
 *
 * 1. The end that was dialled sends its hello.
 * 2. The dialling end replies with its own hello.
 * 3. The end that was dialled accepts the connection with an empty message.
 *
 * Every message after that is a frame.
 */
export class PeerConnection {
  private peerHello: PeerHello | undefined;
  private isReady = false;
  private isClosed = false;
  private readonly pipe: Pipe;
  readonly info: ConnectionInfo;
  private readonly identity: ConnectionIdentity;
  private readonly events: PeerConnectionEvents;

  constructor(
    pipe: Pipe,
    info: ConnectionInfo,
    identity: ConnectionIdentity,
    events: PeerConnectionEvents,
  ) {
    this.pipe = pipe;
    this.info = info;
    this.identity = identity;
    this.events = events;
  }

  get bufferedBytes(): number {
    return this.pipe.bufferedBytes;
  }

  sendHello(): void {
    this.send(this.identity.hello());
  }

  /** Tells the peer that its hello was accepted. All later messages are frames. */
  accept(): void {
    this.isReady = true;
    this.send(new Uint8Array());
  }

  send(bytes: Uint8Array): void {
    if (!this.isClosed) this.pipe.send(bytes);
  }

  /**
   * Handles a message from the peer. Messages must be passed in the order in which they arrived.
   */
  receive(bytes: Uint8Array): void {
    if (this.isClosed) return;
    if (this.isReady) return this.events.frame(bytes);
    if (this.peerHello === undefined) return this.receiveHello(bytes);
    // We have the peer's hello, so this must be the empty message of step 3.
    if (bytes.length > 0) return this.close("bad-hello");
    this.isReady = true;
    this.events.acceptedByPeer(this.peerHello);
  }

  close(reason: ConnectionFailure): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.pipe.close(reason);
    this.events.closed(reason);
  }

  /** Handles the end of the connection, with the reason that the peer gave for closing it. */
  closeByPeer(reason: ConnectionFailure): void {
    if (reason !== "peer-removed") return this.close(reason);

    // The peer says that we have been removed from the office. That would stop this node for good,
    // so we only believe a peer that has proved its own membership with a hello.
    this.close(this.peerHello === undefined ? "not-member" : "self-removed");
  }

  stats(): ConnectionStats {
    const { bytesIn, bytesOut, bufferedBytes } = this.pipe;
    return { ...this.info, bytesIn, bytesOut, bufferedBytes };
  }

  private receiveHello(bytes: Uint8Array): void {
    const checked = this.checkHello(bytes);
    if (!checked.ok) return this.refuse(checked.error);
    this.peerHello = checked.value;
    this.events.helloAccepted(checked.value);
  }

  private refuse(reason: ConnectionFailure): void {
    // A peer only believes that it was removed if it has our hello (see `closeByPeer`). If we
    // dialled, we haven't sent that yet.
    if (reason === "peer-removed" && this.info.initiator === "self") this.sendHello();
    this.close(reason);
  }

  private checkHello(bytes: Uint8Array): Result<PeerHello, ConnectionFailure> {
    if (bytes.length > HELLO_BYTES_MAX) return err("bad-hello");
    const checked = tryOrUndefined(() => this.identity.checkHello(this.info.peer, bytes));
    return checked ?? err("bad-hello");
  }
}
