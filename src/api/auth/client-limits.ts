// Limits the connections and the rate of requests. The requests that pass these limits then take
// turns in `request-queue.ts`.

import type { Socket } from "node:net";
import { setNewest } from "#base/maps";
import type { Clock } from "#base/time/time";
import { TokenBucket } from "#base/token-bucket";
import { CLIENTS_MAX, type Client, type Clients } from "./clients.ts";
import { Quotas } from "./quotas.ts";

/** This is enough for every open dashboard to have its WebSocket and two more connections. */
export const CONNECTIONS_MAX = 768;
/** This is more than a dashboard, a script and Prometheus need together. */
export const REQUESTS_PER_SECOND = 50;
/** All dashboards behind one router must be able to reconnect at once. */
export const REQUESTS_BURST_MAX = 500;

/** Programs on this Pi have a separate quota of connections, and no limit on their requests. */
export class ClientLimits {
  refused = { connections: 0, requests: 0 };
  private readonly networkQuotas = new Quotas(CONNECTIONS_MAX);
  private readonly localQuotas = new Quotas(CONNECTIONS_MAX);
  /**
   * The rate limiter of each client, by `Client.key`. The client with the most recent request comes
   * last.
   */
  private readonly buckets = new Map<string, TokenBucket>();
  private readonly clock: Clock;
  readonly clients: Clients;

  constructor(clock: Clock, clients: Clients) {
    this.clock = clock;
    this.clients = clients;
  }

  /**
   * Counts a connection until it closes, or returns false to refuse it. If the quota is used up,
   * the client with the most connections loses its oldest one to a client with fewer.
   */
  countConnection(socket: Socket): boolean {
    const client = this.clients.identifyConnection(socket);
    const quotas = client.isLocal ? this.localQuotas : this.networkQuotas;
    const connection = { client, end: () => socket.destroy() };
    if (!quotas.take(connection)) {
      this.refused.connections += 1;
      return false;
    }

    socket.once("close", () => quotas.leave(connection));
    return true;
  }

  /**
   * Returns false if a new HTTPS connection exceeds the client's rate limit. A TLS handshake costs
   * more than most requests, so it counts as one. This Pi and trusted proxies (`mayForward`) are
   * exempt.
   */
  countHandshake(socket: Socket): boolean {
    const { clients } = this;
    return clients.mayForward(socket) || this.countRequest(clients.identifyConnection(socket));
  }

  /** Counts a request. Returns false if the client has sent too many in a short time. */
  countRequest({ key, isLocal }: Client): boolean {
    if (isLocal) return true;

    const bucket =
      this.buckets.get(key) ?? new TokenBucket(REQUESTS_PER_SECOND, REQUESTS_BURST_MAX);
    // If there are too many clients, this also forgets the one that has been quiet for longest.
    setNewest(this.buckets, key, bucket, CLIENTS_MAX);
    if (bucket.take(1, this.clock.monotonicMs())) return true;

    this.refused.requests += 1;
    return false;
  }
}
