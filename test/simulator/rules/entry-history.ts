import type { NodeId } from "#base/id";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { EntryAnnouncement } from "#mesh/protocol/overlay/messages";
import { ANNOUNCEMENTS_MAX } from "#mesh/protocol/overlay/parameters";
import type { Dot, Entry } from "#mesh/protocol/replica/entry";
import type { Replica } from "#mesh/protocol/replica/replica";
import type { NodeStep, ViewsNow } from "./node-step.ts";

/** Entries are remembered for this long after they last arrived. */
const REMEMBERED_MS = 30 * SECOND_MS;
/** With so many more messages without news than new entries, a connection must be pruned. */
const SURPLUS_MAX = 12;

/** An entry that arrived or was written here. */
interface SeenEntry {
  readonly entry: Entry;
  readonly from: Set<NodeId>;
  /** Peers that announced it after it had arrived. */
  readonly announcedBy: Set<NodeId>;
  /** The hop counts it arrived with. */
  readonly rounds: Set<number>;
  /** Two different entries have this number: a clone wrote one of them. */
  isTwofold: boolean;
  atMs: Millis;
}

/** An entry of which only the name arrived. */
interface AnnouncedEntry {
  readonly announcement: EntryAnnouncement;
  readonly by: Set<NodeId>;
  readonly atMs: Millis;
  /** It was asked for, or it came. */
  isDone: boolean;
}

/**
 * All nodes share the dots of an entry. Building its name each time takes a tenth of a simulation.
 */
const NAMES = new WeakMap<Dot, { readonly origin: NodeId; readonly name: string }>();

export function nameOf({ origin, dot }: { readonly origin: NodeId; readonly dot: Dot }): string {
  const known = NAMES.get(dot);
  if (known?.origin === origin) return known.name;
  const name = [origin, dot.incarnation, dot.seq].join(" ");
  NAMES.set(dot, { origin, name });
  return name;
}

/** What the checks remember about the entries that a node received, wrote and sent. */
export class EntryHistory {
  readonly seen = new Map<string, SeenEntry>();
  /** Neighbours whose connection was eager, or lazy, since the last turn ended. */
  eager: ReadonlySet<NodeId> = new Set();
  lazy: ReadonlySet<NodeId> = new Set();
  /** Own entries that wait for the end of the turn. */
  written: readonly Entry[] = [];
  writtenMs: Millis = 0;
  /** What each peer asked for with GRAFT in this turn. */
  readonly grafted = new Map<NodeId, Set<string>>();
  /** Names that this node announced. */
  readonly announced = new Map<string, Millis>();
  /** Names that a lazy neighbour must still get, and since when. */
  readonly owed = new Map<NodeId, Map<string, Millis>>();
  /** Names that this node announced or pushed to each peer in this turn. */
  private readonly sent = new Map<NodeId, Set<string>>();
  readonly missing = new Map<string, AnnouncedEntry>();
  /**
   * Entries from each peer since the last PRUNE to it. At most so many were known: whether one was
   * is only clear when the node processes it.
   */
  readonly pushed = new Map<NodeId, number>();
  /** Whether the message of this step had no new entry. */
  private isUseless = false;
  /** How many more messages without news than new entries each peer sent since then. */
  private readonly surplus = new Map<NodeId, number>();
  /** Since when each peer has sent so many duplicates that a PRUNE must follow. */
  readonly uselessMs = new Map<NodeId, Millis>();
  prunedMs = Number.NEGATIVE_INFINITY;
  private readonly replica: Replica;

  constructor(replica: Replica) {
    this.replica = replica;
  }

