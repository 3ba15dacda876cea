// Handles the case where a node receives entries under its own ID that it doesn't know. This
// happens after a power cut or a restored backup, and when two Pis run from copies of the same SD
// card (clones).
//
// An incarnation is one series of writes by one process. Its first entry has the key
// `INCARNATION_KEY`, and describes the process (see `protocol/replica/incarnation-start.ts`).
// `writer.begin` starts a new incarnation with this node's values from all known ones, which is how
// they are "merged".

import type { NodeId } from "#base/id";
import type { Runtime } from "#base/runtime";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { Entry } from "./protocol/replica/entry.ts";
import {
  decodeIncarnationStart,
  INCARNATION_KEY,
  type IncarnationStart,
} from "./protocol/replica/incarnation-start.ts";
import type { Replica } from "./protocol/replica/replica.ts";
import type { EntryWriter } from "./protocol/replica/writer.ts";

/** We merge a former incarnation once none of its entries have arrived for this long. */
const MERGE_AFTER_MS = 300;
/** The longest that we delay the merge, even if entries are still arriving. */
const MERGE_MS_MAX = 3 * SECOND_MS;
/** How long a yielding clone waits for the other process to merge its entries before it leaves. */
const YIELD_MS_MAX = 8 * SECOND_MS;

export interface OwnIncarnationsParts extends Omit<Runtime, "random"> {
  /** A random ID that is generated each time the process starts. */
  readonly boot: string;
  /** True if the data folder was created on another machine. */
  readonly moved: boolean;
  readonly writer: EntryWriter;
  /** Broadcasts entries that this process wrote. */
  readonly announce: (entries: readonly Entry[]) => void;
  readonly leave: () => void;
}

/**
 * Handles received entries that carry this node's own identity. They come either from a former
 * incarnation of this node, or from a clone, which is another running process with the same key.
 *
 * A former incarnation is merged into a new one. If there are two clones, one of them yields. It
 * stops writing, and leaves the mesh once the other has merged its entries.
 */
export class OwnIncarnations {
  private state: "normal" | "yielding" | "left" = "normal";
  /** When the first entry of a former incarnation arrived, if a merge is waiting to happen. */
  private firstFormerMs: Millis | undefined;
  private cancelTimer: () => void = () => {};
  private isCloneReported = false;
  private readonly parts: OwnIncarnationsParts;

  constructor(parts: OwnIncarnationsParts) {
    this.parts = parts;
  }

  /** True once this process has yielded to a clone and stopped writing. */
  get isClone(): boolean {
    return this.state !== "normal";
  }

  /** True once this process has left the mesh after yielding. */
  get hasLeft(): boolean {
    return this.state === "left";
  }

  /** Handles a received entry with this node's identity. */
  onEntry(entry: Entry): void {
    if (this.hasLeft) return;
    // The result is "former", "clone", or "none" if this process wrote the entry itself. A clone's
    // entries are merged like former ones, unless this process yields.
    const writtenBy = this.parts.writer.onForeignEntry(entry);
    if (writtenBy === "clone" && this.onClone(entry)) return;
    if (writtenBy !== "none" && this.state === "normal") this.mergeFormerSoon();
  }

  /**
   * Merges the entries of a former incarnation that have arrived so far. Call this before a write,
   * or an older value of the same key could supersede the new value.
   */
  mergeFormerNow(): void {
    if (this.firstFormerMs === undefined || this.state !== "normal") return;
    this.cancelTimer();
    this.mergeFormer();
  }

  stop(): void {
    this.cancelTimer();
  }

  /** Handles an entry from a clone. Returns true if this process is the one that yields. */
  private onClone(entry: Entry): boolean {
    const start = entry.key === INCARNATION_KEY ? decodeIncarnationStart(entry.value) : undefined;
    if (start === undefined) return false;

    if (this.state === "yielding") {
      // Leave as soon as the other process has begun an incarnation that includes our entries.
      if (this.parts.writer.isMergedInto(start, entry.dot)) this.leave();
      return true;
    }

    if (mustYield(this.parts, start)) {
      this.yieldToClone();
      return true;
    }

    if (!this.isCloneReported) {
      this.parts.log.write("error", "another Pi is running with a copy of this Pi's SD card");
    }
    this.isCloneReported = true;
    return false;
  }

  private mergeFormerSoon(): void {
    const nowMs = this.parts.clock.monotonicMs();
    this.firstFormerMs ??= nowMs;
    const deadlineMs = this.firstFormerMs + MERGE_MS_MAX;
    const afterMs = Math.max(0, Math.min(MERGE_AFTER_MS, deadlineMs - nowMs));
    this.cancelTimer();
    this.cancelTimer = this.parts.timers.set(afterMs, () => this.mergeFormer());
  }

  private mergeFormer(): void {
    const { writer, clock, log, announce } = this.parts;
    this.firstFormerMs = undefined;
    log.write("warn", "merging entries that this Pi wrote during an earlier run");
    announce(writer.begin(clock.monotonicMs(), clock.wallMs()));
  }

  private yieldToClone(): void {
    const { writer, clock, timers, log, announce } = this.parts;
    this.cancelTimer();
    this.state = "yielding";
    log.write("error", "this Pi has stopped writing, because another Pi is using its identity");
    // Beginning a new incarnation tells the other process that it has a clone.
    const entries = writer.begin(clock.monotonicMs(), clock.wallMs());
    this.cancelTimer = timers.set(YIELD_MS_MAX, () => this.leave());
    announce(entries);
  }

  private leave(): void {
    this.cancelTimer();
    this.state = "left";
    this.parts.leave();
  }
}

/**
 * Detects identities that two processes are using at the same time.
 *
 * A process that detects a clone sets a flag in every incarnation that it begins afterwards. The
 * flag replicates to all nodes, including those that join later. The alert clears when the
 * remaining process restarts.
 */
export class CloneWatch {
  private known: ReadonlySet<NodeId> = new Set();
  private readonly replica: Replica;

  constructor(replica: Replica) {
    this.replica = replica;
  }

  /** Checks a new entry of any origin. Returns true if it is the first sign of a clone. */
  observe(entry: Entry): boolean {
    if (entry.key !== INCARNATION_KEY) return false;
    const found = new Set(this.found());
    const isNew = found.has(entry.origin) && !this.known.has(entry.origin);
    this.known = found;
    return isNew;
  }

  /** Returns the origins that are flagged as having a clone. */
  found(): readonly NodeId[] {
    return [...this.replica.origins()]
      .map(({ origin }) => origin)
      .filter((origin) => this.replica.incarnationStart(origin)?.clone === 1);
  }
}

/**
 * Decides whether this process yields to its clone. If only one of them has a data folder from
 * another machine, that process yields. Otherwise, the process with the larger boot ID yields.
 */
function mustYield(
  ours: { readonly boot: string; readonly moved: boolean },
  theirs: IncarnationStart,
): boolean {
  const theyMoved = theirs.moved === 1;
  if (ours.moved !== theyMoved) return ours.moved;
  return ours.boot > theirs.boot;
}
