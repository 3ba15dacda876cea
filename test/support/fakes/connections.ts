import { type Address, addressOf, type NodeId } from "#base/id";
import type { Millis } from "#base/time/time";
import { ConnectionTable } from "#mesh/connections/connection-table";
import type {
  ConnectionEvent,
  ConnectionFailure,
  ConnectionIdentity,
  ConnectionStats,
  ConnectionTransport,
} from "#mesh/connections/port";
import { MemoryPipe, type Schedule } from "./pipe.ts";

/** First port for a node that listens on port 0. */
const FIRST_PORT = 40_000;

/** A network in memory, for tests. Messages arrive later, whole and in order. */
export class MemoryNetwork {
  private readonly listening = new Map<Address, MemoryTransport>();
  private readonly partitions = new Set<string>();
  private pipes: readonly MemoryPipe[] = [];
  private nextPort = FIRST_PORT;
  readonly schedule: Schedule;
  readonly monotonicMs: () => Millis;

  constructor(schedule: Schedule, monotonicMs: () => Millis) {
    this.schedule = schedule;
    this.monotonicMs = monotonicMs;
  }

  /** Creates a node's transport. `listen` is `host:port`; port 0 chooses a free one. */
  transport(identity: ConnectionIdentity, listen: string): MemoryTransport {
    return new MemoryTransport(this, identity, listen);
  }

  /** Breaks the connections between two nodes and prevents new ones. */
  partition(one: NodeId, other: NodeId): void {
    this.partitions.add(pairOf(one, other));
    for (const pipe of this.pipes) if (pipe.joins(one, other)) pipe.disconnect();
  }

  /** Makes a node stop reading: nothing sent to it arrives. */
  stopReading(one: NodeId): void {
    for (const pipe of this.pipes) if (pipe.owner === one) pipe.stopReading();
  }

  heal(one: NodeId, other: NodeId): void {
    this.partitions.delete(pairOf(one, other));
  }

  /** For transports: listens on an address. Throws if it is in use. */
  listen(wanted: string, transport: MemoryTransport): Address {
    const [, host = "", port = "0"] = /^(.*):(\d+)$/.exec(wanted) ?? [];
    const address = addressOf(host, Number(port) || this.freePort());
    if (this.listening.has(address)) {
      const reason = "is in use by another program. Stop that program, or change mesh.listen.";
      throw new Error(`Port ${port} ${reason}`);
    }
    this.listening.set(address, transport);
    return address;
  }

  /** Called by transports: stops listening. */
  leave(address: Address): void {
    this.listening.delete(address);
  }

  /** For transports: the listener at an address, if it can be reached. */
  reach(from: NodeId, address: Address): MemoryTransport | undefined {
    const found = this.listening.get(address);
    return found === undefined || this.partitions.has(pairOf(from, found.self)) ? undefined : found;
  }

  /** Called by transports: creates the two ends of a connection. */
  connect(one: NodeId, other: NodeId): readonly [MemoryPipe, MemoryPipe] {
    const ends = MemoryPipe.pair(this.schedule, one, other);
    this.pipes = [...this.pipes.filter(({ isOpen }) => isOpen), ...ends];
    return ends;
  }

  /** An unused port. */
  freePort(): number {
    return this.nextPort++;
  }
}

/** Like WebSocketTransport, over connections in memory. */
export class MemoryTransport implements ConnectionTransport {
  private readonly table: ConnectionTable;
  private readonly dialling = new Set<Address>();
  private address: Address | undefined;
  private stopped = false;
  private readonly network: MemoryNetwork;
  private readonly identity: ConnectionIdentity;
  private readonly listen: string;

  constructor(network: MemoryNetwork, identity: ConnectionIdentity, listen: string) {
    this.network = network;
    this.identity = identity;
    this.listen = listen;
    this.table = new ConnectionTable(identity, network.monotonicMs);
  }

  get self(): NodeId {
    return this.identity.self;
  }

  async start(listener: (event: ConnectionEvent) => void): Promise<void> {
    this.table.start(listener);
    this.address = this.network.listen(this.listen, this);
  }

  bound(): readonly Address[] {
    return this.address === undefined ? [] : [this.address];
  }

  dial(address: Address, expected: NodeId | undefined): void {
    if (this.stopped || this.dialling.has(address)) return;
    this.dialling.add(address);
    this.network.schedule(() => this.connect(address, expected), {});
  }

  send(peer: NodeId, frame: Uint8Array): void {
    this.table.send(peer, frame);
  }

  close(peer: NodeId): void {
    this.table.close(peer);
  }

  stats(): readonly ConnectionStats[] {
    return this.table.stats();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.table.stop();
    if (this.address !== undefined) this.network.leave(this.address);
  }

  /** For the other transport: accepts a connection from a verified node. */
  accept(peer: NodeId, pipe: MemoryPipe): void {
    const remote = addressOf("127.0.0.1", this.network.freePort());
    const connection = this.table.add(pipe, { peer, remote, initiator: "peer" }, (outcome) => {
      if (outcome === "up" || outcome === "replaced") return;
      const reason = outcome === "closed" ? "no-hello" : outcome;
      this.table.emit({ type: "refused", remote, reason });
    });
    pipe.feed(connection);
    connection.sendHello();
  }

  private connect(address: Address, expected: NodeId | undefined): void {
    const finish = (outcome: "up" | ConnectionFailure) => {
      if (!this.dialling.delete(address) || outcome === "up") return;
      const reason = outcome === "closed" ? "unreachable" : outcome;
      this.table.emit({ type: "dial-failed", address, reason });
    };
    if (expected !== undefined && this.table.has(expected)) return finish("replaced");
    const found = this.stopped ? undefined : this.network.reach(this.self, address);
    const rejection = found && this.table.rejection(found.self, expected);
    if (found === undefined) return finish("unreachable");
    if (rejection !== undefined) return finish(rejection);
    const [near, far] = this.network.connect(this.self, found.self);
    const info = { peer: found.self, remote: address, initiator: "self" } as const;
    near.feed(this.table.add(near, info, finish));
    found.accept(this.self, far);
  }
}

function pairOf(one: NodeId, other: NodeId): string {
  return one < other ? `${one} ${other}` : `${other} ${one}`;
}
