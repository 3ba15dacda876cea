// Checks whether the Pis agree on everything that people have set, such as targets, devices, rules,
// names and access. These are stored in last-writer-wins (LWW) maps.
//
// Each Pi publishes a short hash of those maps in `connectionsTable`. Readings are left out,
// because in a large office some are always in transit, so the hashes would rarely be equal.
//
// A connection doesn't prove that data gets through. For example, a misconfigured VPN passes
// handshakes and drops larger packets. So we report another Pi as "stalled" if we are in contact
// with it, but make no progress for several minutes. There is no progress in two cases:
// - No new entry arrives from that Pi, although every Pi writes one at least every `ALIVE_MS`.
// - Its hash differs from ours, and doesn't change.
//
// If data only flows in one direction, the Pi that receives nothing notices, and its fault reaches
// the other Pi.

import { concatBytes, equalBytes, utf8 } from "#base/bytes/bytes";
import type { NodeId } from "#base/id";
import { type Fault, fault } from "#base/problems/fault";
import type { Service } from "#base/service";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import { compareDots, type Dot, NO_DOT } from "#mesh/protocol/replica/entry";
import { ofTables } from "#mesh/tables/cached";
import { ONLY } from "#mesh/tables/keys";
import { contactWith } from "./contact.ts";
import { type NodeView, nodeName } from "./node-views.ts";
import type { MeshDocument } from "./schemas.ts";
import { ALIVE_MS, connectionsTable, nodeTable, SETTINGS_HASH_BYTES } from "./tables.ts";

/** A stalled connection lasts for at least 6 s before it is dropped, so a check always sees it. */
const CHECK_MS = 4 * SECOND_MS;
/**
 * A Pi that is out of contact for longer is simply offline. Shorter gaps don't end a stall, because
 * a connection that keeps failing is only retried about once a minute.
 */
const AWAY_MS_MAX = 90 * SECOND_MS;
/**
 * A Pi counts as stalled after this long without progress. That allows for a quiet Pi that drops
 * out just before its heartbeat, and then catches up.
 */
const STALLED_MS = ALIVE_MS + AWAY_MS_MAX + 30 * SECOND_MS;

/** The hash of the current values of all LWW maps. */
export interface SettingsHash {
  now(): Uint8Array;
  isChangedBy(entryKey: string): boolean;
}

/** Creates a `SettingsHash` that only hashes a table again when that table has changed. */
export function createSettingsHash({ mesh, replica, hash }: FeatureContext): SettingsHash {
  const lwwMaps = [...mesh.tables.lwwMaps].sort((a, b) => compareTexts(a.name, b.name));
  // An empty table adds nothing, so a version that has one more table can still agree.
  const parts = lwwMaps.map((table) =>
    ofTables([table], () => {
      const rows = table.rows(replica).map(({ key, value }) => [table.entryKey(key), value]);
      return rows.length === 0 ? new Uint8Array() : hash(utf8(JSON.stringify(rows)));
    }),
  );
  const whole = ofTables(lwwMaps, () =>
    hash(concatBytes(parts.map((part) => part(replica)))).slice(0, SETTINGS_HASH_BYTES),
  );
  return {
    now: () => whole(replica),
    isChangedBy: (key) => mesh.tables.lwwMapOf(key) !== undefined,
  };
}

type Comparison = "same" | "different" | "unknown";

/** Another Pi's newest entry and hash, from when the two Pis last made progress. */
interface Progress {
  /** The entry's position in the sequence of that Pi's writes. */
  readonly newest: Dot;
  readonly hash: Uint8Array;
  /** The time since the last progress. */
  stalledMs: Millis;
  /** The time since the other Pi was last in contact. */
  awayMs: Millis;
}

/** Compares this Pi with the others, and reports those with which it makes no progress. */
export class Agreement implements Service {
  private readonly progress = new Map<NodeId, Progress>();
  private checkedMs: Millis = 0;
  private readonly context: FeatureContext;
  private readonly settings: SettingsHash;

  constructor(context: FeatureContext, settings: SettingsHash) {
    this.context = context;
    this.settings = settings;
  }

