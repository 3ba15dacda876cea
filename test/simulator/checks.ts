import { equalBytes } from "#base/bytes/bytes";
import { type NodeId, shortId } from "#base/id";
import { HLC_DRIFT_MS_MAX } from "#base/time/hlc";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { Message } from "#mesh/protocol/overlay/messages";
import type { OverlayParameters } from "#mesh/protocol/overlay/parameters";
import { TTL_MAX } from "#mesh/protocol/overlay/parameters";
import { compareDots, type Dot, type Entry, writeOf } from "#mesh/protocol/replica/entry";
import type { MergedWrites } from "#mesh/protocol/replica/merged-writes";
import type { OriginState } from "#mesh/protocol/replica/origin-state";
import { components, type Graph, oneSided } from "./graph.ts";
import type { SimHost, SimProcess } from "./host.ts";
import { Violation } from "./violation.ts";

/** How often the invariants are checked. */
export const CHECK_MS = SECOND_MS;
/** An entry whose hops exceed the number of hosts by more than this is going in circles. */
const SPARE_HOPS = 8;

/** Frames a host may send per second, on average. More means an endless exchange. */
const FRAMES_PER_HOST_MAX = 3_000;

/** The part of the world that the checks need. */
export interface CheckedWorld {
  readonly hosts: readonly SimHost[];
  readonly parameters: OverlayParameters;
  readonly network: { readonly frames: number; framesMax: number };
  reach(what: string): void;
}

/** Checks the invariants that must hold at all times. */
export class Checks {
  /** The body written under each dot, to find dots that are used twice. */
  private readonly bodyOfDot = new Map<string, Uint8Array>();
  /** Bodies already checked. All hosts share them when frames travel by reference. */
  private readonly bodies = new WeakSet<Uint8Array>();
  /** The last dot read of each key, by process and origin. */
  private readonly seen = new WeakMap<SimProcess, Map<NodeId, Map<string, Dot>>>();
  /** For each deletion, the writes of its own that the node knew then. */
  private readonly knownAtDeletion = new Map<string, MergedWrites>();
  /** The latest time that each identity's wall clock ever showed. */
  private readonly wallMs = new Map<NodeId, Millis>();
  private readonly world: CheckedWorld;

  constructor(world: CheckedWorld) {
    this.world = world;
  }

  /** Called with the entries that a host accepted or wrote. */
  onEntries(host: SimHost, entries: readonly Entry[]): void {
    for (const entry of entries) {
      const { origin, key, dot, body } = entry;
      this.checkMonotonicRead(host, origin, key);
      if (this.bodies.has(body)) continue;
      this.bodies.add(body);
      const name = nameOf(origin, dot);
      const known = this.bodyOfDot.get(name);
      if (known === undefined) this.bodyOfDot.set(name, body);
      else if (known !== body && !equalBytes(known, body)) {
        throw new Violation("no dot is used twice", `${shortId(origin)} ${key} at ${host.name}`);
      }
    }
  }

  onMessage(from: string, to: string, message: Message): void {
    if (message.type === "gossip") {
      for (const { round } of message.broadcasts) {
        if (round > this.world.hosts.length + SPARE_HOPS) {
          throw new Violation("no message loops", `an entry on hop ${round}, ${from} to ${to}`);
        }
      }
    }
    if (message.type === "neighbor-reply" && message.answer === "refused") {
      this.world.reach("a request refused");
    }
    if (message.type === "graft") this.world.reach("a graft");
    if ("ttl" in message && message.ttl > TTL_MAX) {
      throw new Violation("no message loops", `a walk with TTL ${message.ttl}`);
    }
  }

  /** Checks views, connections and clocks of all running hosts. */
  run(): void {
    const { network, hosts } = this.world;
    network.framesMax = network.frames + FRAMES_PER_HOST_MAX * Math.max(1, hosts.length);
    const { activeMax, passiveMax, addressBookMax } = this.world.parameters;
    // A node trusts the stamps of its own entries, also those of a clone that has left the mesh.
    for (const { id, parts } of hosts) {
      this.wallMs.set(id, Math.max(this.wallMs.get(id) ?? 0, parts.clock.wallMs()));
    }
    for (const host of this.world.hosts) {
      const { process } = host;
      if (process === undefined || host.isFrozen || !host.isMember) continue;
      const { views, addressBook } = process.overlay.membership;
      const { active, passive } = views;
      const fail = (detail: string): never => {
        throw new Violation("views are within their limits", `${host.name}: ${detail}`);
      };
      if (active.size > activeMax) fail(`${active.size} active`);
      if (passive.size > passiveMax) fail(`${passive.size} passive`);
      if (addressBook.all().length > addressBookMax) fail("too many remembered peers");
      if (active.has(host.id) || passive.has(host.id)) fail("contains itself");
      const connected = new Set(process.transport.stats().map(({ peer }) => peer));
      for (const id of active.keys()) {
        if (passive.has(id)) fail(`${shortId(id)} in both views`);
        if (!connected.has(id)) fail(`${shortId(id)} is active and has no connection`);
      }
      if (active.size === 0) this.world.reach("an empty active view");
      this.checkHybridClock(host);
    }
  }

