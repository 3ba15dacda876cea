import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import { createServer as createHttpsServer, type Server, type ServerOptions } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { WebSocketServer } from "ws";
import type { HttpReply, HttpRequest } from "#base/http-request";
import { parseMac } from "#base/mac";
import type { FakePlug } from "./plugs.ts";

/** Plugs by their addresses, in memory. It gives drivers their `request` and `addressOf`. */
export class PlugNetwork {
  /** Whether the Pis know which plug has which address. */
  isMapped = true;
  /** How long the requests of a `MemoryOffice` take to arrive. */
  delayMs = 0;
  private readonly plugs = new Map<string, FakePlug | undefined>();

  add(address: string, plug: FakePlug): FakePlug {
    this.plugs.set(address, plug);
    return plug;
  }

  /** Whether a plug has this address, or has had it. */
  knows(address: string): boolean {
    return this.plugs.has(address);
  }

  /** The router exchanges two addresses. One of them can be unused. */
  swap(one: string, other: string): void {
    const first = this.plugs.get(one);
    this.plugs.set(one, this.plugs.get(other)).set(other, first);
  }

  readonly addressOf = (mac: string): string | undefined =>
    [...this.plugs].find(([, plug]) => this.isMapped && parseMac(plug?.mac ?? "") === mac)?.[0];

  /** Fails at once where a real request would wait for its time limit. */
  readonly request = async (sent: HttpRequest): Promise<HttpReply> => {
    const { url, headers, body = "", certificate } = sent;
    assert.ok(url.startsWith("http:") || certificate === "any", "unknown authority");
    const request = { url: new URL(url), authorization: headers?.Authorization, body };
    return this.plugs.get(request.url.host)?.answer(request) ?? assert.fail("no answer");
  };
}

/** A plug on a port of loopback. It goes on when all Pis are dead. */
export class ServedPlug {
  private https: Server | undefined;
  private readonly server = createServer(this.listenerFor("http"));
  private readonly sockets = new WebSocketServer({ server: this.server, path: "/rpc" });
  plug: FakePlug;

  /** Assign another `plug` to give it this address. */
  private constructor(plug: FakePlug) {
    this.plug = plug;
    this.sockets.on("connection", (socket) =>
      socket.on("message", (frame) =>
        socket.send(JSON.stringify(this.plug.shelly.answerFrame(JSON.parse(String(frame))))),
      ),
    );
  }

  static async start(plug: FakePlug, host = "127.0.0.1", port = 0): Promise<ServedPlug> {
    const served = new ServedPlug(plug);
    await new Promise<void>((resolve) => served.server.listen(port, host, resolve));
    return served;
  }

  /** Makes the plug redirect to a second port, at which it presents this certificate. */
  async serveHttps(certificate: ServerOptions): Promise<Server> {
    const { address } = this.server.address() as AddressInfo;
    const https = createHttpsServer(certificate, this.listenerFor("https"));
    await once(https.listen(0, address), "listening");
    this.https = https;
    this.plug.usesHttps = true;
    return https;
  }

  get httpsPort(): number | undefined {
    return (this.https?.address() as AddressInfo | null | undefined)?.port;
  }

  get address(): string {
    const { address, port } = this.server.address() as AddressInfo;
    return `${address}:${port}`;
  }

  stop(): void {
    for (const socket of this.sockets.clients) socket.terminate();
    this.server.closeAllConnections();
    this.server.close();
    this.https?.closeAllConnections();
    this.https?.close();
  }

  private listenerFor(scheme: "http" | "https"): RequestListener {
    return async (request, response) => {
      const body = await text(request);
      const { host = "plug", authorization } = request.headers;
      const url = new URL(request.url ?? "/", `${scheme}://${host}`);
      // On a LAN, the default ports are forwarded to these servers.
      const httpsPort = url.port === "" ? undefined : this.httpsPort;
      const reply = this.plug.answer({ url, authorization, body, httpsPort });
      if (reply !== undefined) response.writeHead(reply.status, reply.headers).end(reply.body);
    };
  }
}
