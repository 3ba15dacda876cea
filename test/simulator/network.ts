import type { Address, NodeId } from "#base/id";
import type { Random } from "#base/random";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { ConnectionFailure } from "#mesh/connections/port";
import type { Message } from "#mesh/protocol/overlay/messages";
import { ConnectionEnd, type Endpoint } from "./connection-end.ts";
import { messageOf } from "./frames.ts";
import type { Scheduler } from "./scheduler.ts";
import type { Trace } from "./trace.ts";
import { Violation } from "./violation.ts";

/** Delays and losses of frames. They can change during a run. */
export interface NetworkConditions {
  /** One-way latency: minimum and average, exponentially distributed. */
  readonly latencyMs: readonly [Millis, Millis];
  /** Share of frames lost on a working connection. TCP loses none, but a bug of ours could. */
  readonly loss: number;
  /**
   * Share of packets lost below TCP, in each direction. They are late, and stall their connection.
   */
  readonly packetLoss?: number;
  /** Share of frames that arrive twice. */
  readonly duplication: number;
  /** Share of frames that may arrive in another order. */
  readonly reordering: number;
}

export const NORMAL_CONDITIONS: NetworkConditions = {
  latencyMs: [1, 5],
  loss: 0,
  duplication: 0,
  reordering: 0,
};

/** Frames on a cut path are lost, or TCP sends them again when the path is back. */
export type PartitionFrames = "lost" | "late";

/** How long a dial takes to fail on a cut path. */
const DIAL_TIMEOUT_MS = 5 * SECOND_MS;
/** Round trips until a connection is up: TCP, TLS and hello. */
const HANDSHAKE_TRIPS = 3;
/** Linux repeats a packet after these times at first, and doubles them with each try. */
const RETRANSMIT_MS = { data: 200, syn: SECOND_MS };

/** The network between the hosts. Paths can be cut, and connections break as TCP connections do. */
export class Network {
  conditions: NetworkConditions = NORMAL_CONDITIONS;
  partitionFrames: PartitionFrames = "lost";
  frames = 0;
  /** How many frames may be sent before the next check of the invariants. */
  framesMax = Number.POSITIVE_INFINITY;
  bytes = 0;
  dials = 0;
  connections = 0;
  readonly byType = new Map<string, number>();
  /** Called with every message that is sent. */
  watch: ((from: string, to: string, message: Message) => void) | undefined;
  private readonly transports = new Map<string, Endpoint>();
  private readonly blocked = new Map<string, number>();
  readonly scheduler: Scheduler;
  private readonly random: Random;
  private readonly trace: Trace;

  constructor(scheduler: Scheduler, random: Random, trace: Trace) {
    this.scheduler = scheduler;
    this.random = random;
    this.trace = trace;
  }

  /** Connects a process to the network. It replaces the host's previous process. */
  attach(transport: Endpoint): void {
    this.transports.set(transport.host, transport);
  }

  /** Blocks frames from one host to another. Returns a function that removes this one block. */
  block(from: string, to: string): () => void {
    const path = `${from} ${to}`;
    this.blocked.set(path, (this.blocked.get(path) ?? 0) + 1);
    let undone = false;
    return () => {
      if (undone) return;
      undone = true;
      const left = (this.blocked.get(path) ?? 1) - 1;
      if (left > 0) this.blocked.set(path, left);
      else {
        this.blocked.delete(path);
        this.transports.get(from)?.retransmit(to);
      }
    };
  }

  get isFullyConnected(): boolean {
    return this.blocked.size === 0;
  }

  isOpen(from: string, to: string): boolean {
    return !this.blocked.has(`${from} ${to}`);
  }

  reachable(one: string, other: string): boolean {
    return this.isOpen(one, other) && this.isOpen(other, one);
  }

  latency(): Millis {
    const [least, mean] = this.conditions.latencyMs;
    return least - Math.log(1 - this.random.next()) * (mean - least);
  }

  /**
   * The delay that lost packets add. After a loss, the backoff only ends with an acknowledgement,
   * which can get lost too.
   */
  private stallMs(packet: keyof typeof RETRANSMIT_MS): Millis {
    const { packetLoss = 0 } = this.conditions;
    const isLost = () => packetLoss > 0 && this.random.next() < packetLoss;
    if (!isLost()) return 0;

    let tries = 1;
    while (isLost() || isLost()) tries += 1;
    return RETRANSMIT_MS[packet] * (2 ** tries - 1);
  }

