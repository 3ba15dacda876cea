import type { NodeId } from "#base/id";
import type { Initiator, LinkFailure } from "#mesh/links/port";

/** The process that owns a link. */
export interface LinkOwner {
  readonly host: string;
  readonly self: NodeId;
  readonly boot: string;
  readonly credential: Uint8Array;
  /** Links to other meshes are refused. */
  readonly mesh: string;
}

/** A process, as the network sees it. */
export interface Endpoint {
  readonly host: string;
  readonly self: NodeId;
  readonly owner: LinkOwner;
  readonly isUp: boolean;
  admits(peer: LinkOwner): boolean;
  up(end: LinkEnd): void;
  receive(end: LinkEnd, frame: Uint8Array): void;
  lost(end: LinkEnd): void;
  refuse(remote: string, reason: LinkFailure): void;
  retransmit(host: string): void;
}

/** One end of a link. */
export class LinkEnd {
  far: LinkEnd = this;
  state: "new" | "up" | "down" = "new";
  lastArrivalMs = 0;
  /** Frames that wait while the path is cut, as in TCP's send buffer. */
  held: Uint8Array[] = [];
  bytesIn = 0;
  bytesOut = 0;

  constructor(
    readonly transport: Endpoint,
    readonly initiator: Initiator,
  ) {}

  /** The node that opened the link. Of two crossed links both ends keep the smaller opener's. */
  get opener(): NodeId {
    return this.initiator === "self" ? this.transport.self : this.far.transport.self;
  }
}
