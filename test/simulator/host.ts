import { utf8 } from "#base/bytes/bytes";
import { addressOf, type NodeId, nodeIdOfKey } from "#base/id";
import { silentLog } from "#base/log";
import { randomInt, type SeededRandom } from "#base/random";
import type { Signer } from "#base/signer";
import type { Timers } from "#base/time/timers";
import { keyRules } from "#daemon/features";
import type { FeatureContext } from "#feature/feature";
import { type AssembledNode, assembleNode } from "#mesh/assemble";
import type { KeyRules } from "#mesh/key-rules";
import type { OverlayParameters } from "#mesh/protocol/overlay/parameters";
import type { Durability } from "#mesh/store/port";
import { SelfPublisher } from "#office/nodes/self-publisher";
import type { Membership } from "#trust/members/membership-file";
import { type OpenedTrust, openTrust } from "#trust/open-trust";
import { MemoryStore } from "../support/fakes/memory-store.ts";
import type { SimClock } from "./clock.ts";
import { SimDiscovery, type SimLan } from "./discovery.ts";
import { codecOf, entryCodec, type Framing } from "./frames.ts";
import { MESH_PORT, SimTransport } from "./transport.ts";
import { keyOfName, SIM_CREDENTIAL, simSign, simTrust } from "./trust.ts";

/** A process of a host: the daemon's own code on a simulated network and disk. */
export interface SimProcess extends AssembledNode {
  readonly transport: SimTransport;
  readonly boot: string;
  /** Only on a host with the trait `member`. */
  readonly trust: OpenedTrust | undefined;
}

/** How a host differs from the others. */
export interface HostTraits {
  /** Name of the host whose key it has. Default: its own. */
  readonly identity?: string;
  /** Name of the board it runs on. Default: its own. */
  readonly machine?: string;
  readonly mesh?: string;
  readonly framing?: Framing;
  /** A real key and credential, which are checked by the real rules. Needs "unchecked". */
  readonly member?: { readonly signer: Signer; readonly membership: Membership };
}

export interface HostParts extends HostTraits {
  readonly rules?: KeyRules | undefined;
  readonly clock: SimClock;
  readonly segment: SimLan;
  readonly parameters: OverlayParameters;
  readonly random: SeededRandom;
  /** Called with each new process before it does anything. */
  readonly onStart: (host: SimHost, process: SimProcess) => void;
  /** Called when a process ends, while its memory and its disk can still be compared. */
  readonly onEnd?: (host: SimHost) => void;
  /** Called after a durable write was acknowledged. */
  readonly onDurable?: (host: SimHost, key: string) => void;
}

/** A simulated machine: a disk, clocks, and a process while it runs. */
export class SimHost {
  readonly id: NodeId;
  disk = new MemoryStore();
  process: SimProcess | undefined;
  /** The process is suspended, as after SIGSTOP. */
  isFrozen = false;
  /** Never starts again. */
  isRetired = false;
  /** False if real features run on it and write its name and signs of life. */
  reportsItself = true;
  private selfPublisher: SelfPublisher | undefined;
  private backlog: (() => void)[] = [];

  /** Name that the key is made from. A cloned disk has the key of another host. */
  readonly identity: string;
  private readonly machine: string;
  readonly name: string;
  readonly parts: HostParts;

  /** `name` is also the host's address. */
  constructor(name: string, parts: HostParts) {
    this.name = name;
    this.parts = parts;
    this.identity = parts.identity ?? name;
    this.machine = parts.machine ?? name;
    this.id = parts.member?.signer.id ?? nodeIdOfKey(keyOfName(this.identity));
  }

  get isRunning(): boolean {
    return this.process !== undefined;
  }

  /** Runs, and has not left the mesh: neither as a clone nor because it was removed. */
  get isMember(): boolean {
    const node = this.process?.node;
    return node !== undefined && !node.isClone && !node.isForgotten;
  }

