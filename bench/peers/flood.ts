import { once } from "node:events";
import { WebSocket, WebSocketServer } from "ws";
import type { Open } from "../orders.ts";
import { parsePayload, payload } from "./payload.ts";

// Plain WebSockets on a fixed graph: each new write goes to all neighbours except the sender.
// Without TLS, repair and storage, this is the lower limit for all other systems.

const REDIAL_MS = 200;

export interface Signing {
  /** Returns the message with its signature. */
  sign(message: Uint8Array): Uint8Array;
  verify(signed: Uint8Array): boolean;
}

export const flood =
  (signing: Signing): Open =>
  async (plan, heard) => {
    const sockets = new Set<WebSocket>();
    const newest = new Map<number, number>();
    let messages = 0;
    const spread = (bytes: Uint8Array, from?: WebSocket) => {
      for (const socket of sockets) {
        if (socket === from || socket.readyState !== WebSocket.OPEN) continue;
        messages += 1;
        socket.send(bytes);
      }
    };
    const addSocket = (socket: WebSocket) => {
      sockets.add(socket);
      socket.on("message", (data: Buffer) => {
        const [origin, seq] = parsePayload(data);
        if (seq <= (newest.get(origin) ?? 0) || !signing.verify(data)) return;
        newest.set(origin, seq);
        heard(origin, seq);
        spread(data, socket);
      });
      socket.on("close", () => sockets.delete(socket));
      socket.on("error", () => socket.terminate());
    };
    const server = new WebSocketServer({ host: plan.address, port: plan.port });
    server.on("connection", addSocket);
    await once(server, "listening");
    const dial = (to: number) => {
      const socket = new WebSocket(`ws://${plan.addresses[to]}`, { perMessageDeflate: false });
      socket.on("open", () => addSocket(socket));
      // Only retries at the start. Later the fixed graph is not repaired.
      socket.on("error", () => setTimeout(dial, REDIAL_MS, to));
    };
    for (const to of plan.dials) dial(to);
    return {
      write: (seq) => {
        newest.set(plan.index, seq);
        spread(signing.sign(payload(plan.index, seq)));
      },
      messages: () => messages,
    };
  };