  private checkHybridClock(host: SimHost): void {
    const stamp = host.process?.replica.clock.latest;
    if (stamp === undefined) return;
    const wallMs = this.wallMs.get(host.id) ?? 0;
    if (stamp.wallMs > wallMs + HLC_DRIFT_MS_MAX + CHECK_MS) {
      const aheadMs = stamp.wallMs - wallMs;
      throw new Violation(
        "no peer moves a hybrid clock beyond its limit",
        `${host.name} by ${aheadMs} ms`,
      );
    }
  }

  private checkMonotonicRead(host: SimHost, origin: NodeId, key: string): void {
    const { process } = host;
    const entry = process?.replica.get(origin, key)?.entry;
    if (process === undefined || entry === undefined) return;
    const dot = writeOf(entry);
    const ofProcess = this.seen.get(process) ?? new Map<NodeId, Map<string, Dot>>();
    const ofOrigin = ofProcess.get(origin) ?? new Map<string, Dot>();
    this.seen.set(process, ofProcess);
    ofProcess.set(origin, ofOrigin);
    const before = ofOrigin.get(key);
    if (before !== undefined && compareDots(dot, before) < 0) {
      // A deletion ends only the writes that its node knew. One that it lost in a power cut can
      // come back from another node.
      const knownWrites =
        this.knownAtDeletion.get(nameOf(origin, before)) ??
        findKnownAtDrop(process.replica.state(origin), before);
      const wasKnown = knownWrites?.has(dot) ?? true;
      const what = `${key} of ${shortId(origin)} at ${host.name}`;
      if (wasKnown) throw new Violation("reads never go back", what);
    }
    const known = entry.value === undefined && origin === host.id && process.replica.state(origin);
    if (known && !this.knownAtDeletion.has(nameOf(origin, dot))) {
      this.knownAtDeletion.set(nameOf(origin, dot), known.knownWrites());
    }
    ofOrigin.set(key, dot);
  }
}

/**
 * A restart deletes some keys without a tombstone, by not copying them (see `afterRestart`). If
 * that happened to `write`, returns the writes that its node has merged.
 */
function findKnownAtDrop(state: OriginState | undefined, write: Dot): MergedWrites | undefined {
  if (state === undefined) return undefined;

  const merged: MergedWrites = Reflect.get(state, "merged");
  if (!merged.has(write)) return undefined;

  const rows = [...state.rows.values()];
  const wasCopied = rows.some(({ entry }) => compareDots(writeOf(entry), write) === 0);
  return wasCopied ? undefined : merged;
}

function nameOf(origin: NodeId, { incarnation, seq }: Dot): string {
  return `${origin} ${incarnation} ${seq}`;
}

/** The active views of these hosts. */
export function overlayOf(hosts: readonly SimHost[]): Graph {
  return new Map(
    hosts.map(({ id, process }) => [
      id,
      [...(process?.overlay.membership.views.active.keys() ?? [])],
    ]),
  );
}

/** Why these hosts have not settled into one mesh, or undefined if they have. */
export function whyUnsettled(hosts: readonly SimHost[]): string | undefined {
  const graph = overlayOf(hosts);
  const parts = components(graph);
  if (parts.length > 1) {
    const sizes = parts.map(({ length }) => length).join();
    return `the overlay is in ${parts.length} parts of ${sizes} nodes`;
  }
  const asymmetric = oneSided(graph);
  if (asymmetric.length > 0) return `${asymmetric.length} views are one-sided`;
  const digests = new Set(hosts.map(({ process }) => (process?.replica.digest() ?? EMPTY).toHex()));
  if (digests.size > 1) return `${digests.size} different digests`;
  return undefined;
}

const EMPTY = new Uint8Array();
