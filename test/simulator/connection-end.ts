import type { NodeId } from "#base/id";
import type { ConnectionFailure, Initiator } from "#mesh/connections/port";

/** The process that owns a connection. */
export interface ConnectionOwner {
  readonly host: string;
  readonly self: NodeId;
  readonly boot: string;
  readonly credential: Uint8Array;
  /** Connections to other meshes are refused. */
  readonly mesh: string;
}

/** A process, as the network sees it. */
export interface Endpoint {
  readonly host: string;
  readonly self: NodeId;
  readonly owner: ConnectionOwner;
  readonly isUp: boolean;
  refusalOf(peer: ConnectionOwner): ConnectionFailure | undefined;
  up(end: ConnectionEnd): void;
  receive(end: ConnectionEnd, frame: Uint8Array): void;
  lost(end: ConnectionEnd): void;
  refuse(remote: string, reason: ConnectionFailure): void;
  retransmit(host: string): void;
}

/** One end of a connection. */
export class ConnectionEnd {
  far: ConnectionEnd = this;
  state: "new" | "up" | "down" = "new";
  lastArrivalMs = 0;
  /** Frames that wait while the path is cut, as in TCP's send buffer. */
  held: Uint8Array[] = [];
  bytesIn = 0;
  bytesOut = 0;
  readonly transport: Endpoint;
  readonly initiator: Initiator;

  constructor(transport: Endpoint, initiator: Initiator) {
    this.transport = transport;
    this.initiator = initiator;
  }

  /**
   * The node that opened the connection. Of two crossed connections both ends keep the smaller
   * opener's.
   */
  get opener(): NodeId {
    return this.initiator === "self" ? this.transport.self : this.far.transport.self;
  }
}
