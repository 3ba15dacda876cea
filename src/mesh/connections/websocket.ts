// The transport that nodes use on a real network. It implements `ConnectionTransport` by dialling
// peers and by accepting the connections that `listener.ts` receives.

import type { SecureContext, TLSSocket } from "node:tls";
import type WebSocket from "ws";
import type { Address, NodeId } from "#base/id";
import type { Log } from "#base/log";
import { ConnectionTable } from "./connection-table.ts";
import { receiveJoinRequest } from "./join-request.ts";
import { type IncomingConnection, MeshListener } from "./listener.ts";
import { isSentToPeer } from "./peer-connection.ts";
import {
  type ConnectionEvent,
  type ConnectionFailure,
  type ConnectionIdentity,
  type ConnectionStats,
  type ConnectionTransport,
  HANDSHAKE_MS_MAX,
  type JoinResponder,
} from "./port.ts";
import {
  dialContext,
  openSocket,
  peerIdOf,
  type TlsIdentity,
  WebSocketPipe,
} from "./secure-socket.ts";

export interface WebSocketOptions extends TlsIdentity {
  readonly identity: ConnectionIdentity;
  /** The address to listen on, as `host:port`. Port 0 picks a free port. */
  readonly listen: string;
  readonly log: Log;
  /** Answers join requests. If this is omitted, all join requests are refused. */
  readonly joinResponder?: JoinResponder;
}

/**
 * Connects nodes through WebSockets over mutual TLS 1.3. As in Syncthing, each end presents a
 * certificate for its Ed25519 key, and only the key is checked, not the dates or the issuer. Each
 * end then sends one hello. No data from a peer is read before its key has been verified.
 */
export class WebSocketTransport implements ConnectionTransport {
  /** Runs the exchange of hellos, and holds the established connection to each peer. */
  private readonly table: ConnectionTable;
  private readonly listener: MeshListener;
  private readonly dialling = new Map<Address, WebSocket>();
  private readonly sockets = new Set<WebSocket>();
  /** All dials share one context, because parsing the key takes longer than a handshake. */
  private readonly context: SecureContext;
  private addresses: Address[] = [];
  private stopped = false;
  private readonly options: WebSocketOptions;

  constructor(options: WebSocketOptions) {
    this.options = options;
    const { identity, joinResponder } = options;
    this.context = dialContext(options);
    this.table = new ConnectionTable(identity, () => performance.now());
    this.listener = new MeshListener({
      ...options,
      self: identity.self,
      onRefused: (remote, reason) => this.table.emit({ type: "refused", remote, reason }),
      onConnectionRequest: (connection) => this.acceptConnection(connection),
      onJoinRequest: (connection) => {
        const { socket, pending } = connection;
        if (joinResponder === undefined || this.stopped) return pending.refuse("not-member");
        this.track(socket);
        receiveJoinRequest(connection, joinResponder);
      },
    });
  }

  async start(listener: (event: ConnectionEvent) => void): Promise<void> {
    this.table.start(listener);
    this.addresses = [await this.listener.open(this.options.listen)];
  }

  /** Returns the addresses on which this node is listening. */
  bound(): readonly Address[] {
    return this.addresses;
  }

  /**
   * Connects to an address, and reports the outcome as an event. If `expected` is given, no other
   * node may answer. The failure "replaced" means that another connection to that peer is used
   * instead.
   */
  dial(address: Address, expected: NodeId | undefined): void {
    if (this.stopped || this.dialling.has(address)) return;

    const failed = (reason: ConnectionFailure) =>
      this.table.emit({ type: "dial-failed", address, reason });
    if (expected !== undefined && this.table.has(expected)) {
      return queueMicrotask(() => failed("replaced"));
    }

    const socket = openSocket(address, "/", this.context);
    this.track(socket);
    this.dialling.set(address, socket);

    // We need our own deadline for the handshake, because the timeout in `ws` restarts with every
    // byte that arrives.
    const timeout = setTimeout(() => socket.terminate(), HANDSHAKE_MS_MAX);
    const finish = (outcome: "up" | ConnectionFailure) => {
      clearTimeout(timeout);
      // Only report the first outcome of this dial.
      if (this.dialling.get(address) !== socket) return;
      this.dialling.delete(address);
      if (outcome !== "up") failed(outcome === "closed" ? "unreachable" : outcome);
    };

    // A "close" event follows every error. After the upgrade, the PeerConnection reports a more
    // precise reason.
    socket.on("error", () => {});
    const onClose = () => finish("unreachable");
    socket.on("close", onClose);

    // Check who has answered, and then start the exchange of hellos.
    socket.on("upgrade", (response) => {
      const stream = response.socket as TLSSocket;
      const peer = peerIdOf(stream);
      const rejection = peer.ok ? this.table.rejection(peer.value, expected) : peer.error;
      if (rejection !== undefined) finish(rejection);
      if (!peer.ok || rejection === "self") return socket.terminate();

      // For any other rejection, we wait until the socket is open, so that we can send the reason.
      const pipe = new WebSocketPipe(socket, stream);
      if (rejection !== undefined) return socket.once("open", () => pipe.close(rejection));

      const info = { peer: peer.value, remote: address, initiator: "self" } as const;
      socket.off("close", onClose);
      pipe.feed(this.table.add(pipe, info, finish));
    });
  }

  send(peer: NodeId, frame: Uint8Array): void {
    this.table.send(peer, frame);
  }

  close(peer: NodeId): void {
    this.table.close(peer);
  }

  stats(): readonly ConnectionStats[] {
    return this.table.stats();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.table.stop();
    for (const socket of this.dialling.values()) socket.terminate();
    const closed = [...this.sockets].map(
      (socket) => new Promise((resolve) => socket.once("close", resolve)),
    );
    await Promise.all([this.listener.close(), ...closed]);
  }

  private acceptConnection({ socket, stream, peer, remote, pending }: IncomingConnection): void {
    this.track(socket);
    const pipe = new WebSocketPipe(socket, stream);
    const info = { peer, remote, initiator: "peer" } as const;
    const connection = this.table.add(pipe, info, (outcome) => {
      // "replaced" is normal when two nodes dial each other at the same time.
      if (outcome === "up" || outcome === "replaced") pending.accept();
      // If the peer is being told the reason, only record the refusal. `refuse` would destroy the
      // socket before the reason is sent.
      else if (isSentToPeer(outcome)) pending.countRefusal(outcome);
      else if (outcome === "closed") pending.refuse();
      else pending.refuse(outcome);
    });
    pipe.feed(connection);
    connection.sendHello();
  }

  private track(socket: WebSocket): void {
    this.sockets.add(socket);
    socket.once("close", () => this.sockets.delete(socket));
  }
}
