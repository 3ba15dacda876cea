// The replica is this node's in-memory copy of all data in the mesh. Every entry passes through
// `Replica.join`, whether it was written here or received from a peer. "Join" is the CRDT term for
// a merge. Features normally use the typed tables in `src/mesh/tables` instead of reading the
// replica directly. This file uses these terms:
// - An entry's origin is the node that wrote it. `origin-state.ts` stores each origin's entries.
// - An incarnation is one series of an origin's writes. It begins with the origin's proof of
//   membership, followed by copies of its earlier values.
// - A dot identifies a write by its incarnation and sequence number.
// - A row is the latest entry for one key in one incarnation. Readers see a key's "held" row.
// - A "retired" node has been removed from the mesh.

import { concatBytes, equalBytes, utf8 } from "#base/bytes/bytes";
import type { NodeId } from "#base/id";
import { HybridClock, type Stamp } from "#base/time/hlc";
import type { Millis } from "#base/time/time";
import type { Dot, Entry } from "./entry.ts";
import {
  decodeIncarnationStart,
  INCARNATION_KEY,
  type IncarnationStart,
} from "./incarnation-start.ts";
import { KeyListeners, type WatchedKeys } from "./key-listeners.ts";
import { tableNameOf } from "./keys-by-table.ts";
import { type HeldEntry, OriginState } from "./origin-state.ts";

/** The replica's dependencies: cryptography, and the rules for special keys. */
export interface ReplicaPorts {
  /** Computes a collision-resistant hash of 32 bytes. */
  hash(bytes: Uint8Array): Uint8Array;
  verify(entry: Entry): boolean;
  /**
   * Checks whether a credential makes the origin a member. The result must depend only on
   * replicated data, so that all nodes agree.
   */
  admit(origin: NodeId, credential: Uint8Array): boolean;
  /** The node that holds this replica. It keeps its own entries even after its removal. */
  readonly self?: NodeId;
  readonly redaction?: Redaction;
  /**
   * Returns the node removal that an entry records, if any. Entries with the same key must record
   * the same removal.
   */
  removalIn?(entry: Entry): Removal | undefined;
  /** Whether an entry stays valid after its origin was removed. */
  survives?(key: string): boolean;
}

/** The removal of a node from the mesh. It can't be undone. */
export interface Removal {
  readonly node: NodeId;
  /** Whether a node that the removed node had admitted remains a member. */
  keeps(admitted: NodeId): boolean;
}

/** Newly applied removals, which the code that runs the replica collects with `takeRemovals`. */
export interface AppliedRemovals {
  /** One entry for each removal. */
  readonly entries: readonly Entry[];
  /** The origins that are no longer members, each with its entries that stay valid. */
  readonly survivors: ReadonlyMap<NodeId, readonly Entry[]>;
}

/**
 * Rules for dropping other origins' entries. Redaction lets data about a person be deleted
 * everywhere, even while the node that wrote it is offline. The rules must depend only on
 * replicated data, so that all nodes agree.
 */
export interface Redaction {
  /** Whether an entry with this key can redact other entries with the same key. */
  isCausedBy(key: string): boolean;
  /** Whether an entry was redacted. It is then marked as known, but not stored. */
  covers(entry: Entry, replica: Replica): boolean;
}

/** Why an entry was refused. The refusal is counted against the connection that delivered it. */
type EntryRefusal = "forged" | "unadmitted" | "full";

export interface JoinOutcome {
  /** The entry is new and has to be forwarded. */
  readonly fresh: boolean;
  /** The entry is now the current entry for its key. */
  readonly changed: boolean;
  readonly refusal: EntryRefusal | undefined;
  /** Two processes write with this origin's identity. */
  readonly equivocation: boolean;
}

const NO_CHANGES: ReadonlyMap<NodeId, ReadonlySet<string>> = new Map();
const NO_HASH = new Uint8Array();
const KNOWN_ENTRY: JoinOutcome = {
  fresh: false,
  changed: false,
  refusal: undefined,
  equivocation: false,
};

