// Opens and closes the API's listeners: HTTP, HTTPS, the "short port" that lets people leave the
// port number out of the address, and a Unix socket for local commands.
//
// This file handles connections, with their limits and timeouts. All listeners pass their requests
// to the same `ApiApp`.

import { once } from "node:events";
import { chmodSync, rmSync } from "node:fs";
import { createServer, IncomingMessage, type Server } from "node:http";
import { createServer as createSecureServer } from "node:https";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { type Address, addressOf, splitListen } from "#base/id";
import { detectProtocol, gateConnections } from "#base/network/first-bytes";
import { HEADERS_MAX, handleRequests } from "#base/network/http-server";
import { listenAt, reachableAt } from "#base/network/listen";
import type { Service } from "#base/service";
import { markAsRoot } from "./auth/authorize.ts";
import { ClientLimits, CONNECTIONS_MAX } from "./auth/client-limits.ts";
import { Clients } from "./auth/clients.ts";
import { ApiApp } from "./http/app.ts";
import { closeWithProblem } from "./http/error-responses.ts";
import { OwnNamesReader } from "./http/own-names.ts";
import { rootSocket } from "./http/root-socket.ts";
import type { Live } from "./live/live.ts";
import type { ApiOptions, HttpsListener } from "./options.ts";

/** Node.js's default. It leaves room for the cookies of other sites in a company's domain. */
const HEADER_BYTES_MAX = 16 * 1024;
const HEADERS_MS_MAX = 5_000;
const REQUEST_MS_MAX = 10_000;
const KEEP_ALIVE_MS = 5_000;
/** Close a connection after this time without traffic. */
const SOCKET_IDLE_MS_MAX = 30_000;
/** How often to check for slow requests. */
const SLOW_CHECK_MS = 1_000;
/** How long to wait for open responses and closing sockets when stopping. */
const STOP_MS_MAX = 500;
/** The maximum number of URLs that a node announces to the other nodes. */
const URLS_MAX = 16;

const TOO_MANY_CONNECTIONS =
  "There are too many connections from this address. Close some dashboards or scripts, or " +
  "use another Pi. Everyone behind the same router or proxy shares this limit.";

/** Serves the HTTP API, the live socket and the dashboard. */
export class ApiServer implements Service {
  /** Caches this machine's host names and IP addresses. */
  private readonly ownNames: OwnNamesReader;
  private readonly limits: ClientLimits;
  private readonly sockets = new Set<Socket>();
  private readonly servers: Server[] = [];
  /**
   * The WebSocket service that sends live updates. It is undefined unless the server is running.
   */
  private live: Live | undefined;
  private httpAddress: Address | undefined;
  private httpsAddress: Address | undefined;
  private shortPortAddress: Address | undefined;

  constructor(private readonly options: ApiOptions) {
    this.ownNames = new OwnNamesReader(options.context.clock);
    this.limits = new ClientLimits(options.context.clock, new Clients(options.facts));
  }

  /** Returns the API's current HTTP addresses, which change when the machine's addresses do. */
  addresses(): readonly Address[] {
    return this.reachable(this.httpAddress);
  }

  /** Returns the API's current HTTPS addresses. */
  httpsAddresses(): readonly Address[] {
    return this.reachable(this.httpsAddress);
  }

  /** Returns the API's URLs: first HTTP, then HTTPS, and finally one with the short port. */
  urls(): readonly string[] {
    const plain = this.addresses().map((address) => `http://${address}`);
    const secure = this.httpsAddresses().map((address) => `https://${address}`);
    const short = this.reachable(this.shortPortAddress).map((address) => `http://${address}`);

    // A machine can have many IPv6 addresses, so reserve one entry for the short port, and up to
    // half of the list for HTTPS.
    const plainMax = URLS_MAX - 1 - Math.min(secure.length, URLS_MAX / 2);
    const both = [...plain.slice(0, plainMax), ...secure];
    return [...both.slice(0, URLS_MAX - 1), ...short.slice(0, 1)];
  }

