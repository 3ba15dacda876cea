import { type Address, addressOf, type NodeId } from "#base/id";
import type {
  ConnectionEvent,
  ConnectionFailure,
  ConnectionStats,
  ConnectionTransport,
} from "#mesh/connections/port";
import { WIRE_VERSION } from "#mesh/protocol/overlay/codec";
import type { ConnectionEnd, ConnectionOwner, Endpoint } from "./connection-end.ts";
import type { Network } from "./network.ts";

export const MESH_PORT = 7946;

/** How many frames may wait for a peer that does not read. */
const WAITING_FRAMES_MAX = 2_000;

/** The connections of one process on the simulated network. */
export class SimTransport implements ConnectionTransport, Endpoint {
  isUp = true;
  private readonly ends = new Map<NodeId, ConnectionEnd>();

  readonly host: string;
  readonly self: NodeId;
  readonly owner: ConnectionOwner;
  private readonly network: Network;
  /** Passes an event to the process if it runs. */
  private readonly emit: (event: ConnectionEvent) => void;
  /** Returns why this node refuses connections to a peer, or undefined if it accepts them. */
  readonly refusalOf: (peer: ConnectionOwner) => ConnectionFailure | undefined;

  constructor(
    owner: ConnectionOwner,
    network: Network,
    emit: (event: ConnectionEvent) => void,
    refusalOf: (peer: ConnectionOwner) => ConnectionFailure | undefined,
  ) {
    this.owner = owner;
    this.network = network;
    this.emit = emit;
    this.refusalOf = refusalOf;
    this.host = owner.host;
    this.self = owner.self;
  }

  async start(): Promise<void> {}

  bound(): readonly Address[] {
    return [addressOf(this.host, MESH_PORT)];
  }

  dial(address: Address, expected: NodeId | undefined): void {
    const fail = (reason: ConnectionFailure) => {
      if (this.isUp) this.emit({ type: "dial-failed", address, reason });
    };
    this.network.dial(this, { address, expected }, fail);
  }

  send(peer: NodeId, frame: Uint8Array): void {
    const end = this.ends.get(peer);
    if (end === undefined) return;
    if (end.held.length >= WAITING_FRAMES_MAX) return this.drop(end, "slow");
    end.bytesOut += frame.length;
    this.network.carry(end, frame);
  }

  close(peer: NodeId): void {
    const end = this.ends.get(peer);
    if (end !== undefined) this.drop(end, "local");
  }

  stats(): readonly ConnectionStats[] {
    return [...this.ends].map(([peer, { far, initiator, bytesIn, bytesOut }]) => {
      const remote = addressOf(far.transport.host, MESH_PORT);
      return { peer, remote, initiator, bytesIn, bytesOut, bufferedBytes: 0 };
    });
  }

  async stop(): Promise<void> {
    this.end("reset");
  }

  /**
   * The process ended: "reset" closes its connections, "silent" leaves them half-open (a power
   * cut).
   */
  end(how: "reset" | "silent"): void {
    this.isUp = false;
    for (const end of this.ends.values()) {
      end.state = "down";
      if (how === "reset") this.network.reset(end);
    }
    this.ends.clear();
  }

  up(end: ConnectionEnd): void {
    if (!this.isUp || end.state === "down") return this.network.reset(end);
    const { self, boot, host, credential } = end.far.transport.owner;
    const old = this.ends.get(self);
    if (old !== undefined) {
      const sameBoot = old.far.transport.owner.boot === boot;
      const crossed = sameBoot && old.initiator !== end.initiator;
      if (crossed && old.opener < end.opener) {
        this.lost(end);
        return this.network.reset(end);
      }
      this.drop(old, "replaced");
    }
    end.state = "up";
    this.ends.set(self, end);
    const remote = addressOf(host, MESH_PORT);
    const hello = { boot, addresses: [remote], version: WIRE_VERSION, credential };
    this.emit({ type: "up", peer: self, hello, remote });
  }

  /** Reports an incoming connection that was refused. */
  refuse(remote: string, reason: ConnectionFailure): void {
    this.emit({ type: "refused", remote, reason });
  }

  receive(end: ConnectionEnd, frame: Uint8Array): void {
    if (!this.isUp) return;
    // The first frame may arrive before the connection is reported as up.
    if (end.state === "new") this.up(end);
    if (end.state !== "up") return;
    end.bytesIn += frame.length;
    this.emit({ type: "frame", peer: end.far.transport.self, bytes: frame });
  }

  /** The far end closed. */
  lost(end: ConnectionEnd): void {
    if (end.state === "down") return;
    const wasUp = end.state === "up";
    end.state = "down";
    const { self: peer, host } = end.far.transport;
    if (this.ends.get(peer) === end) this.ends.delete(peer);
    if (!this.isUp) return;
    if (wasUp) return this.emit({ type: "down", peer, reason: "closed" });
    if (end.initiator === "peer") return;
    // Every dial must end in an event, because the node counts pending dials.
    const address = addressOf(host, MESH_PORT);
    this.emit({ type: "dial-failed", address, reason: "closed" });
  }

  /** Sends the frames that waited while the path was cut. */
  retransmit(host: string): void {
    for (const end of this.ends.values()) {
      if (end.far.transport.host !== host) continue;
      const held = end.held;
      end.held = [];
      for (const frame of held) this.network.carry(end, frame);
    }
  }

  private drop(end: ConnectionEnd, reason: ConnectionFailure): void {
    const peer = end.far.transport.self;
    end.state = "down";
    if (this.ends.get(peer) === end) this.ends.delete(peer);
    this.network.reset(end);
    this.emit({ type: "down", peer, reason });
  }
}