/**
 * The replicated map from (origin, key) to entry, which is a state-based CRDT. These invariants
 * hold:
 *
 * 1. Joining is associative, commutative and idempotent. Once two replicas have exchanged all
 *    entries, their digests are equal, even if messages were lost, duplicated or reordered.
 * 2. Every entry is signed by its origin, and the origin is a member of the mesh.
 * 3. The size depends on the number of live keys, not on the number of writes.
 */
export class Replica {
  readonly clock = new HybridClock();
  private readonly states = new Map<NodeId, OriginState>();
  private readonly digests = new Map<NodeId, Uint8Array>();
  private wholeDigest: Uint8Array | undefined;
  /** The rows that have changed since the last `takeChanges`, by origin. */
  private readonly changes = new Map<NodeId, Set<string>>();
  /** For each removed node, its removals by entry key. */
  private readonly retired = new Map<NodeId, Map<string, Removal>>();
  private droppedOrigins = new Set<NodeId>();
  private newRemovals: { entries: Entry[]; survivors: Map<NodeId, readonly Entry[]> } | undefined;
  private readonly keyListeners = new KeyListeners();
  /** Tells the caches that the value of a key may have changed. */
  readonly notifyKey = (key: string) => this.keyListeners.notify(key);
  readonly ports: ReplicaPorts;

  constructor(ports: ReplicaPorts) {
    this.ports = ports;
  }

  /**
   * Calls `listener` when the current entry for a watched key changes or is removed, for any
   * origin. This is meant for invalidating caches. The listener runs in the middle of the change,
   * so it must not read the replica.
   */
  onKeyChange(watched: readonly WatchedKeys[], listener: (key: string) => void): void {
    this.keyListeners.add(watched, listener);
  }

  /**
   * Verifies an entry and merges it into the replica. An invalid entry is reported in the result's
   * `refusal`. `nowMs` is the monotonic arrival time, and `wallMs` is only used for the hybrid
   * logical clock. Pass "just signed" to skip the signature check for this process's own entries.
   */
  join(entry: Entry, nowMs: Millis, wallMs: Millis, source?: "just signed"): JoinOutcome {
    const state = this.states.get(entry.origin);
    if (this.isKnown(entry)) return KNOWN_ENTRY;

    // An unknown origin must first prove its membership with the start of an incarnation, so we can
    // refuse any other entry without checking the signature.
    if (state === undefined && entry.key !== INCARNATION_KEY)
      return { ...KNOWN_ENTRY, refusal: "unadmitted" };
    if (!source && !this.ports.verify(entry)) return { ...KNOWN_ENTRY, refusal: "forged" };

    const originState = state ?? this.admit(entry);
    if (originState === undefined) return { ...KNOWN_ENTRY, refusal: "unadmitted" };
    if (this.isObsolete(entry)) {
      if (originState.markKnown(entry)) this.markChanged(originState, undefined);
      return KNOWN_ENTRY;
    }

    const placement = originState.join(entry, nowMs);
    if (placement === "known") return KNOWN_ENTRY;
    if (placement === "full") {
      this.markChanged(originState, undefined);
      return { ...KNOWN_ENTRY, refusal: "full" };
    }

    this.clock.observe(entry.stamp, wallMs);
    this.markChanged(originState, originState.rowNameOf(entry));
    if (this.ports.redaction?.isCausedBy(entry.key)) this.dropObsolete(entry.key);
    this.applyRemoval(entry);

    const equivocation = placement === "equivocation";
    return {
      fresh: !equivocation,
      changed: placement !== "outdated",
      refusal: undefined,
      equivocation,
    };
  }

  /** Whether joining an entry would change nothing. Does not check the signature. */
  isKnown(entry: Entry): boolean {
    if (this.retired.has(entry.origin)) return true;
    const state = this.states.get(entry.origin);
    if (state === undefined || !state.knows(entry.dot) || state.lacks(entry)) return false;
    // We have seen this dot. A different entry with the same dot is still news, because it reveals
    // that two processes write with this origin's identity.
    const held = state.heldAt(entry.key, entry.dot);
    return held === undefined || equalBytes(held.body, entry.body);
  }

