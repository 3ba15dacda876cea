import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { rootSocket } from "#api/http/root-socket";
import type { Change } from "#base/change";
import { ADMIN_TOKEN, OLIVIA, TokenHolder } from "./administrator.ts";
import { HttpError, type Method, requestChanges } from "./change-requests.ts";
import { PACKAGE_HINTS, PROGRAM } from "./cli-harness.ts";
import { type DeviceLists, devicesOf } from "./devices.ts";
import { RealOffice } from "./real-office.ts";
import { RUNTIME_ENV } from "./service-unit.ts";
import { until } from "./until.ts";

/** Separates the namespaces of simultaneous runs. */
export const PREFIX = `wcm-${process.pid}-`;
export const SWITCH = `${PREFIX}lan`;

/** The time limit for a command on a busy machine. `join` has a shorter one. */
const CLI_MS_MAX = 60_000;
/** The kernel accepts a connection at once, but on a busy machine the answer takes long. */
export const CURL_LIMITS = ["--connect-timeout", "3", "--max-time", "20"];
/** The address at which scripts send passwords, sessions and Administer tokens. */
export const HTTPS_URL = "https://watercooler.local:8080";

export const ip = (...args: string[]) =>
  execFileSync("ip", args, { stdio: ["ignore", "pipe", "ignore"] });

/** The reason why a LAN of namespaces can't be created, or false. */
export function lanMissing(): string | false {
  try {
    ip("netns", "add", `${PREFIX}probe`);
    ip("netns", "del", `${PREFIX}probe`);
    execFileSync("curl", ["--version"], { stdio: "ignore" });
    return false;
  } catch {
    return "needs root, iproute2 and curl for hosts in network namespaces";
  }
}

const FAKE_TIME_FOLDERS = ["/usr/lib", "/usr/lib64"];

/** The path of Debian's libfaketime, or undefined. */
export function fakeTimeLibrary(): string | undefined {
  return FAKE_TIME_FOLDERS.filter((folder) => existsSync(folder))
    .flatMap((folder) => readdirSync(folder).map((triplet) => join(folder, triplet)))
    .map((folder) => join(folder, "faketime/libfaketime.so.1"))
    .find((path) => existsSync(path));
}

/** The reason why a process can't have another wall clock, or false. */
export function fakeTimeMissing(): string | false {
  return fakeTimeLibrary() === undefined && "needs faketime for wrong clocks";
}

/**
 * The environment of a process with another wall clock and a correct monotonic clock. The program
 * `faketime` is not used: it fails if an earlier process with the same id left its files.
 */
function fakeTime(wallClock: string | undefined): Record<string, string> {
  if (wallClock === undefined) return {};
  return {
    LD_PRELOAD: fakeTimeLibrary() ?? "",
    FAKETIME: wallClock,
    FAKETIME_DONT_FAKE_MONOTONIC: "1",
  };
}

/**
 * Deletes the files that libfaketime leaves of a killed process. They would block the next process
 * with the same id.
 */
function dropFakeTime(pid: number | undefined): void {
  for (const name of ["faketime_shm_", "sem.faketime_sem_"]) {
    rmSync(`/dev/shm/${name}${pid}`, { force: true });
  }
}

/** One Pi: a network namespace with a real node process. */
export class Host {
  readonly name: string;
  readonly address: string;
  private process: ChildProcess | undefined;
  log = "";
  /** "own": the node has to join a mesh by itself. */
  membership: "enrolled" | "own" = "enrolled";
  /** The program that runs as the node. */
  program = PROGRAM;
  /** A command that starts the node in its own way, without `program` and `configPath`. */
  command: readonly string[] | undefined;
  /** More environment variables of its process. */
  env: Readonly<NodeJS.ProcessEnv> = {};
  readonly number: number;
  readonly office: RealOffice;
  private readonly wallClock: string | undefined;

  constructor(
    number: number,
    office: RealOffice,
    wallClock: string | undefined,
    more: object = {},
  ) {
    this.number = number;
    this.office = office;
    this.wallClock = wallClock;
    this.name = `${PREFIX}${number}`;
    this.address = `10.77.0.${number + 1}`;
    ip("netns", "add", this.name);
    ip("-n", this.name, "link", "set", "lo", "up");
    ip(
      "link",
      "add",
      `wcm${number}`,
      "netns",
      SWITCH,
      "type",
      "veth",
      "peer",
      "eth0",
      "netns",
      this.name,
    );
    ip("-n", this.name, "addr", "add", `${this.address}/24`, "dev", "eth0");
    ip("-n", this.name, "link", "set", "eth0", "up");
    this.plug("br0");
    writeFileSync(
      this.configPath,
      JSON.stringify({
        node: { name: `pi-${number}`, room: `room-${number}` },
        data: join(office.folder, `data-${number}`),
        neighbours: { update_interval: "1s" },
        ...more,
      }),
    );
  }

