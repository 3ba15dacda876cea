import { equalBytes } from "#base/bytes/bytes";
import { type NodeId, shortId } from "#base/id";
import { SECOND_MS } from "#base/time/time";
import { OTHERS_FLUSH_MS, OWN_FLUSH_MS, SELDOM_FLUSH_MS } from "#mesh/persistence";
import type { Entry } from "#mesh/protocol/replica/entry";
import { INCARNATION_KEY } from "#mesh/protocol/replica/incarnation-start";
import type { StoredEntry } from "#mesh/store/port";
import { removedPiTable } from "#office/nodes/tables";
import { entryCodec } from "../frames.ts";
import type { SimHost } from "../host.ts";
import { simTrust } from "../trust.ts";
import type { RuleSource } from "./step.ts";

const DURABILITY = "docs/internals/architecture.md, storage";
const NUMBERS = "docs/internals/protocol.md, incarnations";
const MEMBERS = "docs/internals/protocol.md, replicated state";

/** A disk is compared with the memory once in this many checks, because that takes long. */
const DISK_CHECKS = 6;
/** After a failure, the entries of others can be saved this much later: one check a second. */
const RECOVERY_CHECKS = OTHERS_FLUSH_MS / SECOND_MS + 1;
/** A removed node may keep its connection for this many checks, to learn why it is closed. */
const NOTICE_CHECKS = 5;

/** A rule about a whole node: its disk, its numbers, its members. */
interface HostRule extends RuleSource {
  readonly broken: (host: SimHost) => string | undefined;
}

function stored(host: SimHost): ReadonlyMap<NodeId, ReadonlyMap<string, StoredEntry>> {
  return new Map(
    host.disk
      .load()
      .origins.map(({ origin, entries }) => [
        origin,
        new Map(entries.map((row) => [row.key, row])),
      ]),
  );
}

/** Checked when a process starts, before it writes anything. */
const AT_START: readonly HostRule[] = [
  {
    name: "a restarted node has everything that is on its disk",
    source: DURABILITY,
    broken: (host) => {
      const replica = host.process?.replica;
      if (replica === undefined) return undefined;
      for (const { origin, entries } of host.disk.load().origins) {
        const state = replica.state(origin);
        if (replica.isRetired(origin)) continue;
        for (const { key, body, signature } of entries) {
          const decoded = entryCodec.decode(body, signature);
          if (!decoded.ok || replica.isRedacted(decoded.value)) continue;
          const isHere = state?.knows(decoded.value.dot) === true && state.rows.has(key);
          if (!isHere) return `${decoded.value.key} of ${shortId(origin)} is missing`;
        }
      }
      return undefined;
    },
  },
  {
    name: "a restarted node still knows who was removed",
    source: MEMBERS,
    broken: (host) => {
      const id = removedOnDisk(host).find((one) => host.process?.replica.isRetired(one) !== true);
      return id && shortId(id);
    },
  },
];

/** The nodes that the entries on this disk remove. */
function removedOnDisk(host: SimHost): readonly NodeId[] {
  const entries = host.disk.load().origins.flatMap((origin) => origin.entries);
  return entries.flatMap(({ body, signature }) => {
    const decoded = entryCodec.decode(body, signature);
    return (
      (decoded.ok && decoded.value.value && removedPiTable.keyOf(decoded.value.key)?.node) || []
    );
  });
}

/** Checked regularly, and when a process ends, in whatever way. */
const ALWAYS: readonly HostRule[] = [
  {
    name: "own entries are on the disk after 5 s, those of others after a minute, readings after 15",
    source: DURABILITY,
    broken: (host) => {
      const { process, disk, isFrozen, parts } = host;
      if (process === undefined || isFrozen || disk.state().failure !== undefined) return undefined;
      const nowMs = parts.clock.monotonicMs();
      const file = stored(host);
      for (const { origin, rows } of process.replica.origins()) {
        const usualMs = origin === host.id ? OWN_FLUSH_MS : OTHERS_FLUSH_MS;
        for (const [name, { entry, heardMs }] of rows) {
          const isSeldom = entry.value && process.node.tables.of(entry.key)?.isSavedSeldom?.(entry);
          if (nowMs - heardMs < (isSeldom ? SELDOM_FLUSH_MS : usualMs) + SECOND_MS) continue;
          const row = file.get(origin)?.get(name);
          if (row === undefined || !equalBytes(row.body, entry.body)) {
            return `${entry.key} of ${shortId(origin)} is not`;
          }
        }
      }
      return undefined;
    },
  },
  {
    name: "a node remembers the addresses of connected peers on its disk",
    source: DURABILITY,
    broken: ({ process, disk, isFrozen }) => {
      if (process === undefined || isFrozen || disk.state().failure !== undefined) return undefined;
      const known = new Set(disk.load().remembered.map(({ id }) => id));
      const connections = process.transport.stats().map(({ peer }) => peer);
      const id = connections.find((one) => !known.has(one));
      return id && `not of ${shortId(id)}`;
    },
  },
];

/** Checks the rules about whole nodes. */
export class NodeRules {
  /** The highest incarnation that began on each disk. */
  private readonly incarnations = new WeakMap<object, number>();
  /** For how many checks a node has had a connection to a removed one. */
  private readonly connected = new Map<string, number>();
  private readonly verified = new WeakSet<Uint8Array>();
  /** Processes that have begun their first incarnation. */
  private readonly begun = new WeakSet<object>();
  /** How often each process was checked. */
  private readonly checks = new WeakMap<object, number>();
  /** Checks until a disk that failed must have everything again. */
  private readonly recovering = new WeakMap<object, number>();
  private readonly report: (rule: RuleSource, host: SimHost, detail: string) => void;