  /** The same for the packets of a handshake: SYN, its answer, then TLS and hello. */
  private handshakeStallMs(): Millis {
    let sumMs = this.stallMs("syn") + this.stallMs("syn");
    for (let at = 2; at < 2 * HANDSHAKE_TRIPS; at++) sumMs += this.stallMs("data");
    return sumMs;
  }

  /** Sends a frame to the far end of a connection. It may get lost. */
  carry(end: ConnectionEnd, frame: Uint8Array): void {
    const from = end.transport.host;
    const to = end.far.transport.host;
    this.frames += 1;
    if (this.frames > this.framesMax)
      throw new Violation("no message loops", `over ${this.framesMax} frames`);
    this.bytes += frame.length;
    if (this.watch !== undefined) this.inspect(from, to, frame);
    if (!this.isOpen(from, to)) {
      if (this.partitionFrames === "late") end.held.push(frame);
      return;
    }
    const { loss, duplication, reordering } = this.conditions;
    if (loss > 0 && this.random.next() < loss) return;
    let atMs = this.scheduler.nowMs + this.latency() + this.stallMs("data");
    const overtakes = reordering > 0 && this.random.next() < reordering;
    if (!overtakes) {
      atMs = Math.max(atMs, end.lastArrivalMs);
      end.lastArrivalMs = atMs;
    }
    this.scheduler.at(atMs, () => this.arrive(end, frame));
    if (duplication > 0 && this.random.next() < duplication) {
      this.scheduler.at(atMs, () => this.arrive(end, frame));
    }
  }

  /** Tries to open a connection from a host to an address. */
  dial(
    from: Endpoint,
    { address, expected }: { address: Address; expected: NodeId | undefined },
    fail: (reason: ConnectionFailure) => void,
  ): void {
    const host = address.replace(/:\d+$/, "");
    this.dials += 1;
    const stallMs = this.handshakeStallMs();
    const reachable = this.reachable(from.host, host) && stallMs < DIAL_TIMEOUT_MS;
    const afterMs = reachable ? HANDSHAKE_TRIPS * 2 * this.latency() + stallMs : DIAL_TIMEOUT_MS;
    this.scheduler.at(this.scheduler.nowMs + afterMs, () => {
      const to = this.transports.get(host);
      const now = this.reachable(from.host, host);
      if (!from.isUp) return;
      if (!reachable || !now || to === undefined || !to.isUp) return fail("unreachable");
      if (to.self === from.self) return fail("self");
      if (expected !== undefined && to.self !== expected) return fail("wrong-identity");

      // As in `PeerConnection`, the dialling end checks the other end's membership first.
      const ownRefusal = from.refusalOf(to.owner);
      const refusal = ownRefusal ?? to.refusalOf(from.owner);
      if (refusal === undefined) return this.connect(from, to);

      to.refuse(from.host, refusal);
      fail(ownRefusal === undefined && refusal === "peer-removed" ? "self-removed" : refusal);
    });
  }

  /** Closes the far end of a connection, unless the path is cut. */
  reset(end: ConnectionEnd): void {
    const { far } = end;
    if (!this.isOpen(end.transport.host, far.transport.host)) return;
    // As in TCP, the end of a connection comes after its frames.
    this.scheduler.at(Math.max(this.scheduler.nowMs + this.latency(), end.lastArrivalMs), () => {
      if (this.isOpen(end.transport.host, far.transport.host)) far.transport.lost(far);
    });
  }

  private connect(from: Endpoint, to: Endpoint): void {
    const end = new ConnectionEnd(from, "self");
    this.connections += 1;
    end.far = new ConnectionEnd(to, "peer");
    end.far.far = end;
    this.trace.note(this.scheduler.nowMs, from.host, "connection", to.host);
    to.up(end.far);
    this.scheduler.at(this.scheduler.nowMs + this.latency(), () => {
      if (end.state !== "new") return;
      if (this.isOpen(to.host, from.host)) from.up(end);
      else from.lost(end);
    });
  }

  private arrive(end: ConnectionEnd, frame: Uint8Array): void {
    const { far } = end;
    const from = end.transport.host;
    const to = far.transport.host;
    if (!this.isOpen(from, to)) {
      if (this.partitionFrames === "late" && end.state === "up") end.held.push(frame);
      return;
    }
    if (far.state !== "down") return far.transport.receive(far, frame);
    // The socket is closed. If the machine still runs, its kernel answers with a reset.
    if (this.transports.get(to)?.isUp) this.reset(far);
  }

  private inspect(from: string, to: string, frame: Uint8Array): void {
    const message = messageOf(frame);
    if (message === undefined) return;
    this.byType.set(message.type, (this.byType.get(message.type) ?? 0) + 1);
    this.watch?.(from, to, message);
  }
}
