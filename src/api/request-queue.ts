// The queue in which all operations wait for their turn.
//
// Requests share one event loop with the sensors, the mesh and the control of heaters and lamps.
// The queue therefore starts one request in each iteration of the loop, and serves its clients in
// rotation. This is Nagle's fair queueing (RFC 970), with requests in place of packets.
//
// A "lane" is a class of requests: changes, reads, costly requests such as charts, or the parts of
// downloads. A "line" holds the requests of one client in one lane.

import { refusal } from "#base/problems/refusals";
import type { Clock, Millis } from "#base/time/time";
import type { Timers } from "#base/time/timers";
import { type Operation, Refused } from "#feature/operation";

/**
 * Each client has a separate line in each lane, so that its changes and quick reads never wait for
 * its own charts. A lane limits the requests that are in progress, for each client and in total.
 * Only costly requests and downloads need so much memory that their total matters.
 */
export const LANES = {
  change: { perClient: 8, total: Infinity },
  read: { perClient: 8, total: Infinity },
  costly: { perClient: 2, total: 6 },
  download: { perClient: 1, total: 2 },
} as const;
export type Lane = keyof typeof LANES;

/** The length of one line. All dashboards behind one router must fit into it. */
export const WAITING_MAX = 256;

/**
 * After each request, the queue rests for this share of the time that the request blocked the event
 * loop. Other work, such as switching a lamp, needs several iterations of the loop. Without the
 * rest, it would wait behind another slow request in every one of them.
 */
const REST_SHARE = 0.25;
const REST_MS_MAX = 100;

export interface QueuedRequest {
  /** Identifies the client. Requests with the same key share their limits. */
  readonly clientKey: string;
  readonly lane: Lane;
  /** Aborts when the client has gone. A request that is still waiting is then dropped. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Resolves when the client has read the response, or has gone. The response takes up memory until
   * then, so it still counts for its client. It no longer counts for the total, because a client
   * that doesn't read must not hold up others. `Downloads` limits the memory of all such responses.
   */
  readonly delivered?: Promise<unknown>;
}

/** The requests of one client in one lane. */
interface Line {
  readonly id: string;
  readonly lane: Lane;
  /** The functions that start the waiting requests, in their order of arrival. */
  readonly waiting: Set<() => void>;
  running: number;
  /** The number of the last turn that this line had. */
  lastTurn: number;
}

export function chooseLane({ method, isCostly }: Operation): Lane {
  if (isCostly) return "costly";
  return method === "GET" ? "read" : "change";
}

export class RequestQueue {
  private readonly lines = new Map<string, Line>();
  private readonly running: Record<Lane, number> = { change: 0, read: 0, costly: 0, download: 0 };
  private state: "ready" | "resting" = "ready";
  private turns = 0;
  private readonly clock: Clock;
  private readonly timers: Timers;

  constructor(clock: Clock, timers: Timers) {
    this.clock = clock;
    this.timers = timers;
  }

  get waitingCount(): number {
    return [...this.lines.values()].reduce((count, line) => count + line.waiting.size, 0);
  }

  /**
   * Calls `handle` when it is the request's turn, and settles as `handle` does. If the client has
   * gone by then, it resolves without calling `handle`.
   *
   * @throws `Refused` with 429 if the client already has too many requests waiting.
   */
  async run(request: QueuedRequest, handle: () => Promise<void>): Promise<void> {
    const { signal } = request;
    if (signal?.aborted) return;

    const line = this.openLine(request);
    if (line.waiting.size >= WAITING_MAX) {
      const why = refusal("queue-full");
      throw new Refused(429, why, undefined, { "Retry-After": "1" });
    }

    return new Promise((resolve, reject) => {
      const start = () => {
        signal?.removeEventListener("abort", drop);
        this.occupy(line, request, handle).then(resolve, reject);
      };
      const drop = () => {
        line.waiting.delete(start);
        this.closeIfEmpty(line);
        resolve();
      };

      signal?.addEventListener("abort", drop);
      line.waiting.add(start);
      this.startNext();
    });
  }

  /** Returns the line for a request, and creates it if necessary. */
  private openLine({ clientKey, lane }: QueuedRequest): Line {
    const id = `${lane} ${clientKey}`;
    // A new line goes behind those that are waiting, but ahead of the one that was just served.
    const lastTurn = this.turns - 1;
    const line = this.lines.get(id) ?? { id, lane, waiting: new Set(), running: 0, lastTurn };
    this.lines.set(id, line);
    return line;
  }

  private closeIfEmpty(line: Line): void {
    if (line.running === 0 && line.waiting.size === 0) this.lines.delete(line.id);
  }

  /** Runs a request, and counts it towards the limits of its line and its lane. */
  private async occupy(
    line: Line,
    { delivered }: QueuedRequest,
    handle: () => Promise<void>,
  ): Promise<void> {
    line.running += 1;
    this.running[line.lane] += 1;
    try {
      await handle();
    } finally {
      this.running[line.lane] -= 1;
      this.startNext();

      void Promise.resolve(delivered).then(() => {
        line.running -= 1;
        this.closeIfEmpty(line);
        this.startNext();
      });
    }
  }

  private startNext(): void {
    if (this.state === "resting") return;

    const line = this.chooseLine();
    const [start] = line?.waiting ?? [];
    if (line === undefined || start === undefined) return;

    line.waiting.delete(start);
    this.turns += 1;
    line.lastTurn = this.turns;

    // The timer fires once the request has released the event loop, which shows how long it took.
    const startedMs = this.clock.monotonicMs();
    this.state = "resting";
    this.timers.set(0, () => this.rest(this.clock.monotonicMs() - startedMs));
    start();
  }

  private rest(busyMs: Millis): void {
    const resume = () => {
      this.state = "ready";
      this.startNext();
    };

    const restMs = Math.floor(Math.min(REST_MS_MAX, busyMs * REST_SHARE));
    if (restMs > 0) this.timers.set(restMs, resume);
    else resume();
  }

  /** Returns the line that has waited longest for a turn and may start a request. */
  private chooseLine(): Line | undefined {
    let chosen: Line | undefined;
    for (const line of this.lines.values()) {
      const { perClient, total } = LANES[line.lane];
      const hasRoom = line.running < perClient && this.running[line.lane] < total;
      if (line.waiting.size === 0 || !hasRoom) continue;

      if (chosen === undefined || line.lastTurn < chosen.lastTurn) chosen = line;
    }
    return chosen;
  }
}
