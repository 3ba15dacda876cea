import type { NodeId } from "#base/id";
import type { Millis } from "#base/time/time";
import { type ConnectionInfo, PeerConnection, type Pipe } from "./peer-connection.ts";
import {
  FRAME_BYTES_MAX,
  HANDSHAKE_MS_MAX,
  type Initiator,
  LINK_BUFFER_BYTES_MAX,
  type LinkEvent,
  type LinkFailure,
  type LinkIdentity,
  type LinkStats,
  type PeerHello,
} from "./port.ts";

interface EstablishedLink extends Omit<LiveLink, "ageMs"> {
  readonly connection: PeerConnection;
  readonly upMs: Millis;
}

/** Gets the result of a handshake, once per connection. */
export type HandshakeCallback = (outcome: "up" | LinkFailure) => void;

/**
 * The links of one node, at most one per peer, and the connections still in their handshake. Both
 * transports, WebSocket and memory, use it.
 *
 * The dialling end sends its hello only if it has no link to that boot of the peer, and on one
 * connection at a time. Otherwise, after two dials, each end could keep a different connection.
 */
export class LinkTable {
  private readonly links = new Map<NodeId, EstablishedLink>();
  private readonly handshakes = new Set<PeerConnection>();
  private listener: (event: LinkEvent) => void = () => {};
  private stopped = false;

  constructor(
    private readonly identity: LinkIdentity,
    private readonly monotonicMs: () => Millis,
  ) {}

  start(listener: (event: LinkEvent) => void): void {
    this.listener = listener;
  }

  has(peer: NodeId): boolean {
    return this.links.has(peer);
  }

  /** Reports an event to the node, unless `stop` was called. */
  emit(event: LinkEvent): void {
    if (!this.stopped) this.listener(event);
  }

  /** Why a connection that this node dialled must be closed, given the verified peer. */
  rejection(peer: NodeId, expected: NodeId | undefined): LinkFailure | undefined {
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
        if (info.initiator === "peer") return this.finish(connection, hello, onResult);
        if (this.links.get(peer)?.boot === hello.boot) connection.close("replaced");
        else connection.sendHello();
      },
      acceptedByPeer: (hello) => this.finish(connection, hello, onResult),
      frame: (bytes) => {
        if (this.links.get(peer)?.connection !== connection) return;
        this.emit({ type: "frame", peer, bytes });
      },
      closed: (reason) => {
        if (this.handshakes.delete(connection)) onResult(reason);
        if (this.links.get(peer)?.connection !== connection) return;
        this.links.delete(peer);
        this.emit({ type: "down", peer, reason });
      },
    });
    this.handshakes.add(connection);
    return connection;
  }

  send(peer: NodeId, frame: Uint8Array): void {
    const connection = this.links.get(peer)?.connection;
    if (connection === undefined || frame.length > FRAME_BYTES_MAX) return;
    if (connection.bufferedBytes + frame.length > LINK_BUFFER_BYTES_MAX) connection.close("slow");
    else connection.send(frame);
  }

  close(peer: NodeId): void {
    this.links.get(peer)?.connection.close("local");
  }

  stats(): readonly LinkStats[] {
    return [...this.links.values()].map(({ connection }) => connection.stats());
  }

  /** Closes all links and handshakes without further events. */
  stop(): void {
    this.stopped = true;
    for (const { connection } of [...this.links.values()]) connection.close("local");
    for (const connection of [...this.handshakes]) connection.close("local");
  }

  /** Both hellos were accepted: the connection becomes the link, or closes for the existing one. */
  private finish(connection: PeerConnection, hello: PeerHello, onResult: HandshakeCallback): void {
    const { peer, initiator, remote } = connection.info;
    const outcome = this.establish(connection, hello);
    if (outcome !== "up") return connection.close(outcome);
    this.handshakes.delete(connection);
    onResult("up");
    if (initiator === "peer") connection.accept();
    this.emit({ type: "up", peer, hello, remote });
  }

  private establish(connection: PeerConnection, { boot }: PeerHello): "up" | LinkFailure {
    const { peer, initiator } = connection.info;
    const existing = this.links.get(peer);
    if (existing !== undefined) {
      const ageMs = this.monotonicMs() - existing.upMs;
      const smaller = this.identity.self < peer ? "self" : "peer";
      const chosen = chooseLink({ ...existing, ageMs }, { boot, initiator }, smaller);
      if (chosen === "existing") return "replaced";
      existing.connection.close("replaced");
    }
    // The listener may have called `stop` when the old link closed.
    if (this.stopped) return "local";
    this.links.set(peer, { connection, boot, initiator, upMs: this.monotonicMs() });
    return "up";
  }
}

/** Two links count as simultaneous only if their handshakes can have overlapped. */
export const SIMULTANEOUS_MS_MAX = 2 * HANDSHAKE_MS_MAX;

/** An established link, compared with a new one to the same peer. */
export interface LiveLink {
  readonly boot: string;
  readonly initiator: Initiator;
  readonly ageMs: Millis;
}

/**
 * Decides which of two links to one peer stays: the newer one, except for simultaneous dials.
 *
 * Both ends keep the simultaneous link that was opened by the node with the smaller id; `smaller`
 * says which end that is. A node sends no hello while it has a link to the same boot (see
 * LinkTable), so a link that the peer opens much later proves that it lost the old one.
 */
export function chooseLink(
  existing: LiveLink,
  added: { readonly boot: string; readonly initiator: Initiator },
  smaller: Initiator,
): "existing" | "added" {
  const isSimultaneous =
    existing.boot === added.boot &&
    existing.initiator !== added.initiator &&
    existing.ageMs < SIMULTANEOUS_MS_MAX;
  return isSimultaneous && existing.initiator === smaller ? "existing" : "added";
}