  start(): void {
    this.context.mesh.every(CHECK_MS, () => this.check());
  }

  /** Summarises whether these Pis agree with this Pi right now. */
  summarise(nodes: readonly NodeView[]): MeshDocument["agreement"] {
    const compareNode = ({ id, state }: NodeView) => {
      if (state !== "online") return "offline";
      return this.isStalled(id) ? "different" : this.compareWith(id);
    };
    const results = nodes.filter(({ id }) => id !== this.context.self).map(compareNode);
    const count = (wanted: string) => results.filter((result) => result === wanted).length;

    const decideState = () => {
      if (count("different") > 0) return "differing";
      if (count("unknown") > 0) return "unknown";
      if (count("same") === 0) return "alone";
      return count("offline") > 0 ? "online-agree" : "all-agree";
    };
    // This Pi counts as agreeing with itself.
    return { state: decideState(), agreeing: 1 + count("same") };
  }

  /** Reports a stall. It names only one pair of Pis, because one bad link can stall many pairs. */
  faults(): readonly Fault[] {
    const { replica, self, mesh } = this.context;
    const stalled = [...this.progress.keys()].find((id) => this.isStalled(id));
    // A Pi with a cloned SD card has left the mesh, and reports that instead.
    if (stalled === undefined || mesh.isClone) return [];

    const [first = "", second = ""] = [self, stalled].map((id) => nodeName(replica, id)).sort();
    return [fault("sync-stalled", { node_name: first, other_node_name: second })];
  }

  private isStalled(id: NodeId): boolean {
    return (this.progress.get(id)?.stalledMs ?? 0) >= STALLED_MS;
  }

  private check(): void {
    const { replica, clock } = this.context;
    const nowMs = clock.monotonicMs();
    // Nothing can arrive while this process is frozen, so that time doesn't count.
    const elapsedMs = Math.min(nowMs - this.checkedMs, 3 * CHECK_MS);
    this.checkedMs = nowMs;

    const inContact = this.pisInContact(nowMs);
    for (const [id, progress] of this.progress) {
      progress.stalledMs += elapsedMs;
      progress.awayMs = inContact.has(id) ? 0 : progress.awayMs + elapsedMs;
      if (progress.awayMs > AWAY_MS_MAX || replica.isRetired(id)) this.progress.delete(id);
    }

    for (const id of inContact) this.noteProgress(id);
  }

  /** Returns the other Pis that are online, and the peers from which no entry has arrived yet. */
  private pisInContact(nowMs: Millis): ReadonlySet<NodeId> {
    const { replica, self, mesh } = this.context;
    const online = [...replica.origins()]
      .filter((node) => contactWith(replica, self, nowMs, node).state === "online")
      .map(({ origin }) => origin);
    return new Set([...online, ...mesh.peers].filter((id) => id !== self));
  }

  private noteProgress(id: NodeId): void {
    const newest = this.context.replica.state(id)?.newest() ?? NO_DOT;
    const hash = this.hashOf(id) ?? new Uint8Array();

    const last = this.progress.get(id);
    if (last !== undefined) {
      const isSilent = compareDots(newest, last.newest) === 0;
      const isStuck = equalBytes(hash, last.hash) && this.compareWith(id) === "different";
      if (isSilent || isStuck) return;
    }

    this.progress.set(id, { newest, hash, stalledMs: 0, awayMs: 0 });
  }

  private compareWith(id: NodeId): Comparison {
    const { replica, self } = this.context;
    const theirs = this.hashOf(id);
    if (theirs === undefined) return "unknown";
    if (equalBytes(theirs, this.settings.now())) return "same";

    // Different versions may interpret the same entries differently, so their hashes can differ.
    const versionOf = (pi: NodeId) => nodeTable.get(replica, pi, ONLY)?.version;
    return versionOf(id) === versionOf(self) ? "different" : "unknown";
  }

  private hashOf(id: NodeId): Uint8Array | undefined {
    return connectionsTable.get(this.context.replica, id, ONLY)?.settings;
  }
}
