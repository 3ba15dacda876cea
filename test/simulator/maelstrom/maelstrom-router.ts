import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { type Random, randomInt } from "#base/random";
import type { Millis } from "#base/time/time";

// A router for Maelstrom's protocol (doc/protocol.md). Its network behaves like
// src/maelstrom/net.clj: latency and loss between servers, none to clients. A message that is in
// transit when a partition begins is lost at its receiver.

export interface Latency {
  readonly kind: "constant" | "uniform" | "exponential";
  readonly meanMs: Millis;
}

/** Which node drops the messages of which others. */
export type Grudge = ReadonlyMap<string, ReadonlySet<string>>;

export interface Body {
  readonly type: string;
  readonly [field: string]: unknown;
}

export interface RouterOptions {
  readonly nodes: number;
  /** The program and its arguments, the same for all nodes. */
  readonly command: readonly [string, ...string[]];
  readonly latency: Latency;
  readonly random: Random;
  /** How long an answer may take. Default: Maelstrom's limits. */
  readonly patienceMs?: Millis;
}

interface Waiting {
  readonly done: (body: Body) => void;
  readonly timer: NodeJS.Timeout;
}

/** Maelstrom's limits for an RPC and for "init" (client.clj, db.clj). */
const RPC_TIMEOUT_MS = 5_000;
const INIT_TIMEOUT_MS = 10_000;

/** Runs one process per node, and forwards their messages. */
export class Router {
  readonly names: readonly string[];
  /** The number of messages between servers, with lost ones, and their bytes. */
  sent = 0;
  sentBytes = 0;
  /** Share of messages between servers that are lost. */
  loss = 0;
  grudge: Grudge = new Map();
  readonly complaints: string[] = [];
  private readonly processes = new Map<string, ChildProcess>();
  private readonly waiting = new Map<string, Waiting>();
  private nextId = 0;
  private stopping = false;

  constructor(private readonly options: RouterOptions) {
    this.names = Array.from({ length: options.nodes }, (_, at) => `n${at}`);
  }

  /** Starts all processes, sends each the list of nodes, and waits for all answers. */
  async start(): Promise<void> {
    const timeoutMs = this.options.patienceMs ?? INIT_TIMEOUT_MS;
    for (const name of this.names) this.spawn(name);
    await Promise.all(
      this.names.map((name) =>
        this.rpc(name, { type: "init", node_id: name, node_ids: this.names }, { timeoutMs }),
      ),
    );
  }

  /**
   * Sends a request to a node, as a client does. Returns its answer, which can be an error. Rejects
   * if there is none.
   */
  rpc(
    node: string,
    body: Body,
    { timeoutMs = this.options.patienceMs ?? RPC_TIMEOUT_MS } = {},
  ): Promise<Body> {
    this.nextId += 1;
    const msgId = this.nextId;
    const client = `c${msgId}`;
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.waiting.delete(client);
        reject(new Error(`${node} did not answer "${body.type}"`));
      }, timeoutMs);
      this.waiting.set(client, { done: resolve, timer });
      this.deliver(JSON.stringify({ src: client, dest: node, body: { ...body, msg_id: msgId } }));
    });
  }

  /** Ends all processes. Throws if a node had already ended by itself. */
  async stop(): Promise<void> {
    this.stopping = true;
    for (const { timer } of this.waiting.values()) clearTimeout(timer);
    await Promise.all(
      [...this.processes.values()].map(
        (child) =>
          new Promise<void>((resolve) => {
            if (child.exitCode !== null || child.signalCode !== null) return resolve();
            child.once("exit", () => resolve());
            child.kill("SIGKILL");
          }),
      ),
    );
  }

  private spawn(name: string): void {
    const [program, ...args] = this.options.command;
    const child = spawn(program, args, { stdio: ["pipe", "pipe", "pipe"] });
    this.processes.set(name, child);
    child.once("error", (error) => this.complaints.push(`${name}: ${error.message}`));
    child.once("exit", (code, signal) => {
      if (!this.stopping) this.complaints.push(`${name} ended: ${code ?? signal}`);
    });
    // A write to a process that has ended. The end itself is handled above.
    child.stdin.on("error", () => {});
    createInterface({ input: child.stdout }).on("line", (line) => this.onLine(name, line));
    createInterface({ input: child.stderr }).on("line", (line) => {
      this.complaints.push(`${name} says: ${line}`);
    });
  }

  private onLine(from: string, line: string): void {
    const message = JSON.parse(line) as { src: string; dest: string; body: Body };
    const { src, dest, body } = message;
    if (src !== from) this.complaints.push(`${from} sent as ${src}`);
    if (dest.startsWith("c")) {
      const waiting = this.waiting.get(dest);
      if (waiting === undefined || body.in_reply_to !== Number(dest.slice(1))) return;
      this.waiting.delete(dest);
      clearTimeout(waiting.timer);
      return waiting.done(body);
    }
    if (!this.processes.has(dest)) {
      this.complaints.push(`${from} sent a message to ${dest}, which does not exist`);
      return;
    }
    this.sent += 1;
    this.sentBytes += line.length;
    if (this.options.random.next() < this.loss) return;
    setTimeout(() => {
      if (this.grudge.get(dest)?.has(src) !== true) this.deliver(line, dest);
    }, this.latencyMs());
  }

  private deliver(line: string, dest = (JSON.parse(line) as { dest: string }).dest): void {
    if (!this.stopping) this.processes.get(dest)?.stdin?.write(`${line}\n`);
  }

  private latencyMs(): Millis {
    const { latency, random } = this.options;
    if (latency.kind === "constant") return latency.meanMs;
    if (latency.kind === "uniform") return randomInt(random, 2 * latency.meanMs + 1);
    return -Math.log(1 - random.next()) * latency.meanMs;
  }
}
