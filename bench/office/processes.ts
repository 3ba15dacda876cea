// Starts and measures the processes of an office. All of them end with this process.

import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocket } from "ws";
import { footprint } from "../fleet.ts";
import { HERE } from "../systems.ts";

export const ADDRESS = "127.0.0.1";
/** The size of a message with one reading. */
const MESSAGE_BYTES = 224;
export const SEND_STEP_MS = 20;
const SETTLE_MS = 3_000;

export const folder = mkdtempSync(join(tmpdir(), "watercooler-bench-"));
export const children: ChildProcess[] = [];
process.on("exit", () => {
  for (const child of children) child.kill("SIGKILL");
  rmSync(folder, { recursive: true, force: true });
});
for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => process.exit(130));
export const log = (text: string) => void process.stderr.write(`${text}\n`);
export const mebibytes = (bytes: number) => (bytes / 2 ** 20).toFixed(0);

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, ADDRESS);
  await once(server, "listening");
  const address = server.address();
  server.close();
  return typeof address === "object" ? (address?.port ?? 0) : 0;
}

/** Processor time of a process in milliseconds a second. */
export async function load(pid: number, seconds: number): Promise<number> {
  await sleep(SETTLE_MS);
  const [before, startMs] = [footprint(pid).cpuS, performance.now()];
  await sleep(seconds * 1_000);
  return ((footprint(pid).cpuS - before) * 1e6) / (performance.now() - startMs);
}

export async function startBareServer(): Promise<{ server: ChildProcess; port: number }> {
  const server = fork(join(HERE, "office/bare-node.js"));
  children.push(server);
  const [{ port }] = (await once(server, "message")) as [{ port: number }];
  return { server, port };
}

/** A bare WebSocket server that receives this many messages a second. */
export async function bareLoad(perSecond: number, seconds: number): Promise<number> {
  const { server, port } = await startBareServer();
  const socket = new WebSocket(`ws://${ADDRESS}:${port}`, { perMessageDeflate: false });
  await once(socket, "open");
  const message = Buffer.alloc(MESSAGE_BYTES);
  const startMs = performance.now();
  let sent = 0;
  const timer = setInterval(() => {
    const due = ((performance.now() - startMs) / 1_000) * perSecond;
    for (; sent < due; sent++) socket.send(message);
  }, SEND_STEP_MS);
  const used = await load(server.pid ?? 0, seconds);
  clearInterval(timer);
  socket.terminate();
  server.kill("SIGKILL");
  return used;
}