  get folder(): string {
    return this.office.folder;
  }

  get dataDir(): string {
    return join(this.folder, `data-${this.number}`);
  }

  get configPath(): string {
    return join(this.folder, `pi-${this.number}.yaml`);
  }

  get pid(): number | undefined {
    return this.process?.pid;
  }

  get isRunning(): boolean {
    return (
      this.process !== undefined &&
      this.process.exitCode === null &&
      this.process.signalCode === null
    );
  }

  /** Connects the host to a bridge. */
  plug(bridge: "br0" | "br1"): void {
    ip("-n", SWITCH, "link", "set", `wcm${this.number}`, "master", bridge, "up");
  }

  /** Starts the node. `options` are further options of `watercooler up`. */
  start(...options: readonly string[]): void {
    const command = this.command ?? [
      process.execPath,
      this.program,
      "up",
      "--config",
      this.configPath,
    ];
    const args = ["netns", "exec", this.name, ...command, ...options];
    if (this.membership === "enrolled") {
      this.office.admit(join(this.folder, `data-${this.number}`), [
        `pi-${this.number}`,
        `room-${this.number}`,
      ]);
    }
    const env = {
      ...process.env,
      ...RUNTIME_ENV,
      ...PACKAGE_HINTS,
      ...this.env,
      ...fakeTime(this.wallClock),
    };
    this.process = spawn("ip", args, { stdio: ["ignore", "ignore", "pipe"], env });
    this.process.stderr?.on("data", (chunk) => {
      this.log += chunk;
    });
  }

  /** Runs a command on the host, and waits until it ends. */
  cli(...words: readonly string[]): { status: number | null; stdout: string; stderr: string } {
    const command = ["netns", "exec", this.name, process.execPath, PROGRAM, ...words];
    const env = {
      ...process.env,
      ...PACKAGE_HINTS,
      ...fakeTime(this.wallClock),
      STATE_DIRECTORY: this.dataDir,
    };
    return spawnSync("ip", command, { encoding: "utf8", timeout: CLI_MS_MAX, env });
  }

  async kill(signal: NodeJS.Signals): Promise<void> {
    const { process: child } = this;
    if (child === undefined || !this.isRunning) return;
    await new Promise((resolve) => {
      child.once("exit", resolve);
      child.kill(signal);
    });
    if (this.wallClock !== undefined) dropFakeTime(child.pid);
  }

  /** Adds an address on another network to the host's interface. */
  addAddress(prefix: string): void {
    ip("-n", this.name, "addr", "add", prefix, "dev", "eth0");
  }

  /** Moves the host to another network, with a route to a neighbouring one. */
  readdress(prefix: string, neighbour: string): void {
    ip("-n", this.name, "addr", "flush", "dev", "eth0", "scope", "global");
    this.addAddress(prefix);
    ip("-n", this.name, "route", "add", neighbour, "dev", "eth0");
  }

  /** The MAC address that the kernel gave the host's interface. */
  mac(): string {
    const [link] = JSON.parse(String(ip("-n", this.name, "-j", "link", "show", "eth0"))) as [
      { address: string },
    ];
    return link.address;
  }

  /** Requests a document of the host's API. Undefined if there is no answer. */
  get<T>(path: string): T | undefined {
    const out = this.curl(path, []);
    return out === undefined ? undefined : (JSON.parse(out) as T);
  }

  /** Requests a document from another host's API. */
  getFrom<T>(other: Host, path: string): T | undefined {
    const out = this.curl(path, [], other.address);
    return out === undefined ? undefined : (JSON.parse(out) as T);
  }

  text(path: string): string {
    return this.curl(path, []) ?? "";
  }

  /** Pushes a temperature to its sensor `box`, which this adds. Returns the HTTP status. */
  push(value: number): string {
    const status = this.pushToBox(value);
    if (status !== "404") return status;
    this.send("PUT", `/v1/devices/pi-${this.number}-box`, { platform: "push", name: "box" });
    return this.pushToBox(value);
  }

  /** The changes that add devices to this Pi, which must be running. */
  devices(lists: DeviceLists): Change[] {
    const { id = "" } = this.get<{ id: string }>("/v1/nodes/self/status") ?? {};
    return devicesOf({ id, name: `pi-${this.number}` }, lists);
  }

  private pushToBox(value: number): string {
    const body = JSON.stringify({ sensor: `pi-${this.number}-box`, kind: "temperature", value });
    const args = ["-o", "/dev/null", "-w", "%{http_code}", "-H", "content-type: application/json"];
    return this.curl("/v1/readings", [...args, "-d", body]) ?? "";
  }

