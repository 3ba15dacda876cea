import type { NodeId } from "#base/id";
import { isSentToPeer, type PeerConnection, type Pipe } from "#mesh/connections/peer-connection";
import type { ConnectionFailure } from "#mesh/connections/port";

/** Calls a task later; tasks of one lane run in the order of scheduling. */
export type Schedule = (task: () => void, lane: object) => void;

/** One end of a connection in memory. */
export class MemoryPipe implements Pipe {
  bytesIn = 0;
  bytesOut = 0;
  bufferedBytes = 0;
  private far: MemoryPipe | undefined;
  private connection: PeerConnection | undefined;
  private isConnected = true;
  private isReading = true;
  private readonly schedule: Schedule;
  readonly owner: NodeId;

  private constructor(schedule: Schedule, owner: NodeId) {
    this.schedule = schedule;
    this.owner = owner;
  }

  /** Creates both ends of a connection. */
  static pair(schedule: Schedule, one: NodeId, other: NodeId): readonly [MemoryPipe, MemoryPipe] {
    const near = new MemoryPipe(schedule, one);
    const far = new MemoryPipe(schedule, other);
    near.far = far;
    far.far = near;
    return [near, far];
  }

  get isOpen(): boolean {
    return this.isConnected;
  }

  joins(one: NodeId, other: NodeId): boolean {
    const ends = [this.owner, this.far?.owner];
    return ends.includes(one) && ends.includes(other);
  }

  feed(connection: PeerConnection): void {
    this.connection = connection;
  }

  send(bytes: Uint8Array): void {
    if (!this.isConnected) return;
    // A copy, because the sender may reuse its buffer.
    const copy = new Uint8Array(bytes);
    this.bytesOut += copy.length;
    this.bufferedBytes += copy.length;
    this.schedule(() => {
      if (this.far?.isReading === false) return;
      this.bufferedBytes -= copy.length;
      this.far?.arrive(copy);
    }, this);
  }

  close(reason: ConnectionFailure): void {
    if (!this.isConnected) return;
    this.isConnected = false;
    const received = reason !== "local" && isSentToPeer(reason) ? reason : "closed";
    this.schedule(() => this.far?.disconnect(received), this);
  }

  /** Closes this end as if the connection broke. */
  disconnect(reason: ConnectionFailure = "closed"): void {
    if (!this.isConnected) return;
    this.isConnected = false;
    this.connection?.closeByPeer(reason);
  }

  /** Stops reading: data for this end stays in the buffer of the other. */
  stopReading(): void {
    this.isReading = false;
  }

  private arrive(bytes: Uint8Array): void {
    if (!this.isConnected) return;
    this.bytesIn += bytes.length;
    this.connection?.receive(bytes);
  }
}
