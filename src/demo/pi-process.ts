import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { request } from "node:http";
import { createInterface } from "node:readline";
import { text as textOf } from "node:stream/consumers";
import type { NodeId } from "#base/id";
import { SECOND_MS } from "#base/time/time";
import { DEMO_VARIABLE, type DemoMessage, type NumberedRequest } from "./demo-channel.ts";
import type { NetworkPlan } from "./network.ts";
import type { DemoRoom } from "./office-day.ts";
import type { DemoPower } from "./schemas.ts";

/** How long a node may take to stop. It needs a tenth of it. */
const STOP_MS_MAX = 1_500;
/** A Pi that needs longer for an answer counts as silent. */
const ANSWER_MS_MAX = 3 * SECOND_MS;

export interface PiProcessPlan {
  readonly id: NodeId;
  readonly name: string;
  /** The rooms whose sensors it has. It stands in the first one. */
  readonly rooms: readonly DemoRoom[];
  /** The origin of its API. */
  readonly api: string;
  /** The path of its socket file. */
  readonly socket: string;
  /** The paths of `watercooler`, of the Pi's configuration, and of its emulated board. */
  readonly program: string;
  readonly config: string;
  readonly board: string;
  readonly network: NetworkPlan;
  stderr(text: string): void;
}

/** One Pi of the demo: a node process that can lose its power, and start again from its data. */
export class PiProcess {
  readonly id: NodeId;
  readonly name: string;
  readonly rooms: readonly DemoRoom[];
  readonly api: string;
  power: DemoPower = "off";
  /** Gets the requests that the node passes on from its pages. */
  onRequest: (request: NumberedRequest, reply: (message: DemoMessage) => void) => void = () => {};
  /** Called when the node ends although nobody has unplugged or stopped it. */
  onCrash: () => void = () => {};
  private child: ChildProcess | undefined;
  private ended: Promise<unknown> = Promise.resolve();
  /** Counts the changes of power, so that a start which was overtaken does not go on. */
  private turn = 0;
  private away: readonly NodeId[] = [];

  constructor(private readonly plan: PiProcessPlan) {
    this.id = plan.id;
    this.name = plan.name;
    this.rooms = plan.rooms;
    this.api = plan.api;
  }

  /** Starts the node of a Pi that is off. Resolves when it is ready; rejects if it ends before. */
  async plugIn(): Promise<void> {
    const turn = ++this.turn;
    this.power = "starting";
    // The former process holds the ports and the data folder until it has ended.
    await this.ended;
    if (turn === this.turn) await this.run(turn);

    if (turn !== this.turn) throw new Error(`${this.name} was unplugged while it was starting.`);
    this.power = "on";
  }

  /** Ends the node as a power cut does: it saves nothing, and tells nobody. */
  unplug(): void {
    this.end("SIGKILL");
  }

  /** Stops the node in order, and resolves when its process is gone. */
  async stop(): Promise<void> {
    this.end("SIGTERM");
    const kill = setTimeout(() => this.unplug(), STOP_MS_MAX);
    await this.ended;
    clearTimeout(kill);
  }

  /** Keeps the node from reaching these Pis, also after a restart. */
  separateFrom(away: readonly NodeId[]): void {
    this.away = away;
    if (this.child !== undefined) sendTo(this.child, { away });
  }

  /** The document at a path of its API. Undefined without a good answer. */
  async get<T>(path: string): Promise<T | undefined> {
    const signal = AbortSignal.timeout(ANSWER_MS_MAX);
    return this.send<T>("GET", path, undefined, { signal }).catch(() => undefined);
  }

  /**
   * Sends a request as root, so that the demo goes on if somebody closes its office. A `token`
   * replaces root's rights. Returns the answer, and throws if the Pi refuses.
   */
  async send<T = unknown>(
    method: "GET" | "PUT" | "PATCH" | "POST",
    path: string,
    body?: object,
    { token, ...options }: { readonly token?: string; readonly signal?: AbortSignal } = {},
  ): Promise<T> {
    const headers = {
      ...(body && { "content-type": "application/json" }),
      ...(token && { authorization: `Bearer ${token}` }),
    };
    // A kept connection could close at the moment of the request, so each request has its own.
    const socketPath = this.plan.socket;
    const call = request({ ...options, socketPath, method, path, headers, agent: false });
    // Reading the answer reports the errors that come after its headers.
    call.on("error", () => {});
    const [response] = await once(call.end(JSON.stringify(body)), "response");

    const answer = await textOf(response);
    if (response.statusCode >= 300) throw new Error(`${method} ${path}: ${answer}`);
    return answer && JSON.parse(answer);
  }

  private end(signal: NodeJS.Signals): void {
    this.turn += 1;
    this.power = "off";
    this.child?.kill(signal);
  }

  private run(turn: number): Promise<void> {
    const { program, config, board, network, name, stderr } = this.plan;
    // If this process ends, even by a crash, the channel closes and the node stops.
    const child = spawn(process.execPath, [program, "up", "--json", "--config", config], {
      stdio: ["ignore", "pipe", "pipe", "ipc"],
      env: {
        ...process.env,
        [DEMO_VARIABLE]: JSON.stringify(network),
        WATERCOOLER_EMULATED_BOARD: board,
      },
    });
    this.child = child;
    sendTo(child, { away: this.away });
    child.on("message", (request: NumberedRequest) =>
      this.onRequest(request, (message) => sendTo(child, message)),
    );

    let reason = "";
    child.on("error", ({ message }) => {
      reason = message;
    });
    if (child.stderr !== null) {
      createInterface({ input: child.stderr }).on("line", (line) => {
        if (!/^(error|watercooler:)/.test(line)) return;
        reason = line.replace(/^watercooler: /, "");
        if (/^error/.test(line)) stderr(`${name}: ${line}\n`);
      });
    }

    // At "exit", its last lines may still be in the pipe.
    this.ended = new Promise((resolve) => child.once("close", resolve)).then(() => {
      if (turn !== this.turn) return;
      this.power = "off";
      this.onCrash();
    });
    return new Promise((resolve, reject) => {
      let output = "";
      child.stdout?.on("data", (text) => {
        output += text;
        if (/"id":\s*"did:key:\w+"/.test(output)) resolve();
      });
      void this.ended.then(() => reject(new Error(`${name} failed to start. ${reason}`)));
    });
  }
}

/** The Pis among these that have power and are ready. */
export function runningOf(pis: readonly PiProcess[]): readonly PiProcess[] {
  return pis.filter(({ power }) => power === "on");
}

function sendTo(child: ChildProcess, message: DemoMessage): void {
  // Without the callback, a message to a node that has just ended would be an error of the demo.
  if (child.connected) child.send(message, () => {});
}