  /**
   * Sends a request from the host itself. Returns the HTTP status and the document, if there is
   * one.
   */
  send(method: Method, path: string, body?: unknown): { status: string; text: string } {
    const json = ["-H", "content-type: application/json", "-d", JSON.stringify(body)];
    const args = ["-X", method, "-w", "\n%{http_code}", ...(body === undefined ? [] : json)];
    const [text = "", status = ""] = (this.curl(path, args) ?? "").split(/\n(?=\d+$)/);
    return { status, text };
  }

  /** Sends the requests that make these changes, as soon as this Pi answers. */
  change(changes: readonly Change[]): Promise<void> {
    return requestChanges(changes, (...request) => this.request(...request));
  }

  /** Changes settings of the whole office, as soon as this Pi answers. */
  async setOffice(settings: object): Promise<void> {
    await this.request("PATCH", "/v1/settings", settings);
  }

  /** Creates an API token, by default an admin token, as soon as this Pi answers. */
  async createToken(wanted = ADMIN_TOKEN): Promise<TokenHolder> {
    const { token } = await this.request<{ token: string }>("POST", "/v1/tokens", wanted);
    return new TokenHolder(token);
  }

  /** Adds an administrator without signing them in, as soon as this Pi answers. */
  async addAdministrator(account = OLIVIA): Promise<void> {
    await this.request("POST", "/v1/administrators", account);
  }

  /** Sends a request as root, as soon as this Pi answers. Throws `HttpError` if it is refused. */
  async request<T>(method: Method, path: string, body?: unknown): Promise<T> {
    let reply = { status: "", text: "" };
    await until(`pi-${this.number} answers`, () => {
      reply = this.send(method, path, body);
      return reply.status !== "";
    });

    const { status, text } = reply;
    if (!status.startsWith("2")) throw new HttpError(Number(status), `${method} ${path}: ${text}`);
    return text === "" ? (undefined as T) : JSON.parse(text);
  }

  /** Saves the office's certificate for `httpsOptions`, as soon as this Pi presents one. */
  async saveCertificate(): Promise<void> {
    const curl = ["curl", "-sk", ...CURL_LIMITS, "-o", "/dev/null", "-w", "%{certs}"];
    const command = ["netns", "exec", this.name, ...curl, "https://127.0.0.1:8080/v1/health"];
    await until(`pi-${this.number} has a certificate`, () => {
      const { stdout } = spawnSync("ip", command, { encoding: "utf8" });
      writeFileSync(this.certificatePath, stdout);
      return stdout.includes("BEGIN CERTIFICATE");
    });
  }

  /**
   * Returns the options with which curl reaches this Pi at `HTTPS_URL`, and only accepts the
   * office's certificate. Call `saveCertificate` on any Pi of the office first.
   */
  httpsOptions(address = this.address): readonly string[] {
    return ["--cacert", this.certificatePath, "--connect-to", `::${address}:`];
  }

  private get certificatePath(): string {
    return join(this.folder, "office-certificate.pem");
  }

  /** Without `at`, the request is root's. */
  private curl(path: string, args: readonly string[], at?: string): string | undefined {
    try {
      const url = `http://${at ?? "127.0.0.1"}:8080${path}`;
      const own = at ? [] : ["--unix-socket", rootSocket(this.dataDir, 8080)];
      const all = ["netns", "exec", this.name, "curl", "-s", ...CURL_LIMITS, ...own, ...args, url];
      return execFileSync("ip", all, { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });
    } catch {
      return undefined;
    }
  }
}

/**
 * Hosts on a switch that can be split in two. They have no default route, so mDNS has to work
 * without one.
 */
export class Lan {
  readonly office = new RealOffice();
  readonly folder = this.office.folder;
  readonly hosts: Host[] = [];
  /** The namespace of the switch. All packets pass through it. */
  readonly switchName = SWITCH;

  constructor(clocks: readonly (string | undefined)[], more: object = {}) {
    Lan.sweep();
    ip("netns", "add", SWITCH);
    for (const bridge of ["br0", "br1"]) {
      ip("-n", SWITCH, "link", "add", bridge, "type", "bridge", "mcast_snooping", "0");
      ip("-n", SWITCH, "link", "set", bridge, "up");
    }
    for (const [number, clock] of clocks.entries()) {
      this.hosts.push(new Host(number, this.office, clock, more));
    }
  }

  /** Removes the namespaces of this run, and those that killed runs have left. */
  static sweep(): void {
    for (const [name, pid] of String(ip("netns", "list")).matchAll(/^wcm-(\d+)-\S+/gm)) {
      if (Number(pid) === process.pid) ip("netns", "del", name);
      // Another test may remove the same one at this moment.
      else if (!existsSync(`/proc/${pid}`)) spawnSync("ip", ["netns", "del", name]);
    }
  }

  async remove(): Promise<void> {
    await Promise.all(this.hosts.map((host) => host.kill("SIGKILL")));
    Lan.sweep();
    await this.office.remove();
  }
}