  /** Starts a process with the data on the disk. */
  start(): void {
    if (this.process !== undefined || this.isRetired) return;
    const { clock, segment, random, parameters, framing = "by-reference" } = this.parts;
    clock.startProcess();
    const boot = `${this.name}-${randomInt(random, 2 ** 32).toString(16)}`;
    const current = () => this.process?.boot === boot;
    const guarded = (run: () => void) => () => {
      if (current()) this.whenAwake(() => current() && run());
    };
    const timers: Timers = { set: (ms, run) => clock.set(ms, guarded(run)) };
    const { name: host, id: self } = this;
    const { member } = this.parts;
    const trust = member && openTrust(member.signer, member.membership);
    const credential = member?.membership.credential ?? SIM_CREDENTIAL;
    const owner = { host, self, boot, credential, mesh: this.parts.mesh ?? "" };
    const transport = new SimTransport(
      owner,
      segment.network,
      (event) => guarded(() => this.process?.node.onConnection(event))(),
      (peer) => {
        if (peer.mesh !== owner.mesh) return "not-member";
        if (trust !== undefined) return trust.mesh.refusalOf(peer.self, peer.credential);
        return this.process?.replica.isRetired(peer.self) ? "peer-removed" : undefined;
      },
    );
    const discovery = new SimDiscovery(transport, segment, random.fork(), timers.set);
    const addresses = () => [addressOf(this.name, MESH_PORT)];
    const assembled = assembleNode({
      identity: {
        self: this.id,
        boot,
        credential,
        machine: this.machine,
        sign: trust?.identity.sign ?? ((body) => simSign(this.id, body)),
      },
      trust: trust?.trust ?? simTrust,
      prepare: (replica) => trust?.mesh.follow(replica),
      rules: this.parts.rules ?? keyRules,
      parameters,
      addresses,
      entryCodec,
      frameCodec: codecOf(framing),
      store: this.disk,
      transport,
      discovery,
      clock,
      timers,
      random: random.fork(),
      log: silentLog,
    });
    this.process = { ...assembled, transport, boot, trust };
    segment.network.attach(transport);
    this.parts.onStart(this, this.process);
    assembled.node.begin();
    discovery.open((hint) => this.process?.node.onHint(hint));
    if (this.reportsItself) this.report(assembled, addresses, timers);
  }

  /** kill -9: the kernel closes the sockets, and committed data stays. */
  kill(): void {
    this.endProcess("reset");
  }

  /**
   * Connections stay half-open, and some of the last batched commits are lost. Returns how many.
   */
  powerCut(): number {
    this.endProcess("silent");
    const unsynced = this.disk.unsyncedCommits;
    const kept = randomInt(this.parts.random, unsynced + 1);
    this.disk.powerCut(kept);
    return unsynced - kept;
  }

  /** SIGTERM: leaves the mesh properly and saves everything. */
  stop(): void {
    const { process } = this;
    if (process === undefined) return;
    this.selfPublisher?.stop();
    void process.node.stop();
    this.endProcess("reset");
  }

  /** Runs an event of the process, or keeps it until `thaw`. */
  whenAwake(run: () => void): void {
    // Events that waited go first, so that a process sees its events in order.
    if (this.isFrozen || this.backlog.length > 0) this.backlog.push(run);
    else run();
  }

  thaw(): void {
    this.isFrozen = false;
    for (let at = 0; at < this.backlog.length; at++) this.backlog[at]?.();
    this.backlog = [];
  }

  /** Writes a key of this node. */
  write(
    key: string,
    value: string | Uint8Array | undefined,
    durability: Durability,
  ): "acked" | "refused" {
    if (this.process === undefined || this.isFrozen) return "refused";
    const bytes = typeof value === "string" ? utf8(value) : value;
    if (!this.process.node.write(key, bytes, durability).ok) return "refused";
    if (durability === "durable") this.parts.onDurable?.(this, key);
    return "acked";
  }

  /** Reads a key of any node on this host. */
  read(origin: NodeId, key: string): string | undefined {
    const value = this.process?.replica.get(origin, key)?.entry.value;
    return value === undefined ? undefined : new TextDecoder().decode(value);
  }

  private endProcess(how: "reset" | "silent"): void {
    const { process } = this;
    if (process !== undefined) this.parts.onEnd?.(this);
    this.process = undefined;
    this.isFrozen = false;
    this.backlog = [];
    process?.transport.end(how);
  }

  private report(
    { node, replica, overlay }: AssembledNode,
    addresses: () => ReturnType<SimTransport["bound"]>,
    timers: Timers,
  ): void {
    const { clock } = this.parts;
    const about = { overlay, version: "0", addresses, urls: () => [] };
    const context = { self: this.id, mesh: node, replica, clock, timers, ...about };
    const naming = { name: this.name, room: this.name };
    const settings = { now: () => new Uint8Array(8), isChangedBy: () => false };
    this.selfPublisher = new SelfPublisher(context as unknown as FeatureContext, naming, settings);
    this.selfPublisher.start();
  }
}
