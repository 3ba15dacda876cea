import assert from "node:assert/strict";
import type { Address, NodeId } from "#base/id";
import { err, ok } from "#base/result";
import type {
  ConnectionEvent,
  ConnectionFailure,
  ConnectionIdentity,
  ConnectionTransport,
} from "#mesh/connections/port";

export const bytesOf = (text: string) => new TextEncoder().encode(text);
export const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString();

/** An identity whose hello is its boot. It accepts every peer, or refuses all with a reason. */
export function identityOf(
  self: NodeId,
  boot: string,
  refuses?: ConnectionFailure,
): ConnectionIdentity {
  return {
    self,
    hello: () => bytesOf(boot),
    checkHello: (_, hello) =>
      refuses === undefined
        ? ok({ boot: textOf(hello), addresses: [], version: 1, credential: new Uint8Array() })
        : err(refuses),
  };
}

/** One node of a test: its transport and all events of it. */
export class Party {
  readonly events: ConnectionEvent[] = [];
  /** Called on each event, before the test continues. */
  reaction: (event: ConnectionEvent) => void = () => {};
  readonly id: NodeId;
  readonly transport: ConnectionTransport;

  constructor(id: NodeId, transport: ConnectionTransport) {
    this.id = id;
    this.transport = transport;
  }

  async start(): Promise<this> {
    await this.transport.start((event) => {
      this.events.push(event);
      this.reaction(event);
    });
    return this;
  }

  get address(): Address {
    const [first] = this.transport.bound();
    assert.ok(first);
    return first;
  }

  dial(other: Party): void {
    this.transport.dial(other.address, other.id);
  }

  count(type: ConnectionEvent["type"]): number {
    return this.events.filter((event) => event.type === type).length;
  }

  reasons(type: "dial-failed" | "down" | "refused"): ConnectionFailure[] {
    return this.events.flatMap((event) => (event.type === type ? [event.reason] : []));
  }

  frames(): string[] {
    return this.events.flatMap((event) => (event.type === "frame" ? [textOf(event.bytes)] : []));
  }

  /** Checks that up and down alternate for each peer, with frames only in between. */
  checkOrder(): void {
    const connected = new Set<NodeId>();
    for (const event of this.events) {
      if (event.type === "up") {
        assert.ok(!connected.has(event.peer), "up twice");
        connected.add(event.peer);
      } else if (event.type === "down") assert.ok(connected.delete(event.peer), "down without up");
      else if (event.type === "frame")
        assert.ok(connected.has(event.peer), "a frame without a connection");
    }
    const held = this.transport.stats().map(({ peer }) => peer);
    assert.deepEqual(held.sort(), [...connected].sort());
  }
}