  /** Opens all listeners. If a port is unavailable, it rejects with a line that says what to do. */
  async start(): Promise<void> {
    const { options, ownNames, limits } = this;
    const { listen, secure } = options;
    // An empty `listen` address turns HTTP off, and `secure` holds the settings for HTTPS.
    if (listen === "" && secure === undefined) return;

    const app = new ApiApp(options, ownNames, limits);
    this.live = app.live;
    try {
      await app.prepare();
      if (listen !== "") {
        this.httpAddress = await this.open(createHttpServer(limits), listen, app, "api.listen");
      }
      if (secure !== undefined) {
        const server = createHttpsServer(secure, limits);
        this.httpsAddress = await this.open(server, secure.listen, app, "api.https.listen");
      }
      await this.openRootSocket(app);
      await this.openShortPort(app);
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  /** Closes all listeners. It finishes within `STOP_MS_MAX`, even if connections are still open. */
  async stop(): Promise<void> {
    const { live } = this;
    this.live = undefined;
    this.ownNames.close();
    const servers = this.servers.splice(0);
    if (live === undefined) return;

    const closed = servers.map((server) => new Promise((end) => server.close(end)));
    live.stop();
    for (const server of servers) server.closeIdleConnections();

    const destroyAll = () => {
      for (const socket of this.sockets) socket.destroy();
    };
    const timer = setTimeout(destroyAll, STOP_MS_MAX);
    await Promise.all(closed);
    clearTimeout(timer);

    // The server no longer tracks sockets that became WebSockets.
    destroyAll();
  }

  /** Closes the live sockets permanently, so that open dashboards switch to another Pi. */
  stopLiveUpdates(): void {
    this.live?.stop();
  }

  /**
   * Opens the socket file for local commands, which only this user and root can access. A failure
   * is only logged, because the node also works without the file.
   */
  private async openRootSocket(app: ApiApp): Promise<void> {
    const { dataDir, context } = this.options;
    if (dataDir === undefined) return;

    const { port } = splitListen(this.httpAddress ?? this.httpsAddress ?? "");
    const path = rootSocket(dataDir, port);
    const server = createRootServer();
    attach(server, app, this.sockets);

    try {
      // Replaces the file of an earlier run.
      rmSync(path, { force: true });
      await once(server.listen({ path }), "listening");
      this.servers.push(server);
      chmodSync(path, 0o600);
    } catch (error) {
      context.log.write("warn", "can't create the socket file for local commands", {
        path,
        error: (error as Error).message,
      });
    }
  }

  private async openShortPort(app: ApiApp): Promise<void> {
    const { shortPort: port, listen, context } = this.options;
    if (port === undefined || listen === "") return;

    const server = createHttpServer(this.limits);
    const address = addressOf(splitListen(listen).host, port);
    try {
      this.shortPortAddress = await this.open(server, address, app, "api.listen");
    } catch (error) {
      const { cause } = error as { cause?: { code?: string } };
      const message = `can't use port ${port}, so the dashboard's address needs a port number`;
      context.log.write("info", message, { reason: cause?.code ?? "" });
    }
  }

  /** Starts a server and returns its address. `setting` is named in error messages. */
  private async open(
    server: Server,
    listen: string,
    app: ApiApp,
    setting: string,
  ): Promise<Address> {
    attach(server, app, this.sockets);
    const bound = await listenAt(server, listen, setting);
    this.servers.push(server);
    server.on("error", (error) => {
      this.options.context.log.write("error", "the HTTP server failed", { error: error.message });
    });
    return bound;
  }

  /** Converts a listening address, such as 0.0.0.0:8080, into those that clients can connect to. */
  private reachable(bound: Address | undefined): readonly Address[] {
    if (bound === undefined) return [];
    const external = reachableAt(bound, this.ownNames.current().addresses);
    // Without a network, only this machine can open the page.
    return external.length > 0 ? external : [addressOf("127.0.0.1", splitListen(bound).port)];
  }
}

/**
 * A request that ignores every `Upgrade` header except the one for WebSockets.
 *
 * Node.js diverts any request with that header, including its body, away from the normal routes.
 * But Java and curl use the header to offer HTTP/2, and expect an ordinary response.
 * `shouldUpgradeCallback` would solve this, but Node.js 20 doesn't have it.
 */
class UpgradingOnlyToWebSocket extends IncomingMessage {
  declare private offersUpgrade: boolean;

  get upgrade(): boolean {
    return this.offersUpgrade && this.headers.upgrade?.toLowerCase() === "websocket";
  }

  set upgrade(offered: boolean) {
    this.offersUpgrade = offered;
  }
}

const SERVER_OPTIONS = {
  IncomingMessage: UpgradingOnlyToWebSocket,
  maxHeaderSize: HEADER_BYTES_MAX,
  headersTimeout: HEADERS_MS_MAX,
  requestTimeout: REQUEST_MS_MAX,
  keepAliveTimeout: KEEP_ALIVE_MS,
  connectionsCheckingInterval: SLOW_CHECK_MS,
  requireHostHeader: false,
};

function createHttpServer(limits: ClientLimits): Server {
  return limitConnections(createServer(SERVER_OPTIONS), (socket) => {
    if (limits.countConnection(socket)) return;
    socket.on("error", () => {});
    closeWithProblem(socket, 429, TOO_MANY_CONNECTIONS);
  });
}

function createHttpsServer(secure: HttpsListener, limits: ClientLimits): Server {
  const handshakeTimeout = HEADERS_MS_MAX;
  const server = createSecureServer({ ...SERVER_OPTIONS, ...secure.credentials, handshakeTimeout });
  // Look at the first bytes before starting TLS, so that a plain HTTP client gets a helpful error.
  gateConnections(server, (socket, startTls) =>
    detectProtocol(socket, HEADERS_MS_MAX, (protocol) => {
      if (protocol === "tls") startTls();
      else
        closeWithProblem(
          socket,
          400,
          "This port uses HTTPS. Start the address with https:// instead.",
        );
    }),
  );

  return limitConnections(server, (socket) => {
    if (limits.countHandshake(socket) && limits.countConnection(socket)) return;
    // We can't send an error message without the TLS handshake that we are refusing.
    socket.destroy();
  });
}

function limitConnections(server: Server, refuseIfOverLimit: (socket: Socket) => void): Server {
  // Clients on the network and clients on this machine each have their own quota.
  server.maxConnections = 2 * CONNECTIONS_MAX;
  server.timeout = SOCKET_IDLE_MS_MAX;
  server.on("connection", refuseIfOverLimit);
  return server;
}

/** Creates the server for the socket file. Its requests count as root's, and aren't limited. */
function createRootServer(): Server {
  return createServer(SERVER_OPTIONS).on("connection", markAsRoot);
}

/** Fastify listens at one address only, so each of our servers passes its requests on to it. */
function attach(server: Server, { fastify }: ApiApp, sockets: Set<Socket>): void {
  // Remember the open connections, so that `stop` can end them.
  server.on("connection", (socket) => {
    sockets.add(socket);
    socket.on("close", () => sockets.delete(socket));
  });

  handleRequests(server, {
    onRequest(request, response) {
      // A stopping Pi has already closed its live sockets. If it still answered on connections that
      // are open, the dashboard would conclude that a proxy is blocking WebSockets.
      if (!server.listening) {
        request.socket.destroy();
        return;
      }

      // Don't treat a connection as idle while we are computing its response. The first request for a
      // report can take a minute.
      response.on("timeout", () => {
        if (response.headersSent || !request.complete) request.socket.destroy();
      });
      fastify.routing(request, response);
    },
    onUpgrade(request, socket, head) {
      // Node.js stops watching a connection that is being upgraded, so set our own timeout. The
      // WebSocket turns it off once it is open.
      request.socket.setTimeout(REQUEST_MS_MAX, () => socket.destroy());
      fastify.server.emit("upgrade", request, socket, head);
    },
    onClientError: refuseRequest,
  });
}

function refuseRequest(error: NodeJS.ErrnoException, socket: Duplex): void {
  // This event also fires for failed TLS handshakes, where no response can be sent.
  if (error.code === "ECONNRESET" || /^ERR_(SSL|TLS)/.test(error.code ?? "")) socket.destroy();
  else if (error.code === "HPE_HEADER_OVERFLOW") {
    const detail =
      `The URL and headers are larger than ${HEADER_BYTES_MAX} bytes in total, or there are ` +
      `more than ${HEADERS_MAX} headers. Shorten the request and try again.`;
    closeWithProblem(socket, 431, detail);
  } else if (error.code === "ERR_HTTP_REQUEST_TIMEOUT") {
    closeWithProblem(
      socket,
      408,
      "The request took too long to arrive. Check your connection and try again.",
    );
  } else closeWithProblem(socket, 400, "The request isn't valid HTTP. Use HTTP/1.1 or HTTP/1.0.");
}
