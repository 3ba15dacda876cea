// Sends a program's requests to the Pi of the live socket.
//
// Every request gets its own connection. If that connection doesn't open, nothing has been sent, so
// the request can wait for the next Pi. Once it has been sent, only a GET is ever sent again.

import { setTimeout as sleep } from "node:timers/promises";
import type { Follower } from "../node/follower.ts";
import type { NodeLiveSocket } from "../node/live-socket.ts";
import { type Exchange, exchange, type Reply } from "./exchange.ts";
import { closed, refusal, unconfirmed } from "./failures.ts";
import type { OfficeError } from "./office-error.ts";

/** How long a request waits for a Pi. A failover takes about half of this time. */
const WAIT_MS_MAX = 15_000;
const RETRY_MS = 250;
/** The slowest request, the import of a settings file, can take this long. */
const ANSWER_MS_MAX = 120_000;

export class Requests {
  private readonly closing = new AbortController();
  private readonly follower: Follower;
  /** Explains why no Pi can be reached. */
  private readonly failure: () => OfficeError;

  constructor(follower: Follower, failure: () => OfficeError) {
    this.follower = follower;
    this.failure = failure;
  }

  async send(request: Exchange): Promise<unknown> {
    const deadline = AbortSignal.timeout(WAIT_MS_MAX);
    const { signal } = this.closing;
    while (!signal.aborted) {
      if (deadline.aborted) throw this.failure();

      const { socket } = this.follower.failover;
      const reply = socket && (await this.sendTo(socket, request, deadline));
      if (socket && reply) return bodyOf(socket.origin, reply);
      await sleep(RETRY_MS, undefined, { signal }).catch(() => {});
    }
    throw closed();
  }

  close(): void {
    this.closing.abort();
  }

  /** Returns undefined if the request has failed in a way that makes it safe to send it again. */
  private async sendTo(
    live: NodeLiveSocket,
    request: Exchange,
    deadline: AbortSignal,
  ): Promise<Reply | undefined> {
    // A Pi without power never closes a connection, so the request ends with the live socket.
    const connecting = AbortSignal.any([live.signal, deadline]);
    const connection = await this.follower.connectTo(live, connecting).catch(() => undefined);
    if (connection === undefined) return undefined;

    try {
      const waiting = AbortSignal.any([live.signal, AbortSignal.timeout(ANSWER_MS_MAX)]);
      return await exchange(live.origin, connection, request, waiting);
    } catch (error) {
      if (request.method === "GET") return undefined;
      throw unconfirmed(`${request.method} ${request.path}`, error);
    }
  }
}

function bodyOf(origin: string, { status, body }: Reply): unknown {
  if (status >= 200 && status < 300) return body;
  throw refusal(origin, status, body);
}
