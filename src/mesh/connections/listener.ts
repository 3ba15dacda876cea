// The server side of the mesh port. It completes the TLS handshake and the WebSocket upgrade, and
// then hands each connection to the transport in `websocket.ts`.

import { constants } from "node:crypto";
import { createServer, type Server } from "node:https";
import { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { TLSSocket } from "node:tls";
import type WebSocket from "ws";
import { WebSocketServer } from "ws";
import { type Address, addressOf, type NodeId } from "#base/id";
import type { Log } from "#base/log";
import { handleRequests } from "#base/network/http-server";
import { listenAt } from "#base/network/listen";
import { type PendingConnection, PendingConnections, plainHost } from "./pending-connections.ts";
import { type ConnectionFailure, JOIN_PATH } from "./port.ts";
import { peerIdOf, RECEIVER_LIMITS, type TlsIdentity, tlsOptions } from "./secure-socket.ts";

/** Limits the size of the HTTP headers. A node's upgrade request only has six short ones. */
const HEADER_BYTES_MAX = 4_096;

/** An incoming WebSocket from a peer whose key has been verified. */
export interface IncomingConnection {
  readonly socket: WebSocket;
  readonly stream: TLSSocket;
  readonly peer: NodeId;
  readonly remote: Address;
  readonly pending: PendingConnection;
}

export interface MeshListenerOptions extends TlsIdentity {
  readonly self: NodeId;
  readonly log: Log;
  onRefused(remote: string, reason: ConnectionFailure): void;
  onConnectionRequest(connection: IncomingConnection): void;
  /** Called when a node that isn't a member yet asks to join. */
  onJoinRequest(connection: IncomingConnection): void;
}

/** Listens on the mesh port and accepts WebSockets from peers with an Ed25519 certificate. */
export class MeshListener {
  private server: Server | undefined;
  /** Limits the number and the duration of the connections that are still in their handshake. */
  private readonly pending: PendingConnections;
  private readonly webSockets = new WebSocketServer({ noServer: true, ...RECEIVER_LIMITS });
  private readonly options: MeshListenerOptions;

  constructor(options: MeshListenerOptions) {
    this.options = options;
    this.pending = new PendingConnections(options.onRefused);
    this.webSockets.on("wsClientError", (_, stream) => this.refuse(stream));
  }

  /**
   * Starts listening on `host:port`, and resolves with the bound address. Port 0 picks a free port.
   * Rejects with a one-line error message, for example if the port is in use.
   */
  async open(listen: string): Promise<Address> {
    const server = this.createServer();
    const bound = await listenAt(server, listen, "mesh.listen");
    server.on("error", ({ message }) => this.options.log.write("warn", `mesh port: ${message}`));
    this.server = server;
    return bound;
  }

  /**
   * Stops listening and closes the pending connections. Resolves once the established connections
   * have closed too and the port is free.
   */
  async close(): Promise<void> {
    const { server } = this;
    const closed = server && new Promise((resolve) => server.close(resolve));
    this.pending.closePending();
    await closed;
  }

  private createServer(): Server {
    const server = createServer({
      ...tlsOptions(this.options),
      requestCert: true,
      // We only check the peer's key. A Pi whose clock isn't set yet would otherwise reject the
      // certificate because of its dates.
      rejectUnauthorized: false,
      // Disable session resumption, so that every connection has to prove its key.
      secureOptions: constants.SSL_OP_NO_TICKET,
      maxHeaderSize: HEADER_BYTES_MAX,
      // Otherwise, Node.js answers requests without a host itself, however many there are.
      requireHostHeader: false,
    });

    server.on("connection", (socket: Socket) => this.pending.admit(socket));
    // This listener runs before Node's HTTP parser, so we never parse data from an unverified peer.
    server.prependListener("secureConnection", (stream) => {
      stream.on("error", () => {});
      const pending = this.pending.of(stream);

      // TLS is done. Each stage is named after the failure that we report if it never completes.
      pending?.advance("not-websocket", stream);
      const peer = peerIdOf(stream);
      if (!peer.ok) pending?.refuse(peer.error);
    });

    handleRequests(server, {
      // Failed TLS handshakes arrive here too.
      onClientError: (_, stream) => this.refuse(stream),

      // A plain HTTP request gets the status 426 (Upgrade Required).
      onRequest: (request, response) => {
        response.once("close", () => this.pending.of(request.socket)?.refuse());
        response.writeHead(426, { connection: "close" }).end();
      },

      onUpgrade: (request, duplex, head) => {
        const stream = request.socket as TLSSocket;
        const purpose = request.url === JOIN_PATH ? "join" : "connection";
        this.webSockets.handleUpgrade(request, duplex, head, (ws) =>
          this.accept(ws, stream, purpose),
        );
      },
    });
    return server;
  }

  private accept(socket: WebSocket, stream: TLSSocket, purpose: "connection" | "join"): void {
    const pending = this.pending.of(stream);
    const peer = peerIdOf(stream);
    if (pending === undefined || !peer.ok) return socket.terminate();

    pending.advance("no-hello", stream);
    if (peer.value === this.options.self) {
      // This node has dialled itself. The upgrade has already been answered, so the dialling side
      // can see that. `accept` only keeps the closure from being reported as a refusal.
      pending.accept();
      return socket.terminate();
    }

    const remote = addressOf(plainHost(stream.remoteAddress), stream.remotePort ?? 0);
    const connection = { socket, stream, peer: peer.value, remote, pending };
    if (purpose === "join") this.options.onJoinRequest(connection);
    else this.options.onConnectionRequest(connection);
  }

  private refuse(stream: Duplex): void {
    const pending = stream instanceof Socket ? this.pending.of(stream) : undefined;
    if (pending === undefined) stream.destroy();
    else pending.refuse();
  }
}