  /** Called before the node handles an event: afterwards all entries in it are known. */
  expect(event: NodeStep["event"], before: ViewsNow, nowMs: Millis): void {
    if (event.type === "written") {
      for (const entry of event.entries) this.see(entry, undefined, 0, nowMs);
      if (this.written.length === 0) this.writtenMs = nowMs;
      this.written = [...this.written, ...event.entries];
    }
    if (event.type !== "message") return;
    const { from, message } = event;
    if (message.type === "delta") {
      for (const entry of message.entries) this.see(entry, from, 0, nowMs);
    }
    if (message.type === "gossip") {
      const all = message.broadcasts.map(({ entry }) => entry);
      const surely = all.filter((entry) => this.replica.isKnown(entry)).length;
      this.isUseless = surely === all.length;
      this.pushed.set(from, (this.pushed.get(from) ?? 0) + all.length);
      const surplus = (this.surplus.get(from) ?? 0) + (this.isUseless ? 1 : surely - all.length);
      if (before.eager.has(from)) this.surplus.set(from, Math.max(0, surplus));
      for (const { entry, round } of message.broadcasts) this.see(entry, from, round, nowMs);
    }
    if (message.type === "graft") {
      this.grafted.set(
        from,
        new Set([...(this.grafted.get(from) ?? []), ...names(message.wanted)]),
      );
    }
    if (message.type === "ihave") this.addAnnounced(from, message.announcements, nowMs);
  }

  /** Called after the rules were checked. */
  add(step: NodeStep): void {
    const { event, effects, nowMs, before, after } = step;
    for (const id of before.active) if (!after.active.has(id)) this.forget(id);
    for (const effect of effects) {
      if (effect.type !== "send") continue;
      const { to, message } = effect;
      if (message.type === "prune") {
        this.prunedMs = nowMs;
        // It can become eager again in the same step.
        this.eager = new Set([...this.eager].filter((id) => id !== to));
        // The rest of a message can be processed after the PRUNE.
        const rest = (this.pushed.get(to) ?? 0) - step.parameters.pruneAfter;
        this.pushed.set(to, Math.max(0, rest));
        this.surplus.delete(to);
        this.uselessMs.clear();
      }
      if (message.type === "ihave") {
        for (const name of names(message.announcements)) this.announced.set(name, nowMs);
        this.addSent(to, names(message.announcements));
      }
      if (message.type === "gossip") {
        this.addSent(
          to,
          message.broadcasts.map(({ entry }) => nameOf(entry)),
        );
      }
      for (const name of message.type === "graft" ? names(message.wanted) : []) {
        const missing = this.missing.get(name);
        if (missing !== undefined) missing.isDone = true;
      }
    }
    this.addUseless(step);
    if (event.type === "flush") this.endTurn(step);
    else {
      this.eager = intersection(this.eager, after.eager);
      this.lazy = intersection(this.lazy, after.lazy);
    }
    if (event.type === "wake") this.clean(nowMs);
  }

  /** Remembers that a peer heard of entries, which can happen before their turn ends. */
  private addSent(to: NodeId, named: readonly string[]): void {
    const sent = this.sent.get(to) ?? new Set<string>();
    this.sent.set(to, sent);
    for (const name of named) {
      sent.add(name);
      this.owed.get(to)?.delete(name);
    }
  }

  /** A busy node processes a message later, so a PRUNE can come after it. */
  private addUseless({ event, nowMs, after, parameters }: NodeStep): void {
    const isMessage = event.type === "message" && event.message.type === "gossip";
    if (isMessage && this.isUseless && !this.uselessMs.has(event.from)) {
      const isMuch = (this.surplus.get(event.from) ?? 0) > SURPLUS_MAX;
      const mayPrune = nowMs - this.prunedMs > 2 * parameters.pruneMs;
      if (isMuch && mayPrune) this.uselessMs.set(event.from, nowMs);
    }
    for (const id of this.uselessMs.keys()) {
      if (!after.eager.has(id) || after.eager.size === 1) this.uselessMs.delete(id);
    }
  }

