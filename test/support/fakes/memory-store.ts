import type { NodeId } from "#base/id";
import { err, ok, type Result } from "#base/result";
import type {
  Batch,
  Durability,
  RememberedPeer,
  Snapshot,
  Store,
  StoredEntry,
  StoreFailure,
  StoreState,
} from "#mesh/store/port";

/** The content of a store: of its file, or of the disk after a power cut. */
class Content {
  private readonly coverage = new Map<NodeId, string>();
  private readonly entries = new Map<NodeId, Map<string, StoredEntry>>();
  private readonly peers = new Map<NodeId, RememberedPeer>();
  private readonly meta = new Map<string, string>();

  apply({ origins = [], forget = [], remember = [], meta = {} }: Batch): void {
    for (const change of origins) {
      this.coverage.set(change.origin, change.coverage);
      const rows = this.entries.get(change.origin) ?? new Map<string, StoredEntry>();
      for (const row of change.put) rows.set(row.key, row);
      for (const key of change.drop) rows.delete(key);
      this.entries.set(change.origin, rows);
    }
    for (const origin of forget) {
      this.coverage.delete(origin);
      this.entries.delete(origin);
    }
    for (const peer of remember) this.peers.set(peer.id, peer);
    for (const [key, value] of Object.entries(meta)) this.meta.set(key, value);
  }

  snapshot(): Snapshot {
    return {
      origins: [...this.coverage].map(([origin, coverage]) => ({
        origin,
        coverage,
        entries: [...(this.entries.get(origin)?.values() ?? [])],
      })),
      remembered: [...this.peers.values()],
      meta: Object.fromEntries(this.meta),
    };
  }
}

/**
 * A store in memory for the simulator and tests. It models power cuts: the disk has everything up
 * to the last durable commit, and a part of the batched commits after it.
 */
export class MemoryStore implements Store {
  private file = new Content();
  private readonly disk = new Content();
  /** Committed since the last durable commit, oldest first. */
  private unsynced: Batch[] = [];
  private commits = 0;
  private syncs = 0;
  private fault: StoreFailure | undefined;
  private failure: StoreFailure | undefined;
  private status: "open" | "closed" = "open";

  load(): Snapshot {
    return this.file.snapshot();
  }

  meta(): Snapshot["meta"] {
    return this.load().meta;
  }

  commit(batch: Batch, durability: Durability): Result<void, StoreFailure> {
    if (this.status === "closed") return err("broken");
    this.failure = this.fault;
    if (this.failure !== undefined) return err(this.failure);
    this.file.apply(batch);
    this.unsynced.push(batch);
    this.commits += 1;
    if (durability === "durable") {
      this.syncs += 1;
      this.sync(this.unsynced.length);
    }
    return ok(undefined);
  }

  state(): StoreState {
    const { commits, syncs, failure } = this;
    return { bytes: 0, commits, syncs, failure, reopened: 0, movedAside: undefined };
  }

  /** Writes all commits to the disk. */
  close(): void {
    if (this.status === "closed") return;
    this.sync(this.unsynced.length);
    this.status = "closed";
  }

  /** Makes all commits fail with this error; `undefined` ends it. */
  fail(fault: StoreFailure | undefined): void {
    this.fault = fault;
  }

  /** Simulates a kill -9: all commits stay, also batched ones. The store is open afterwards. */
  crash(): void {
    this.status = "open";
  }

  /**
   * Simulates a power cut: of the batched commits since the last durable one, only the oldest
   * `kept` stay. The store is open afterwards.
   */
  powerCut(kept = 0): void {
    this.sync(kept);
    this.unsynced = [];
    this.file = new Content();
    this.file.apply(batchOf(this.disk.snapshot()));
    this.status = "open";
  }

  /** Number of batched commits that a power cut may lose. */
  get unsyncedCommits(): number {
    return this.unsynced.length;
  }

  /** An independent copy, like a backup or a cloned card. */
  copy(): MemoryStore {
    const copy = new MemoryStore();
    copy.commit(batchOf(this.load()), "durable");
    return copy;
  }

  private sync(count: number): void {
    for (const batch of this.unsynced.splice(0, count)) this.disk.apply(batch);
  }
}

function batchOf({ origins, remembered, meta }: Snapshot): Batch {
  return {
    origins: origins.map(({ entries, ...origin }) => ({ ...origin, put: entries, drop: [] })),
    remember: remembered,
    meta,
  };
}
