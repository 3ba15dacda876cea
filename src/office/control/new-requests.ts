import { type NodeId, shortId } from "../../base/id.ts";
import { CLOCK_SET_S, MINUTE_MS, type Millis, SECOND_MS } from "../../base/time/time.ts";
import { compareDots, type Dot, NO_DOT } from "../../mesh/protocol/replica/entry.ts";
import type { Replica } from "../../mesh/protocol/replica/replica.ts";

/** A request with an older ticket is late. A node renews its ticket at least this often. */
const AGE_MS_MAX = 5 * MINUTE_MS;

/** The ticket for a request to a node: the newest entry of that node, and the office's time. */
export function ticketFor(replica: Replica, node: NodeId, wallMs: Millis): string {
  const { incarnation, seq } = newestOf(replica, node);
  return `${shortId(node)}:${incarnation}:${seq}:${Math.floor(wallMs)}`;
}

/** The office's time in a ticket. Undefined if no clock was set. */
export function timeOfTicket(ticket: string): Millis | undefined {
  const wallMs = Number(ticket.split(":")[3]);
  return wallMs >= CLOCK_SET_S * SECOND_MS ? wallMs : undefined;
}

/**
 * Tells new requests from old ones.
 *
 * Each request has a ticket. This node knows when it wrote the entry that the ticket names, so it
 * knows how old the request can be, whatever the clocks say. So nothing is switched on by a request
 * from before a restart, or hours later, when a network cut is over.
 */
export class NewRequests {
  /** This node's newest entry at each check of the last minutes. */
  private writes: { readonly dot: Dot; readonly atMs: Millis }[];

  constructor(
    private readonly replica: Replica,
    private readonly self: NodeId,
    nowMs: Millis,
  ) {
    this.writes = [{ dot: { ...newestOf(replica, self), seq: 0 }, atMs: nowMs }];
  }

  /** Has to be called every few seconds. */
  noteWrites(nowMs: Millis): void {
    this.writes = this.writes.filter(({ atMs }) => nowMs - atMs <= AGE_MS_MAX);
    this.writes.push({ dot: newestOf(this.replica, this.self), atMs: nowMs });
  }

  isNew(ticket: string): boolean {
    if (!ticket.startsWith(`${shortId(this.self)}:`)) return false;
    const [, incarnation = 0, seq = 0] = ticket.split(":").map(Number);
    const seen = { incarnation, seq };
    // A made-up ticket from the future would stay new for ever.
    const isPast = compareDots(seen, newestOf(this.replica, this.self)) <= 0;
    return isPast && this.writes.some(({ dot }) => compareDots(dot, seen) <= 0);
  }
}

function newestOf(replica: Replica, node: NodeId): Dot {
  const state = replica.state(node);
  return state?.pending() ?? state?.position() ?? NO_DOT;
}