  /**
   * Records that a peer has no more entries of an origin between two dots, so we stop fetching
   * them.
   */
  cover(origin: NodeId, from: Dot, to: Dot): void {
    const state = this.states.get(origin);
    if (state === undefined) return;
    state.cover(from, to);
    this.markChanged(state, undefined);
  }

  /** Whether a node was removed from the mesh. */
  isRetired(node: NodeId): boolean {
    return this.retired.has(node);
  }

  retiredNodes(): readonly NodeId[] {
    return [...this.retired.keys()];
  }

  /**
   * Checks whether `admitted` is still a member, given any removals of the node that admitted it.
   */
  isAdmissionValid(admitter: NodeId, admitted: NodeId): boolean {
    const removals = [...(this.retired.get(admitter)?.values() ?? [])];
    return removals.every((removal) => removal.keeps(admitted));
  }

  /** Applies the removals in all stored entries. Call it after a restart. */
  applyRemovals(): void {
    for (const { entry } of [...this.live()]) this.applyRemoval(entry);
  }

  /** Returns the entries of a node that stay valid if the node is removed. */
  survivorsOf(node: NodeId): readonly Entry[] {
    return [...(this.states.get(node)?.held.values() ?? [])]
      .map(({ entry }) => entry)
      .filter(({ key, value }) => value !== undefined && this.ports.survives?.(key));
  }

  /** Returns the removals applied since the last call, or undefined if there were none. */
  takeRemovals(): AppliedRemovals | undefined {
    const { newRemovals: applied } = this;
    this.newRemovals = undefined;
    return applied;
  }

  /** Returns the origins dropped since the last call, so that the store can delete them too. */
  takeDropped(): readonly NodeId[] {
    if (this.droppedOrigins.size === 0) return [];
    const dropped = [...this.droppedOrigins];
    this.droppedOrigins = new Set();
    return dropped;
  }

  /** Whether another node has redacted an entry. */
  isRedacted(entry: Entry): boolean {
    return this.ports.redaction?.covers(entry, this) === true;
  }

  /** Removes the redacted entries for one key, or for all keys if none is given. */
  dropObsolete(key?: string): void {
    for (const state of this.states.values()) {
      const obsolete = [...state.rows].filter(
        ([, { entry }]) => (key === undefined || key === entry.key) && this.isObsolete(entry),
      );
      for (const [row, { entry }] of obsolete) state.remove(row, entry.key);
      if (obsolete.length > 0) this.markChanged(state, undefined);
    }
  }

  state(origin: NodeId): OriginState | undefined {
    return this.states.get(origin);
  }

  origins(): IterableIterator<OriginState> {
    return this.states.values();
  }

  get(origin: NodeId, key: string): HeldEntry | undefined {
    return this.states.get(origin)?.held.get(key);
  }

  /**
   * Iterates over the current entries, skipping tombstones and the first entries of incarnations.
   * Pass a prefix such as `host/` to read only that table.
   */
  *live(prefix = ""): IterableIterator<HeldEntry> {
    for (const state of this.states.values()) {
      for (const key of prefix === "" ? state.held.keys() : state.keys.of(tableNameOf(prefix))) {
        const held = state.held.get(key);
        if (held?.entry.value !== undefined && key !== INCARNATION_KEY) yield held;
      }
    }
  }

  /** Returns the decoded first entry of an origin's newest incarnation. */
  incarnationStart(origin: NodeId): IncarnationStart | undefined {
    return decodeIncarnationStart(this.get(origin, INCARNATION_KEY)?.entry.value);
  }

  /** Returns the number of stored entries, including tombstones. */
  size(): number {
    let size = 0;
    for (const state of this.states.values()) size += state.rows.size;
    return size;
  }

  /**
   * Returns a hash of one origin's entries, and of which entries are hidden from readers. A copy of
   * a value is hidden if another incarnation saw that value and didn't keep it. A node only knows
   * this once it has all initial copies of that incarnation, which a peer may have to confirm. Two
   * nodes with the same entries can therefore hide different ones.
   */
  originDigest(origin: NodeId): Uint8Array {
    return this.digests.getOrInsertComputed(origin, () => {
      const state = this.states.get(origin);
      const rows = state?.rows;
      const bodies = [...(rows?.keys() ?? [])].sort().map((row) => this.hashOf(rows?.get(row)));
      const hidden = (state?.hiddenRows() ?? []).map((row) => this.ports.hash(utf8(row)));
      return this.ports.hash(concatBytes([utf8(origin), ...bodies, ...hidden]));
    });
  }

