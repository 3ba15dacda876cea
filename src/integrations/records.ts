import { toHex, utf8 } from "#base/bytes/bytes";
import type { NodeId } from "#base/id";
import { type Hash, rendezvous } from "#base/rendezvous";
import type { Millis } from "#base/time/time";
import type { NodeContext } from "#mesh/node-context";
import { ONLY } from "#mesh/tables/keys";
import { silentNodes } from "#office/nodes/contact";
import type { AnnouncementRecord, RecordOfPi } from "./announcements.ts";
import { announcedTable, answeredTable, systemsTable } from "./tables.ts";

/** 128 bits. */
const ID_DIGITS = 32;

/** A node is answering a question, or has answered it. */
export interface QuestionClaim {
  readonly id: string;
  readonly by: NodeId;
  readonly ageMs: Millis;
  readonly state: "claimed" | "answered";
}

type RecordsContext = Pick<NodeContext, "self" | "replica" | "clock"> & {
  readonly mesh: Pick<
    NodeContext["mesh"],
    "write" | "mergeFormerIncarnation" | "every" | "isClone"
  >;
};

/** Reads and writes the records by which nodes share the work of the integrations. */
export class IntegrationRecords {
  private published = "";
  private isStopped = false;

  constructor(
    private readonly context: RecordsContext,
    readonly hash: Hash,
  ) {}

  get self(): NodeId {
    return this.context.self;
  }

  /** A cloned node leaves all work to the original. */
  get isClone(): boolean {
    return this.context.mesh.isClone;
  }

  /** Number of known nodes, including offline ones. */
  get known(): number {
    return [...this.context.replica.origins()].length;
  }

  /** An id that is the same on all nodes and does not reveal the words. */
  idOf(...words: readonly string[]): string {
    return toHex(this.hash(utf8(JSON.stringify(words)))).slice(0, ID_DIGITS);
  }

  /** Nodes that are online as far as this node knows, including itself. */
  online(): readonly NodeId[] {
    const { replica, self, clock } = this.context;
    const silent = new Set(silentNodes(replica, self, clock.monotonicMs()));
    return [...replica.origins()].map(({ origin }) => origin).filter((id) => !silent.has(id));
  }

  /** Online nodes that can reach a system. If none can, all that have it configured. */
  able(system: string): readonly NodeId[] {
    const configured: NodeId[] = [];
    const able: NodeId[] = [];
    for (const id of this.online()) {
      const systems = systemsTable.get(this.context.replica, id, ONLY);
      if (!systems?.configured.includes(system)) continue;
      configured.push(id);
      if (!systems.failing.includes(system)) able.push(id);
    }
    return able.length > 0 ? able : configured;
  }

  /** Whether this node comes first, by rendezvous hashing, among those that can reach a system. */
  isChosenFor(system: string): boolean {
    return rendezvous(system, this.able(system), this.hash)[0] === this.self;
  }

  /** Those of these nodes that have timed the problems for a while. If none has, all of them. */
  seasoned(nodes: readonly NodeId[]): readonly NodeId[] {
    const { replica } = this.context;
    const seasoned = nodes.filter((id) => systemsTable.get(replica, id, ONLY)?.fresh !== 1);
    return seasoned.length > 0 ? seasoned : nodes;
  }

  /** Publishes which systems this node has configured, and which of them it can't reach. */
  publishSystems(systems: Parameters<typeof systemsTable.encode>[0]): void {
    const text = JSON.stringify(systems);
    if (text === this.published) return;
    if (systemsTable.set(this.context, ONLY, systems).ok) this.published = text;
  }

  /** Deletes all records of this node, which now has no integrations. */
  deleteOwn(): void {
    systemsTable.delete(this.context, ONLY);
    this.keepAnnouncements([]);
    for (const { id } of this.ownClaims()) this.deleteClaim(id);
  }

  /** The records of all nodes about one job of a destination. */
  announcements(key: string): readonly RecordOfPi[] {
    return [...this.context.replica.origins()].flatMap((state) => {
      const record = announcedTable.valueIn(state, key);
      return record === undefined ? [] : { ...record, by: state.origin };
    });
  }

  /** A full disk refuses a durable write. The other Pis keep the record then. */
  writeAnnouncement(key: string, record: AnnouncementRecord): void {
    const saved = announcedTable.set(this.context, key, record);
    if (!saved.ok) announcedTable.set(this.context, key, record, "batched");
  }

  deleteAnnouncement(key: string): void {
    announcedTable.delete(this.context, key);
  }

  /** Deletes this node's records that have none of these keys. */
  keepAnnouncements(keys: readonly string[]): void {
    const own = announcedTable.rowsIn(this.context.replica.state(this.self));
    for (const { key } of own) if (!keys.includes(key)) this.deleteAnnouncement(key);
  }

  claims(id: string): readonly QuestionClaim[] {
    const { replica } = this.context;
    return [...replica.origins()].flatMap(({ origin }) => this.claimOf(origin, id));
  }

  /** The claims of this node, oldest first. */
  ownClaims(): readonly QuestionClaim[] {
    const { replica, self } = this.context;
    return answeredTable
      .rowsIn(replica.state(self))
      .flatMap(({ key }) => this.claimOf(self, key))
      .sort((left, right) => right.ageMs - left.ageMs);
  }

  claim(id: string, state: QuestionClaim["state"]): void {
    answeredTable.set(this.context, id, { done: state === "answered" ? 1 : undefined });
  }

  deleteClaim(id: string): void {
    answeredTable.delete(this.context, id);
  }

  /** Calls back at this interval until `stop`, or until the callback returns "stop". */
  every(intervalMs: Millis, callback: () => unknown): void {
    this.context.mesh.every(intervalMs, () => (this.isStopped ? "stop" : callback()));
  }

  stop(): void {
    this.isStopped = true;
  }

  private claimOf(node: NodeId, id: string): readonly QuestionClaim[] {
    const row = answeredTable.row(this.context.replica, node, id);
    if (row === undefined) return [];
    const state = row.value.done === 1 ? "answered" : "claimed";
    const ageMs = Math.max(0, this.context.clock.monotonicMs() - row.heardMs);
    return [{ id, by: node, ageMs, state }];
  }
}
