import type { NodeId } from "#base/id";
import { SeededRandom } from "#base/random";
import type { Millis } from "#base/time/time";
import type { KeyRules } from "#mesh/key-rules";
import { DEFAULT_PARAMETERS, type OverlayParameters } from "#mesh/protocol/overlay/parameters";
import { CHECK_MS, Checks } from "./checks.ts";
import { SimClock } from "./clock.ts";
import type { SimLan } from "./discovery.ts";
import { type Framing, unknownFrame } from "./frames.ts";
import { type HostTraits, SimHost, type SimProcess } from "./host.ts";
import { Network } from "./network.ts";
import { Oracle } from "./oracle.ts";
import { NodeRules } from "./rules/node-rules.ts";
import type { RuleSource } from "./rules/step.ts";
import { Watcher } from "./rules/watcher.ts";
import { Scheduler } from "./scheduler.ts";
import { Trace } from "./trace.ts";
import type { SimTransport } from "./transport.ts";
import { Violation } from "./violation.ts";

export interface WorldOptions {
  readonly seed: number;
  readonly parameters?: Partial<OverlayParameters>;
  readonly framing?: Framing;
  /** "unchecked" saves a fifth of the time, for tests of other things than the protocol. */
  readonly protocol?: "checked" | "unchecked";
  /** Default: those of the program. For tests with a table of their own. */
  readonly rules?: KeyRules;
  /** Receives each line of the event log. */
  readonly print?: (line: string) => void;
}

/** How often a node with a newer wire version sends an unknown message. */
const UNKNOWN_FRAME_MS = 7_000;

/**
 * A simulated mesh: hosts and network on one virtual clock. The same seed gives the same history.
 */
export class World implements SimLan {
  readonly scheduler = new Scheduler();
  readonly trace: Trace;
  readonly random: SeededRandom;
  readonly network: Network;
  readonly oracle = new Oracle();
  readonly checks: Checks;
  readonly hosts: SimHost[] = [];
  readonly parameters: OverlayParameters;
  /** How often this history reached each rare state. */
  readonly reached = new Map<string, number>();
  multicastWorks = true;
  /** The first broken rule. `run` throws it, because a node could catch or lose an error. */
  private violation: Violation | undefined;
  private readonly nodeRules = new NodeRules((rule, host, detail) => this.fail(rule, host, detail));
  private readonly memberIds = new Set<NodeId>();
  readonly options: WorldOptions;

  constructor(options: WorldOptions) {
    this.options = options;
    this.trace = new Trace(options.print);
    this.random = new SeededRandom(options.seed);
    this.network = new Network(this.scheduler, this.random.fork(), this.trace);
    this.parameters = { ...DEFAULT_PARAMETERS, ...options.parameters };
    this.checks = new Checks(this);
    if (options.protocol === "unchecked") return;
    if (options.framing === undefined || options.framing === "by-reference") {
      this.network.watch = (from, to, message) => this.checks.onMessage(from, to, message);
    }
    this.checkRegularly();
  }

  /** Adds a host without starting it. `rate` is the speed of its clocks. */
  add(
    name: string,
    { rate = 1, ...traits }: HostTraits & { readonly rate?: number } = {},
  ): SimHost {
    const host = new SimHost(name, {
      framing: this.options.framing ?? "by-reference",
      rules: this.options.rules,
      ...traits,
      clock: new SimClock(this.scheduler, rate),
      segment: this,
      parameters: this.parameters,
      random: this.random.fork(),
      onStart: (one, process) => this.onStart(one, process),
      ...(this.options.protocol !== "unchecked" && {
        onEnd: (one) => this.nodeRules.onEnd(one),
        onDurable: (one, key) => this.nodeRules.onDurable(one, key),
      }),
    });
    this.hosts.push(host);
    if (traits.mesh === undefined) this.memberIds.add(host.id);
    return host;
  }

  /** Adds and starts hosts with the names pi-0, pi-1 and so on. */
  startHosts(count: number): readonly SimHost[] {
    const hosts = Array.from({ length: count }, (_, at) => this.add(`pi-${at}`));
    for (const host of hosts) host.start();
    return hosts;
  }

