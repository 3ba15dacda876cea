import { type ChildProcess, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { writeFileSync } from "node:fs";
import { createServer } from "node:net";
import type { Change } from "#base/change";
import { writeBoardFile } from "#firmware-bridge/emulated/board-file";
import type { BoardDescription } from "#firmware-bridge/emulated/description";
import { fetchAsRoot, OLIVIA, Root, type TokenHolder, type TokenRequest } from "./administrator.ts";
import { HttpError, type Method, requestChanges } from "./change-requests.ts";
import { type Ended, PACKAGE_HINTS, PROGRAM, run } from "./cli-harness.ts";
import { type DeviceLists, devicesOf } from "./devices.ts";
import { LOOPBACK_INTERFACE } from "./loopback.ts";
import { RUNTIME_ENV } from "./service-unit.ts";
import { until } from "./until.ts";

/** The time limit for an answer on a busy machine. */
const ANSWER_MS_MAX = 20_000;

type Init = { method?: string; headers?: Record<string, string>; body?: string };

export interface NodePlan {
  readonly name: string;
  /** Its data folder. The configuration is next to it. */
  readonly data: string;
  /** The office that it is a member of. Without one, the node has to join or create one. */
  readonly office?: { admit(data: string, names: readonly string[]): void } | undefined;
  readonly meshPort: number;
  /** The mesh ports of its peers. */
  readonly peerPorts: readonly number[];
  /** With "mdns", the node isn't told its peers, and has to find them on loopback. */
  readonly discovery?: "peers" | "mdns";
  readonly sensors: readonly object[];
  /** A command that starts the Node.js process. */
  readonly prefix?: readonly string[];
  /** More configuration keys, and its `actuators`. */
  readonly more?: object;
}

/**
 * Linux uses ports from 32768 for outgoing connections and for port 0 (ip-sysctl). With lower ones,
 * no connection can take a node's port before the node starts.
 */
const PORT_MIN = 20_000;
const PORT_MAX = 32_000;

/** Finds free ports of this machine. No other test gets them while this process runs. */
export async function freePorts(count: number): Promise<number[]> {
  const ports = new Set<number>();
  while (ports.size < count) {
    const port = randomInt(PORT_MIN, PORT_MAX);
    if ((await reserve(port)) && (await isFree(port))) ports.add(port);
  }
  return [...ports];
}

/**
 * Holds the UDP port of the same number, because the TCP port is free while its node is stopped.
 */
function reserve(port: number): Promise<boolean> {
  const socket = createSocket("udp4").unref();
  return new Promise((resolve) => {
    socket.once("error", () => socket.close(() => resolve(false)));
    socket.bind(port, "127.0.0.1", () => resolve(true));
  });
}

function isFree(port: number): Promise<boolean> {
  const server = createServer();
  return new Promise((resolve) => {
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}

/**
 * A real node process on loopback. Its requests and commands are root's, through the socket file.
 */
export class NodeProcess {
  /** If this is set, requests carry its token. A Pi that starts on a broken disk has no socket. */
  tokenHolder: TokenHolder | undefined;
  log = "";
  protected child: ChildProcess | undefined;
  /** The devices that root adds as soon as it is ready, and those that were added. */
  private newDevices: DeviceLists | undefined;
  private addedDevices = "[[],[]]";
  private boardFile: string | undefined;
  readonly plan: NodePlan;

  constructor(plan: NodePlan) {
    this.plan = plan;
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  get isRunning(): boolean {
    const { child } = this;
    return child !== undefined && child.exitCode === null && child.signalCode === null;
  }

  /** Its exit code. Null while it runs, and if a signal ended it. */
  get exitCode(): number | null {
    return this.child?.exitCode ?? null;
  }

  /** The URL of its API, once it is ready and has its devices. */
  get api(): string | undefined {
    return this.newDevices === undefined ? this.loggedApi : undefined;
  }

  private get loggedApi(): string | undefined {
    const address = / ready .*\bapi=(?:http:\/\/)?([^\s,/]+)/.exec(this.log)?.[1];
    return address === undefined ? undefined : `http://${address}`;
  }

  /** Writes its configuration, so that commands can use it before the node starts. */
  prepare(): string {
    const { name, data, office, meshPort, peerPorts, discovery = "peers" } = this.plan;
    const {
      sensors = this.plan.sensors,
      actuators = [],
      ...more
    }: DeviceLists = this.plan.more ?? {};
    const isNew = JSON.stringify([sensors, actuators]) !== this.addedDevices;
    this.newDevices = isNew ? { sensors, actuators } : undefined;
    const config = `${data}.yaml`;
    const waysToPeers = {
      peers: { peers: peerPorts.map((port) => `127.0.0.1:${port}`), discovery: "off" },
      mdns: { interfaces: [LOOPBACK_INTERFACE] },
    };
    const document = {
      node: { name },
      data,
      mesh: { listen: `127.0.0.1:${meshPort}`, ...waysToPeers[discovery] },
      api: { listen: "127.0.0.1:0" },
      neighbours: { read: false, ...(discovery === "mdns" && waysToPeers.mdns) },
      ...more,
    };
    writeFileSync(config, JSON.stringify(document));
    const { node } = document as { node: { name: string; room?: string } };
    office?.admit(data, [node.name, node.room ?? node.name]);
    return config;
  }

  /** Gives the node an emulated board before it starts, or changes that board while it runs. */
  setBoard(description: BoardDescription): void {
    this.boardFile = `${this.plan.data}.board.json`;
    writeBoardFile(this.boardFile, description);
  }

  start(config = this.prepare()): void {
    const { prefix = [] } = this.plan;
    const [command = "", ...args] = [...prefix, process.execPath, PROGRAM, "up"];
    this.watch(
      spawn(command, [...args, "--config", config], {
        env: {
          ...process.env,
          ...RUNTIME_ENV,
          ...PACKAGE_HINTS,
          WATERCOOLER_EMULATED_BOARD: this.boardFile,
        },
        stdio: ["ignore", "ignore", "pipe"],
      }),
    );
  }

  /** Starts it and waits until its API answers. */
  async up(): Promise<void> {
    this.start();
    await this.readyApi();
  }

  /** Waits until its API answers, and returns the URL. */
  private async readyApi(): Promise<string> {
    await until(
      `${this.plan.name} answers`,
      async () => (await this.status("/v1/nodes/self/status")) === 200,
    );
    return this.api ?? "";
  }

  protected watch(child: ChildProcess): void {
    this.log = "";
    child.stderr?.on("data", (chunk) => {
      const wasReady = this.loggedApi !== undefined;
      this.log += chunk;
      if (!wasReady && this.loggedApi !== undefined) void this.addDevices();
    });
    // The test only reports that it waited too long.
    child.once("close", (code, signal) => {
      if (this.child !== child || this.loggedApi !== undefined) return;
      console.log(`# ${this.plan.name} ended (${code ?? signal}) before it was ready\n${this.log}`);
    });
    this.child = child;
  }

  /** The changes that add devices to this Pi, which must be running. */
  async devices(lists: DeviceLists): Promise<Change[]> {
    const reply = await this.askAt(this.loggedApi, "/v1/nodes/self/status");
    const { id = "" } = ((await reply?.json()) ?? {}) as { id?: string };
    return devicesOf({ id, name: this.plan.name }, lists);
  }

  private async addDevices(): Promise<void> {
    const { newDevices: lists, loggedApi: api, plan } = this;
    if (lists === undefined) return;

    try {
      const changes = await this.devices(lists);
      await requestChanges(changes, (...request) => this.sendAt(api, ...request));
      this.addedDevices = JSON.stringify([lists.sensors, lists.actuators]);
    } catch (error) {
      // A test may end the process while its devices are added.
      if (Object(error).status !== 0) console.log(`# ${plan.name} refused its devices: ${error}`);
    }
    this.newDevices = undefined;
  }

  /** Sends a signal and waits until the process has ended. */
  async end(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    const { child } = this;
    if (child === undefined || !this.isRunning) return;
    await new Promise((resolve) => {
      child.once("exit", resolve);
      child.kill(signal);
    });
  }

  /** Changes settings of the whole office, as soon as this node answers. */
  async setOffice(settings: object): Promise<void> {
    await this.readyApi();
    await this.send("PATCH", "/v1/settings", settings);
  }

  /** Creates an API token, by default an admin token, as soon as this node answers. */
  async createToken(wanted?: TokenRequest): Promise<TokenHolder> {
    return new Root(this.plan.data).createToken(await this.readyApi(), wanted);
  }

  /** Adds an administrator and signs them in, as soon as this node answers. */
  async addAdministrator(account = OLIVIA): Promise<TokenHolder> {
    return new Root(this.plan.data).addAdministrator(await this.readyApi(), account);
  }

  /** Runs a command against its API. */
  cli(...words: readonly string[]): Promise<Ended> {
    return run([...words, "--node", this.api ?? "", "--data", this.plan.data]);
  }

  /** Sends the requests that make these changes. Throws `HttpError`. */
  change(changes: readonly Change[]): Promise<void> {
    return requestChanges(changes, (...request) => this.send(...request));
  }

  /** Sends a document, and returns the answer. Throws `HttpError`. */
  send<T>(method: Method, path: string, body?: unknown): Promise<T> {
    return this.sendAt(this.api, method, path, body);
  }

  private async sendAt<T>(api: string | undefined, method: Method, path: string, body?: unknown) {
    const headers = { "content-type": "application/json" };
    const json = body !== undefined && { headers, body: JSON.stringify(body) };
    const reply = await this.askAt(api, path, { method, ...json });
    const text = (await reply?.text()) ?? "no answer";
    if (!reply?.ok) throw new HttpError(reply?.status ?? 0, `${method} ${path}: ${text}`);
    return (text === "" ? undefined : JSON.parse(text)) as T;
  }

  /** Requests a document of its API. Undefined if there is no answer. */
  async get<T>(path: string): Promise<T | undefined> {
    const reply = await this.ask(path);
    return reply === undefined ? undefined : ((await reply.json()) as T);
  }

  async text(path: string): Promise<string> {
    return (await (await this.ask(path))?.text()) ?? "";
  }

  /** Returns the sample of a metric that has this label value, or 0 if there is none. */
  async readMetric(metric: string, label: string): Promise<number> {
    const lines = (await this.text("/metrics")).split("\n");
    const line = lines.find((one) => one.startsWith(metric) && one.includes(`"${label}"`));
    return Number(line?.split(" ").at(-1) ?? 0);
  }

  /** Requests a document. Returns the HTTP status, 0 if there is no answer. */
  async status(path: string): Promise<number> {
    const reply = await this.ask(path);
    await reply?.text();
    return reply?.status ?? 0;
  }

  /** Pushes a temperature. Returns the HTTP status, 0 if there is no answer. */
  push(sensor: string, value: number): Promise<number> {
    return this.write("POST", "/v1/readings", { sensor, kind: "temperature", value });
  }

  /** Sends a write. Returns the HTTP status, 0 if there is no answer. */
  async write(
    method: "DELETE" | "PATCH" | "POST" | "PUT",
    path: string,
    document?: object,
  ): Promise<number> {
    const headers = { "content-type": "application/json" };
    const body = document === undefined ? {} : { headers, body: JSON.stringify(document) };
    const reply = await this.ask(path, { method, ...body });
    await reply?.text();
    return reply?.status ?? 0;
  }

  /** Sends any request. Undefined if there is no answer. */
  ask(path: string, init: Init = {}) {
    return this.askAt(this.api, path, init);
  }

  private async askAt(api: string | undefined, path: string, init: Init = {}) {
    if (api === undefined) return undefined;
    try {
      return await fetchAsRoot(this.plan.data, `${api}${path}`, {
        ...init,
        headers: { ...this.tokenHolder?.headers, ...init.headers },
        signal: AbortSignal.timeout(ANSWER_MS_MAX),
      });
    } catch {
      return undefined;
    }
  }
}