  constructor(report: (rule: RuleSource, host: SimHost, detail: string) => void) {
    this.report = report;
  }

  onStart(host: SimHost): void {
    this.check(AT_START, host);
  }

  onEnd(host: SimHost): void {
    if ((this.recovering.get(host.disk) ?? 0) === 0) this.check(ALWAYS, host);
  }

  /** Called after a node answered that a write is durable. */
  onDurable(host: SimHost, key: string): void {
    const { process, disk, id } = host;
    const name = "a durable write is on the disk before it is acknowledged";
    const held = process?.replica.state(id)?.held.get(key);
    const row = held && stored(host).get(id)?.get(held.name);
    const isStored = held === undefined || (row && equalBytes(row.body, held.entry.body)) === true;
    if (!isStored || disk.unsyncedCommits > 0) this.report({ name, source: DURABILITY }, host, key);
    if (process?.node.isForgotten) {
      this.report({ name: "a removed node writes no more", source: MEMBERS }, host, key);
    }
  }

  /** Called with the entries that a node wrote or accepted. */
  onEntries(host: SimHost, entries: readonly Entry[], members: ReadonlySet<NodeId>): void {
    if (!members.has(host.id)) return;
    for (const entry of entries) {
      const { origin, key, dot, body } = entry;
      if (!this.verified.has(body)) {
        this.verified.add(body);
        const isGenuine = simTrust.verify(entry) && members.has(origin);
        const rule = { name: "all entries are signed by a member", source: MEMBERS };
        if (!isGenuine) this.report(rule, host, `${key} of ${shortId(origin)}`);
      }
      if (origin !== host.id || key !== INCARNATION_KEY) continue;
      this.checkFirst(host, entry);
      this.checkReserved(host, dot.incarnation);
      const highest = this.incarnations.get(host.disk) ?? 0;
      const rule = {
        name: "the number of an incarnation is higher than all before",
        source: NUMBERS,
      };
      const isOwn = host.process?.writer.position().incarnation === dot.incarnation;
      if (isOwn && dot.incarnation < highest) this.report(rule, host, `${dot.incarnation}`);
      // A failing disk can't store the number, so the next start may use a lower one. That process
      // then merges this incarnation, as after a lost card.
      if (host.disk.state().failure !== undefined) continue;
      this.incarnations.set(host.disk, Math.max(highest, dot.incarnation));
    }
  }

  /** Called every second. */
  run(host: SimHost): void {
    const { process, disk } = host;
    if (process === undefined) return;
    const isFailing = disk.state().failure !== undefined;
    const left = isFailing ? RECOVERY_CHECKS : Math.max(0, (this.recovering.get(disk) ?? 0) - 1);
    this.recovering.set(disk, left);
    const count = (this.checks.get(process) ?? 0) + 1;
    this.checks.set(process, count);
    if (left === 0 && count % DISK_CHECKS === 0) this.check(ALWAYS, host);
    const { replica, transport, boot } = process;
    for (const { origin } of replica.origins()) {
      const rule = { name: "no other node keeps the entries of a removed one", source: MEMBERS };
      if (origin !== host.id && replica.isRetired(origin)) this.report(rule, host, shortId(origin));
    }
    for (const { peer } of transport.stats()) {
      const name = `${boot} ${peer}`;
      const isOut = replica.isRetired(peer) || replica.isRetired(host.id);
      const checks = isOut ? (this.connected.get(name) ?? 0) + 1 : 0;
      this.connected.set(name, checks);
      const rule = { name: "a removed node has no connections", source: MEMBERS };
      if (checks > NOTICE_CHECKS) this.report(rule, host, `to ${shortId(peer)}`);
    }
  }

  /** Without its first entry, the next process could not replace what this one wrote. */
  private checkFirst(host: SimHost, { dot, body }: Entry): void {
    const { process, disk, id } = host;
    if (process === undefined || process.writer.position().incarnation !== dot.incarnation) return;
    if (this.begun.has(process)) return;
    this.begun.add(process);
    const rows = [...(stored(host).get(id)?.values() ?? [])];
    const isStored = rows.some((row) => equalBytes(row.body, body));
    const rule = { name: "a process saves its first entry before it sends it", source: NUMBERS };
    if (!isStored && disk.state().failure === undefined) this.report(rule, host, "it is not saved");
  }

  /** The numbers are kept apart from the entries, which a power cut may take. */
  private checkReserved(host: SimHost, incarnation: number): void {
    const { process, disk } = host;
    if (process?.writer.position().incarnation !== incarnation) return;
    if (disk.state().failure !== undefined) return;
    const reserved = Number(disk.load().meta.incarnation ?? 0);
    const rule = { name: "the number of an incarnation is saved before its use", source: NUMBERS };
    if (reserved < incarnation) this.report(rule, host, `${incarnation}`);
  }

  private check(rules: readonly HostRule[], host: SimHost): void {
    for (const rule of rules) {
      const detail = rule.broken(host);
      if (detail !== undefined) this.report(rule, host, detail);
    }
  }
}