  running(): readonly SimTransport[] {
    const transports: SimTransport[] = [];
    for (const { process, isFrozen } of this.hosts) {
      if (process !== undefined && !isFrozen) transports.push(process.transport);
    }
    return transports;
  }

  members(): readonly SimHost[] {
    return this.hosts.filter(({ isMember }) => isMember);
  }

  /** Counts a rare state. */
  reach(what: string, times = 1): void {
    if (times > 0) this.reached.set(what, (this.reached.get(what) ?? 0) + times);
  }

  /** Adds a line to the event log. */
  note(host: string, what: string, other = ""): void {
    this.trace.note(this.scheduler.nowMs, host, what, other);
  }

  run(spanMs: Millis): void {
    this.scheduler.runFor(spanMs, () => this.violation !== undefined);
    this.throwViolation();
  }

  private fail({ name, source }: RuleSource, host: SimHost, detail: string): void {
    this.violation ??= new Violation(name, `${host.name}: ${detail} (${source})`);
  }

  /** Throws the first broken rule, if there is one. */
  throwViolation(): void {
    if (this.violation !== undefined) throw this.violation;
  }

  /** Runs until a condition holds. Returns the virtual time it took, or undefined at the limit. */
  runUntil(holds: () => boolean, limitMs: Millis, stepMs: Millis = 100): Millis | undefined {
    const startedMs = this.scheduler.nowMs;
    while (!holds()) {
      if (this.scheduler.nowMs - startedMs >= limitMs) return undefined;
      this.run(stepMs);
    }
    return this.scheduler.nowMs - startedMs;
  }

  /** Cuts every path between two groups. Returns a function that reconnects them. */
  partition(left: readonly SimHost[], right: readonly SimHost[]): () => void {
    const undo = left.flatMap((one) =>
      right.flatMap((other) => [
        this.network.block(one.name, other.name),
        this.network.block(other.name, one.name),
      ]),
    );
    return () => {
      for (const reconnect of undo) reconnect();
    };
  }

  private onStart(host: SimHost, process: SimProcess): void {
    this.note(host.name, "start", process.boot);
    if (this.options.protocol === "unchecked") return;
    this.nodeRules.onStart(host);
    this.watchRules(host, process);
    process.node.onEntries((entries) => {
      this.checks.onEntries(host, entries);
      this.nodeRules.onEntries(host, entries, this.memberIds);
    });
    if (host.parts.framing === "newer") this.sendUnknownFrames(process);
  }

  /** Checks the rules of the protocol at each step of a process. */
  private watchRules(host: SimHost, { overlay, replica }: SimProcess): void {
    const { membership, tree, intake } = overlay;
    const nowMs = () => host.parts.clock.monotonicMs();
    const isThrottled = (origin: NodeId) => intake.budgets.flooding(nowMs()).includes(origin);
    const mesh = { tree, replica, isThrottled };
    const { views } = membership;
    const { parameters } = this;
    const watcher = new Watcher({ self: host.id, parameters, views, mesh }, (rule, detail) => {
      // A node that has left the mesh no longer takes care of its connections.
      if (host.isMember) this.fail(rule, host, detail);
    });
    const { process, flush, stop } = overlay;
    overlay.process = (event, atMs) =>
      watcher.watch(event, atMs, () => process.call(overlay, event, atMs));
    overlay.flush = () => watcher.watch({ type: "flush" }, nowMs(), () => flush.call(overlay));
    overlay.stop = () => watcher.watch({ type: "stop" }, nowMs(), () => stop.call(overlay));
  }

  /** Sends messages of an unknown type, as a later version could. */
  private sendUnknownFrames({ node, transport, overlay }: SimProcess): void {
    node.every(UNKNOWN_FRAME_MS, () => {
      this.reach("a message of a later version");
      for (const id of overlay.membership.views.active.keys()) transport.send(id, unknownFrame());
    });
  }

  private checkRegularly(): void {
    this.scheduler.set(CHECK_MS, () => {
      this.checks.run();
      for (const host of this.hosts) if (!host.isFrozen) this.nodeRules.run(host);
      this.checkRegularly();
    });
  }
}
