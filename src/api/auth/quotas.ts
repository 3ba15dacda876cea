// Shares a limited number of connections fairly among clients.

import type { Client } from "./clients.ts";

/**
 * A browser opens this many connections. A client that has more is only compared with other
 * clients, and gets no second chance through the comparison of networks.
 */
const BROWSER_CONNECTIONS = 6;

/** A connection that takes one of a limited number of places. */
export interface Place {
  readonly client: Client;
  /** Closes the connection, to make room for another client. */
  end(): void;
}

/**
 * Any client can take a free place. If all places are taken, the client that holds the most loses
 * its oldest place to a client with fewer, so that no one can lock the others out.
 */
export class Quotas {
  /** The oldest place comes first. */
  private readonly places = new Set<Place>();
  private readonly max: number;

  constructor(max: number) {
    this.max = max;
  }

  get isFull(): boolean {
    return this.places.size >= this.max;
  }

  /**
   * Admits a connection, and closes another one if that is needed to make room. Returns false if
   * all places are taken and the client already has its share.
   */
  take(place: Place): boolean {
    if (this.isFull) {
      const evicted = this.chooseEviction(place.client);
      if (evicted === undefined) return false;

      this.leave(evicted);
      evicted.end();
    }

    this.places.add(place);
    return true;
  }

  /** Releases a place. Does nothing if the place was already evicted. */
  leave(place: Place): void {
    this.places.delete(place);
  }

  /** Returns the place to take away in favour of a client, or undefined to refuse that client. */
  private chooseEviction(newcomer: Client): Place | undefined {
    const places = [...this.places];
    // First count the places of each client (`key`). If that finds no one to evict, count them for
    // each IPv6 network, which catches a computer that uses another address for each connection.
    for (const field of ["key", "network"] as const) {
      const shares = Map.groupBy(places, ({ client }) => client[field]);
      const newcomerPlaces = shares.get(newcomer[field]) ?? [];
      const largest = [...shares.values()].reduce(longerOf);

      // With a difference of only one place, an eviction would just swap the two shares.
      if (largest.length > newcomerPlaces.length + 1) return largest[0];
      if (newcomerPlaces.length > BROWSER_CONNECTIONS) return undefined;
    }
    return undefined;
  }
}

function longerOf(left: Place[], right: Place[]): Place[] {
  return right.length > left.length ? right : left;
}
