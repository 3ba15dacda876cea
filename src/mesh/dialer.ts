// Schedules a node's outgoing connection attempts, which we call dials. The overlay (the code that
// picks this node's neighbours) decides which peers to connect to, and the dialer works through
// their addresses. The caller reports each result with `onConnected` or `onFailed`.

import { type Address, addressOf, type NodeId, splitAddress } from "#base/id";
import { deleteWhere } from "#base/maps";
import type { Peer } from "./protocol/overlay/messages.ts";

/**
 * The maximum number of simultaneous dials. Further dials wait in a queue. The number is an
 * estimate based on the speed of TLS on a Pi Zero.
 */
const DIALS_MAX = 8;

interface Attempt {
  readonly peer: NodeId | undefined;
  readonly remainingAddresses: readonly Address[];
}

/**
 * Dials the addresses of a peer one after the other, until one works or all have failed.
 */
export class Dialer {
  private readonly active = new Map<Address, Attempt>();
  private waiting: { readonly address: Address; readonly attempt: Attempt }[] = [];
  private readonly dial: (address: Address, expected: NodeId | undefined) => void;

  constructor(dial: (address: Address, expected: NodeId | undefined) => void) {
    this.dial = dial;
  }

  /** Dials a peer, unless a dial is already in progress. Returns false if it has no address. */
  dialPeer({ id, addresses }: Peer): boolean {
    const [first, ...remainingAddresses] = addresses;
    if (first === undefined) return false;

    const attempts = [...this.active.values(), ...this.waiting.map(({ attempt }) => attempt)];
    if (!attempts.some(({ peer }) => peer === id))
      this.enqueue(first, { peer: id, remainingAddresses });
    return true;
  }

  /** Dials an address without knowing which node will answer. */
  dialAddress(address: Address): void {
    if (this.active.has(address) || this.waiting.some((dial) => dial.address === address)) return;
    this.enqueue(address, { peer: undefined, remainingAddresses: [] });
  }

  /**
   * Handles a failed dial by trying the peer's next address. If no address is left, returns the ID
   * of the unreachable peer.
   */
  onFailed(address: Address): NodeId | undefined {
    const attempt = this.active.get(address);
    this.active.delete(address);
    let unreachable: NodeId | undefined;
    if (attempt !== undefined) {
      const [next, ...remainingAddresses] = attempt.remainingAddresses;
      if (next === undefined) unreachable = attempt.peer;
      else this.enqueue(next, { peer: attempt.peer, remainingAddresses });
    }
    this.startWaiting();
    return unreachable;
  }

  /** Stops tracking all dials to a peer that is now connected, whichever end connected first. */
  onConnected(id: NodeId, remote: Address): void {
    deleteWhere(this.active, ({ peer }, address) => peer === id || address === remote);
    this.waiting = this.waiting.filter(({ attempt }) => attempt.peer !== id);
    this.startWaiting();
  }

  /**
   * Queues a dial. If the same address is already being dialled for another peer, this dial waits.
   * Dropping it would leave the overlay waiting forever for its result.
   */
  private enqueue(address: Address, attempt: Attempt): void {
    this.waiting.push({ address, attempt });
    this.startWaiting();
  }

  private startWaiting(): void {
    while (this.active.size < DIALS_MAX) {
      const next = this.waiting.find(({ address }) => !this.active.has(address));
      if (next === undefined) return;

      this.waiting = this.waiting.filter((dial) => dial !== next);
      this.active.set(next.address, next.attempt);
      this.dial(next.address, next.attempt.peer);
    }
  }
}

/**
 * Returns the addresses at which a connected peer can be dialled later. The first one combines the
 * host that the connection came from with the port that the peer listens on. The addresses that the
 * peer reported follow.
 */
export function reachableAddresses(
  reported: readonly Address[],
  remote: Address,
): readonly Address[] {
  const from = splitAddress(remote);
  const port = reported.map(splitAddress).find((address) => address !== undefined)?.port;
  if (from === undefined || port === undefined) return reported;
  return [...new Set([addressOf(from.host, port), ...reported])];
}