  /** Whether an entry is new at this node since the last turn, and who still needs it. */
  delivered({ effects }: NodeStep): readonly SeenEntry[] {
    const found: SeenEntry[] = [];
    const add = (entry: Entry) => {
      const seen = this.seen.get(nameOf(entry));
      if (seen !== undefined && !seen.isTwofold) found.push(seen);
    };
    this.written.forEach(add);
    for (const effect of effects) if (effect.type === "deliver") effect.entries.forEach(add);
    return found;
  }

  private endTurn(step: NodeStep): void {
    const { nowMs, after } = step;
    for (const { entry, from, announcedBy } of this.delivered(step)) {
      const name = nameOf(entry);
      for (const id of this.lazy) {
        if (from.has(id) || announcedBy.has(id) || this.missing.get(name)?.by.has(id)) continue;
        if (this.sent.get(id)?.has(name)) continue;
        const owed = this.owed.get(id) ?? new Map<string, Millis>();
        // A flood: which of these entries are announced depends on the limits.
        if (owed.size >= ANNOUNCEMENTS_MAX) owed.clear();
        this.owed.set(id, owed.set(name, nowMs));
      }
      this.missing.delete(name);
    }
    this.written = [];
    // Clearing an empty map also makes a new table.
    if (this.sent.size > 0) this.sent.clear();
    if (this.grafted.size > 0) this.grafted.clear();
    this.eager = after.eager;
    this.lazy = after.lazy;
  }

  private addAnnounced(
    from: NodeId,
    announcements: readonly EntryAnnouncement[],
    nowMs: Millis,
  ): void {
    for (const announcement of announcements) {
      const name = nameOf(announcement);
      this.owed.get(from)?.delete(name);
      this.seen.get(name)?.announcedBy.add(from);
      const { origin, dot } = announcement;
      if (this.replica.state(origin)?.knows(dot) || this.seen.has(name)) continue;
      const known = this.missing.get(name) ?? {
        announcement,
        by: new Set(),
        atMs: nowMs,
        isDone: false,
      };
      known.by.add(from);
      this.missing.set(name, known);
    }
  }

  private see(entry: Entry, from: NodeId | undefined, round: number, nowMs: Millis): void {
    const name = nameOf(entry);
    const seen = this.seen.get(name) ?? {
      entry,
      from: new Set(),
      announcedBy: new Set(),
      rounds: new Set(),
      isTwofold: false,
      atMs: nowMs,
    };
    seen.atMs = nowMs;
    seen.rounds.add(round);
    if (from !== undefined) {
      seen.from.add(from);
      this.owed.get(from)?.delete(name);
    }
    if (seen.entry.body !== entry.body) {
      seen.isTwofold ||= seen.entry.body.some((byte, at) => byte !== entry.body[at]);
    }
    // Moves it to the end, so that the oldest come first.
    this.seen.delete(name);
    this.seen.set(name, seen);
  }

  private forget(id: NodeId): void {
    this.owed.delete(id);
    this.pushed.delete(id);
    this.surplus.delete(id);
    for (const [name, { by }] of this.missing) {
      if (by.delete(id) && by.size === 0) this.missing.delete(name);
    }
  }

  private clean(nowMs: Millis): void {
    for (const [name, { atMs }] of this.seen) {
      if (nowMs - atMs < REMEMBERED_MS) break;
      this.seen.delete(name);
    }
    for (const [name, { atMs }] of this.missing) {
      if (nowMs - atMs < REMEMBERED_MS) break;
      this.missing.delete(name);
    }
    for (const [name, atMs] of this.announced) {
      if (nowMs - atMs < REMEMBERED_MS) break;
      this.announced.delete(name);
    }
  }
}

function names(announcements: readonly EntryAnnouncement[]): readonly string[] {
  return announcements.map(nameOf);
}

function intersection(left: ReadonlySet<NodeId>, right: ReadonlySet<NodeId>): ReadonlySet<NodeId> {
  for (const id of left) {
    if (!right.has(id)) return new Set([...left].filter((one) => right.has(one)));
  }
  return left;
}
