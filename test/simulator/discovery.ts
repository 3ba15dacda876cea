import { addressOf } from "#base/id";
import type { Random } from "#base/random";
import { jittered, sample } from "#base/random";
import { SECOND_MS } from "#base/time/time";
import type { Discovery, Hint } from "#mesh/discovery/discovery-port";
import type { Network } from "./network.ts";
import { MESH_PORT, type SimTransport } from "./transport.ts";

/** Pause between two regular questions. */
const ASK_MS = 20 * SECOND_MS;
/** Shortest pause between two questions. */
const REFRESH_MS = 2 * SECOND_MS;
/** Answers to one question, limited by the packet budget of the real discovery. */
const ANSWERS_MAX = 16;

/** The LAN, as the discovery of a host sees it. */
export interface SimLan {
  readonly network: Network;
  multicastWorks: boolean;
  running(): readonly SimTransport[];
}

/** Replaces mDNS: finds hosts that run and can be reached. */
export class SimDiscovery implements Discovery {
  private listener: ((hint: Hint) => void) | undefined;
  private askedMs = Number.NEGATIVE_INFINITY;
  private readonly own: SimTransport;
  private readonly segment: SimLan;
  private readonly random: Random;
  private readonly later: (spanMs: number, callback: () => void) => void;

  constructor(
    own: SimTransport,
    segment: SimLan,
    random: Random,
    later: (spanMs: number, callback: () => void) => void,
  ) {
    this.own = own;
    this.segment = segment;
    this.random = random;
    this.later = later;
  }

  async start(listener: (hint: Hint) => void): Promise<void> {
    this.open(listener);
  }

  /** The synchronous part of `start`. */
  open(listener: (hint: Hint) => void): void {
    this.listener = listener;
    this.askAgain();
  }

  refresh(): void {
    const { nowMs } = this.segment.network.scheduler;
    if (nowMs - this.askedMs < REFRESH_MS) return;
    this.askedMs = nowMs;
    this.later(this.segment.network.latency(), () => this.answer());
  }

  async stop(): Promise<void> {
    this.listener = undefined;
  }

  private askAgain(): void {
    this.refresh();
    this.later(jittered(this.random, ASK_MS, 0.3), () => {
      if (this.listener !== undefined) this.askAgain();
    });
  }

  private answer(): void {
    const { network, multicastWorks } = this.segment;
    if (!multicastWorks) return;
    const others = this.segment
      .running()
      .filter((other) => other !== this.own && network.reachable(this.own.host, other.host));
    for (const { self, host } of sample(this.random, others, ANSWERS_MAX)) {
      const addresses = [addressOf(host, MESH_PORT)];
      this.listener?.({ id: self, addresses, source: "dns-sd" });
    }
  }
}
