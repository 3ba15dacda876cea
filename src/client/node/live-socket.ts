// Opens the live WebSocket from Node.js, over a connection that the caller has chosen and checked.

import type { Socket } from "node:net";
import { json } from "node:stream/consumers";
import type { LiveSocket, SocketEvents } from "../failover.ts";
import { LIVE_PATH } from "../live-messages.ts";

/** No snapshot is this large, even with 200 Pis. */
const MESSAGE_BYTES_MAX = 32 * 1024 * 1024;

/** A connection for one request, and the headers that the request needs. */
export interface PiConnection {
  readonly socket: Socket;
  readonly headers: { readonly host: string; readonly authorization?: string };
}

/** A server has answered the WebSocket's handshake with an HTTP error. */
export class SocketRefused extends Error {
  readonly status: number;
  /** The response's body, which hasn't been validated. */
  readonly document: unknown;

  constructor(status: number, document: unknown) {
    super(`The live connection was refused with HTTP ${status}.`);
    this.status = status;
    this.document = document;
  }
}

export class NodeLiveSocket implements LiveSocket {
  /** The IP address that the host name has led to. */
  address: string | undefined;
  private readonly closing = new AbortController();
  readonly origin: string;

  constructor(origin: string) {
    this.origin = origin;
  }

  /** Passes on the messages until the socket ends. Rejects if it ends because of an error. */
  async read(
    connect: (signal: AbortSignal) => Promise<PiConnection>,
    received: SocketEvents["received"],
  ): Promise<void> {
    const { signal } = this.closing;
    const { default: WebSocket } = await import("ws");
    const connection = await connect(signal);
    if (signal.aborted) return void connection.socket.destroy();

    this.address = connection.socket.remoteAddress;
    // The connection is already encrypted if it needs to be, so the scheme is always "ws".
    const socket = new WebSocket(this.origin.replace(/^https?/, "ws") + LIVE_PATH, {
      createConnection: () => connection.socket,
      headers: connection.headers,
      maxPayload: MESSAGE_BYTES_MAX,
    });
    // A Pi without power would never answer a closing handshake.
    signal.addEventListener("abort", () => socket.terminate());

    return new Promise((resolve, reject) => {
      socket.on("message", (data) => received(String(data)));
      socket.on("unexpected-response", async (_, response) => {
        const document = await json(response).catch(() => undefined);
        reject(new SocketRefused(response.statusCode ?? 0, document));
        socket.terminate();
      });
      socket.on("error", reject);
      socket.on("close", () => resolve());
    });
  }

  /** Aborts when the socket is given up. */
  get signal(): AbortSignal {
    return this.closing.signal;
  }

  close(): void {
    this.closing.abort();
  }
}