  /**
   * Returns a hash of the whole replica. Replicas with equal hashes store and show the same
   * entries.
   */
  digest(): Uint8Array {
    if (this.wholeDigest === undefined) {
      const origins = [...this.states.keys()].sort();
      this.wholeDigest = this.ports.hash(concatBytes(origins.map((id) => this.originDigest(id))));
    }
    return this.wholeDigest;
  }

  /**
   * Restores an origin from the store. Origins must be restored in the order in which they were
   * first seen.
   */
  restore(origin: NodeId, coverage: string, held: readonly HeldEntry[]): void {
    const state = new OriginState(origin, this.notifyKey);
    state.restore(coverage, held);
    this.states.set(origin, state);
    this.wholeDigest = undefined;
  }

  /** Returns the names of the rows changed or removed since the last call, by origin. */
  takeChanges(): ReadonlyMap<NodeId, ReadonlySet<string>> {
    if (this.changes.size === 0) return NO_CHANGES;
    const changes = new Map(this.changes);
    this.changes.clear();
    return changes;
  }

  /** Returns a hybrid logical clock timestamp for a new write by this node. */
  tick(wallMs: Millis): Stamp {
    return this.clock.tick(wallMs);
  }

  /** Deletes the entries of a removed node, and of the nodes that lose their membership with it. */
  private applyRemoval(entry: Entry): void {
    const removal = this.ports.removalIn?.(entry);
    if (removal === undefined) return;

    const known = this.retired.get(removal.node) ?? new Map<string, Removal>();
    if (known.has(entry.key)) return;
    this.retired.set(removal.node, known.set(entry.key, removal));

    this.newRemovals ??= { entries: [], survivors: new Map() };
    this.newRemovals.entries.push(entry);
    for (const origin of [...this.states.keys()].filter((node) => !this.isMember(node))) {
      this.newRemovals.survivors.set(origin, this.survivorsOf(origin));
      if (origin !== this.ports.self) this.forget(origin);
    }
  }

  private isMember(origin: NodeId): boolean {
    if (this.retired.has(origin)) return false;
    const start = this.incarnationStart(origin);
    return start === undefined || this.ports.admit(origin, start.credential);
  }

  /** Deletes all entries of an origin. */
  forget(origin: NodeId): void {
    for (const key of this.states.get(origin)?.held.keys() ?? []) this.notifyKey(key);
    this.states.delete(origin);
    this.digests.delete(origin);
    this.changes.delete(origin);
    this.wholeDigest = undefined;
    this.droppedOrigins.add(origin);
  }

  /** Whether an entry holds a redacted value, which must not be stored. See `Redaction`. */
  private isObsolete(entry: Entry): boolean {
    return entry.value !== undefined && this.isRedacted(entry);
  }

  private hashOf(held: HeldEntry | undefined): Uint8Array {
    if (held === undefined) return NO_HASH;
    held.hash ??= this.ports.hash(held.entry.body);
    return held.hash;
  }

  /** Starts tracking a new origin, if the entry has a credential that proves its membership. */
  private admit(entry: Entry): OriginState | undefined {
    const start = entry.key === INCARNATION_KEY ? decodeIncarnationStart(entry.value) : undefined;
    if (start === undefined) return undefined;
    if (!this.ports.admit(entry.origin, start.credential)) return undefined;
    const state = new OriginState(entry.origin, this.notifyKey);
    this.states.set(entry.origin, state);
    return state;
  }

  /** Invalidates an origin's hashes and marks it for saving, with `row` and its removed rows. */
  private markChanged(state: OriginState, row: string | undefined): void {
    const { origin } = state;
    this.digests.delete(origin);
    this.wholeDigest = undefined;
    const rows = this.changes.getOrInsertComputed(origin, () => new Set<string>());
    if (row !== undefined) rows.add(row);
    for (const removedRow of state.takeRemovedRows()) rows.add(removedRow);
  }
}
