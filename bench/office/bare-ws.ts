import { fork } from "node:child_process";
import { once } from "node:events";
import { WebSocket } from "ws";
import { nowMs, type Running } from "../measuring.ts";

/** The size of a message with one reading. */
const MESSAGE_BYTES = 224;
const STEP_MS = 20;

/** Calls `send` with 0, 1, 2 and so on at this rate, every 20 ms for all that are due. */
export function atRate(perSecond: number, send: (count: number) => void): NodeJS.Timeout {
  const startMs = nowMs();
  let sent = 0;
  return setInterval(() => {
    const due = Math.floor(((nowMs() - startMs) / 1_000) * perSecond);
    // On a busy machine, catching up with more than 10 s would never end.
    for (sent = Math.max(sent, Math.floor(due - 10 * perSecond)); sent < due; sent++) send(sent);
  }, STEP_MS);
}

/** Starts a bare WebSocket server, and sends it a message for each reading. */
export async function startBareWs(readingsPerSecond: number): Promise<Running> {
  const server = fork(new URL("bare-server.js", import.meta.url));
  const [{ port }] = (await once(server, "message")) as [{ port: number }];
  const socket = new WebSocket(`ws://127.0.0.1:${port}`, { perMessageDeflate: false });
  await once(socket, "open");
  const message = Buffer.alloc(MESSAGE_BYTES);
  atRate(readingsPerSecond, () => socket.send(message));
  return server;
}
