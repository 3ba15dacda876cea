// Debian with real apt and systemd in a container. It stands in for a Pi, at this machine's speed.
import { type ChildProcess, execFile, execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { until } from "../hardware/watching.ts";
import { type BuiltPackage, Releases } from "./releases.ts";

/** Files that scripts/containers/test-updates.ts creates before it starts these tests. */
export interface ContainerFiles extends BuiltPackage {
  readonly root: string;
  readonly internet: {
    /** It has a subfolder with the files of each web server. */
    readonly folder: string;
    /** The Unix socket of the relay, which fetches packages from the hosts in `relayedHosts`. */
    readonly socketPath: string;
    readonly relayedHosts: readonly string[];
  };
}

export interface ShellResult {
  readonly code: number;
  /** Standard output and standard error, in the order they were written. */
  readonly output: string;
}

const given = process.env.CONTAINER_FILES;
if (given === undefined) throw new Error("Run these tests with: npm run tool -- test-updates");
export const FILES: ContainerFiles = JSON.parse(given);

const SUBNET = "10.77.0";
/** Containers reach the servers of a test at this address. */
export const TEST_ADDRESS = `${SUBNET}.1`;
/** Many times longer than needed, for busy machines. */
export const WAIT_MS_MAX = 300_000;

const BRIDGE = "office";
const CGROUPS = "/sys/fs/cgroup";
const ROOT_ENV = { PATH: "/usr/sbin:/usr/bin", HOME: "/root", DEBIAN_FRONTEND: "noninteractive" };
/** systemd-nspawn ends with this code if the container wants to restart. */
const REBOOT_CODE = 133;

const host = (script: string) => execFileSync("sh", ["-ec", script], { encoding: "utf8" });

let isPrepared = false;
let lastHost = 10;

/**
 * Creates the bridge, once. An installed Pi scans its subnet, so this throws unless the tests
 * have a network of their own, without any card or route.
 */
export function prepareNetwork(): void {
  if (isPrepared) return;

  const links: { ifname: string; link_type: string }[] = JSON.parse(host("ip -json link"));
  const cards = links.filter((link) => link.link_type === "ether" && link.ifname !== BRIDGE);
  const routes = host("ip -4 route show default; ip -6 route show default");
  if (cards.length > 0 || routes !== "") throw new Error("This network may have a way out.");

  // An earlier test file has done this if the bridge exists.
  if (!links.some((link) => link.ifname === BRIDGE)) {
    host(`ip link set lo up
      ip link add ${BRIDGE} address 02:77:00:00:00:01 type bridge mcast_snooping 0
      ip address add ${TEST_ADDRESS}/24 dev ${BRIDGE}
      ip link set ${BRIDGE} up
      mount -t tmpfs tmpfs /run
      mount -t sysfs sysfs /sys
      mount -t cgroup2 cgroup2 ${CGROUPS}`);
  }
  isPrepared = true;
}

/** Starts the owner's web server on the bridge. */
export function startReleases(): Promise<Releases> {
  prepareNetwork();
  return Releases.start({ ...FILES, listensOn: TEST_ADDRESS, reachedAt: TEST_ADDRESS });
}

/** All containers of a test file are on one bridge. Their files last until `stop`. */
export class Container {
  readonly address: string;
  private readonly id = `wc-${randomBytes(4).toString("hex")}`;
  private readonly folder = mkdtempSync(join(FILES.work, "container-"));
  private readonly root = join(this.folder, "root");
  private nspawn: ChildProcess | undefined;
  private console = "";
  readonly name: string;

  private constructor(name: string) {
    this.name = name;
    lastHost += 1;
    this.address = `${SUBNET}.${lastHost}`;
  }

  /** Boots a fresh Debian with this host name. */
  static async boot(name: string): Promise<Container> {
    prepareNetwork();
    const container = new Container(name);
    container.create();
    await container.powerOn();
    return container;
  }

  /** The URL of the API, as seen from the LAN. */
  get url(): string {
    return `http://${this.address}:8080`;
  }

  /** Runs a shell script as root, and also returns failures. */
  attempt(script: string): Promise<ShellResult> {
    const init = this.initPid();
    if (init === undefined) return Promise.resolve({ code: 1, output: `${this.name} is off` });

    const args = ["--all", `--target=${init}`, "sh", "-ec", `exec 2>&1 </dev/null\n${script}`];
    return new Promise((resolve) => {
      execFile("nsenter", args, { env: ROOT_ENV, maxBuffer: 2 ** 26 }, (error, out, errors) => {
        resolve({ code: error === null ? 0 : Number(error.code) || 1, output: out + errors });
      });
    });
  }

  /** Runs a shell script as root, and returns its output. Throws at the first failing command. */
  async shell(script: string): Promise<string> {
    const { code, output } = await this.attempt(script);
    if (code !== 0) throw new Error(`${this.name}: "${script}" ended with ${code}:\n${output}`);
    return output;
  }

  /** Writes a file, and creates its folder. Not for /run and /tmp, which only `shell` sees. */
  write(path: string, content: string | Buffer): void {
    const file = join(this.root, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
  }

  /** Copies a file of this machine to /srv. Returns its path in the container. */
  copy(file: string): string {
    const path = join("/srv", basename(file));
    this.write(path, readFileSync(file));
    return path;
  }

  /** The last lines of the logs of all our units. */
  async journal(): Promise<string> {
    return (await this.attempt("journalctl --no-pager -n 60 -u 'watercooler*'")).output;
  }

  /** Starts the container, and waits until systemd has started its units. */
  async powerOn(): Promise<void> {
    this.start();
    await until(
      async () => {
        const { output } = await this.attempt("systemctl is-system-running");
        return /^(running|degraded)$/m.test(output);
      },
      WAIT_MS_MAX,
      () => `systemd in ${this.name}:\n${this.console}`,
    );
  }

  /** Kills all processes at once. Unlike a real power cut, this loses nothing that was written. */
  async powerOff(): Promise<void> {
    const { nspawn } = this;
    if (nspawn === undefined) return;

    const ended = once(nspawn, "exit");
    writeFileSync(join(CGROUPS, this.id, "cgroup.kill"), "1");
    await ended;
    const events = join(CGROUPS, this.id, "cgroup.events");
    await until(
      async () => readFileSync(events, "utf8").includes("populated 0"),
      WAIT_MS_MAX,
      () => `the end of ${this.name}`,
    );
  }

  /** Cuts the power, then boots with the same files. */
  async cutPower(): Promise<void> {
    await this.powerOff();
    await this.powerOn();
  }

  /** Ends the container, and deletes its files. */
  async stop(): Promise<void> {
    await this.powerOff();
    this.removeCgroup();
    host(`ip link delete ${this.id}; ip netns delete ${this.id}
      umount ${this.root} ${this.folder}`);
    rmSync(this.folder, { recursive: true });
  }

  /** The id of the container's systemd, as this machine sees it. */
  initPid(): string | undefined {
    const file = join(CGROUPS, this.id, "payload/init.scope/cgroup.procs");
    return existsSync(file) ? /^\d+/.exec(readFileSync(file, "utf8"))?.[0] : undefined;
  }

  private create(): void {
    const layers = `lowerdir=${FILES.root},upperdir=changes,workdir=work`;
    // The changes stay in memory. That is faster, and it also works inside Docker, whose own
    // overlay file system can't hold the changes of another one.
    host(`mount -t tmpfs -o size=8G tmpfs ${this.folder}
      cd ${this.folder}
      mkdir -m 755 changes work root
      mount -t overlay -o ${layers} overlay root
      ip netns add ${this.id}
      ip link add ${this.id} type veth peer name eth0 netns ${this.id}
      ip link set ${this.id} master ${BRIDGE} up
      ip -n ${this.id} address add ${this.address}/24 dev eth0
      ip -n ${this.id} link set eth0 up
      ip -n ${this.id} link set lo up`);

    this.write("/etc/hostname", `${this.name}\n`);
    this.write("/etc/hosts", `127.0.0.1 localhost\n127.0.1.1 ${this.name}\n`);
    this.write("/etc/machine-id", `${randomBytes(16).toString("hex")}\n`);
  }

  private start(): void {
    this.removeCgroup();
    mkdirSync(join(CGROUPS, this.id));

    // Without systemd on this machine, nobody else gives the container a cgroup of its own.
    const script = `echo $$ >${CGROUPS}/${this.id}/cgroup.procs
      exec unshare --mount sh -c 'mount -t tmpfs tmpfs /run/systemd; exec "$@"' - systemd-nspawn \
        --boot --quiet --register=no --keep-unit --console=read-only --machine=${this.id} \
        --directory=${this.root} --network-namespace-path=/run/netns/${this.id} \
        --resolv-conf=off --timezone=off --link-journal=no --capability=CAP_NET_ADMIN`;
    mkdirSync("/run/systemd", { recursive: true });
    const env = { ...ROOT_ENV, SYSTEMD_NSPAWN_UNIFIED_HIERARCHY: "1", SYSTEMD_NSPAWN_LOCK: "0" };
    const nspawn = spawn("sh", ["-ec", script], { env, stdio: ["ignore", "pipe", "pipe"] });
    for (const stream of [nspawn.stdout, nspawn.stderr]) {
      stream.on("data", (text) => {
        this.console = `${this.console}${text}`.slice(-4_000);
      });
    }

    this.nspawn = nspawn;
    nspawn.once("exit", (code) => {
      this.nspawn = undefined;
      if (code === REBOOT_CODE) this.start();
    });
  }

  private removeCgroup(): void {
    const cgroup = join(CGROUPS, this.id);
    if (existsSync(cgroup)) host(`find ${cgroup} -depth -type d -delete`);
  }
}
