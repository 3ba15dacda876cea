import type { NodeId } from "#base/id";
import { setNewest } from "#base/set-newest";

const MIB = 1024 * 1024;

interface Bound {
  readonly members: number;
  /** The sum of their entries, by `weightOf`. */
  readonly weight: number;
}

/**
 * The bound for all members. 260 Pis with 1,000 devices weigh 30 MiB (`capacity.test.ts`). A full
 * replica needs about 90 MiB of resident memory, and the service has no more to spare.
 */
export const ALL_MEMBERS: Bound = { members: 320, weight: 48 * MIB };
/**
 * The bound for the members beyond the uses of their join codes. A cut office can admit a few. The
 * thief of a card can make any number.
 */
export const SURPLUS_MEMBERS: Bound = { members: 16, weight: MIB / 2 };
/** Dropped members that are remembered. More than an honest peer can hold. */
const DROPPED_MAX = 512;

/** The join code by which a member came in. */
export interface Ticket {
  readonly code: NodeId;
  /** How many members the code is for. */
  readonly uses: number;
}

export interface CapacityRules {
  /** This node is never dropped. */
  readonly self: NodeId;
  /** Undefined if the credential is invalid. */
  ticketIn(credential: Uint8Array): Ticket | undefined;
  /** Whether an administrator has named the members of a code. They may exceed its uses then. */
  isSettled(code: NodeId): boolean;
}

/**
 * Decides which members a node has room for. A full node drops those that it met last, and takes
 * no more until `reopen`. This is the only decision about entries that is not made by replicated
 * data alone. Without rules, there is no bound.
 */
export class Capacity {
  /** In the order in which they were met. */
  private readonly members = new Map<NodeId, Ticket | undefined>();
  private readonly droppedMembers = new Map<NodeId, Ticket | undefined>();
  private readonly reached = new Set<Bound>();
  private knownSurplus: Set<NodeId> | undefined;

  constructor(
    private readonly rules: CapacityRules | undefined,
    private readonly weightOf: (member: NodeId) => number,
  ) {}

  /** The members whose entries this node refuses, because it has no room. */
  get dropped(): ReadonlyMap<NodeId, Ticket | undefined> {
    return this.droppedMembers;
  }

  /** Whether a member was met after its join code was used up. */
  isSurplus(member: NodeId): boolean {
    return this.surplus().has(member);
  }

  /** Notes a new member. Returns false if there is no room: it is dropped then. */
  meet(member: NodeId, credential: Uint8Array | undefined): boolean {
    const { rules, reached } = this;
    if (rules === undefined) return true;
    this.members.set(member, credential && rules.ticketIn(credential));
    this.knownSurplus = undefined;
    if (reached.size === 0 || member === rules.self) return true;
    if (!reached.has(ALL_MEMBERS) && !this.isSurplus(member)) return true;

    this.drop(member);
    return false;
  }

  leave(member: NodeId): void {
    if (this.members.delete(member)) this.knownSurplus = undefined;
  }

  /** Drops members until the rest fits. Returns them: the caller deletes their entries. */
  dropExcess(): readonly NodeId[] {
    const dropped: NodeId[] = [];
    for (let last = this.lastInExcess(); last !== undefined; last = this.lastInExcess()) {
      this.reached.add(this.isSurplus(last) ? SURPLUS_MEMBERS : ALL_MEMBERS);
      this.drop(last);
      dropped.push(last);
    }
    return dropped;
  }

  /** Takes new and dropped members again. Call it when a removal may have made room. */
  reopen(): void {
    this.droppedMembers.clear();
    this.reached.clear();
    this.knownSurplus = undefined;
  }

  private drop(member: NodeId): void {
    setNewest(this.droppedMembers, member, this.members.get(member), DROPPED_MAX);
    this.leave(member);
  }

  private lastInExcess(): NodeId | undefined {
    const surplus = this.surplus();
    const fits = this.fits(surplus, SURPLUS_MEMBERS) && this.fits(this.members.keys(), ALL_MEMBERS);
    if (fits) return undefined;
    return [...this.members.keys(), ...surplus].findLast((one) => one !== this.rules?.self);
  }

  private fits(members: Iterable<NodeId>, bound: Bound): boolean {
    let count = 0;
    let weight = 0;
    for (const member of members) {
      count += 1;
      weight += this.weightOf(member);
    }
    return count <= bound.members && weight <= bound.weight;
  }

  private surplus(): ReadonlySet<NodeId> {
    if (this.knownSurplus !== undefined) return this.knownSurplus;
    const surplus = new Set<NodeId>();
    const used = new Map<NodeId | undefined, number>();
    for (const [member, ticket] of this.members) {
      const count = (used.get(ticket?.code) ?? 0) + 1;
      used.set(ticket?.code, count);
      const isCovered = ticket && (count <= ticket.uses || this.rules?.isSettled(ticket.code));
      if (!isCovered && member !== this.rules?.self) surplus.add(member);
    }
    this.knownSurplus = surplus;
    return surplus;
  }
}
