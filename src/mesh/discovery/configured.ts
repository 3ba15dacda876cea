// Discovery from the static list `mesh.peers` in the configuration file. This lets nodes find each
// other where multicast doesn't reach, for example across subnets. The result is a "hint", which is
// a list of addresses that the mesh can try to dial.

import { type Address, parseAddress } from "#base/id";
import { jittered } from "#base/random";
import type { Runtime } from "#base/runtime";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { Discovery, Hint } from "./discovery-port.ts";

/**
 * The initial delay before the configured peers are dialled again. It doubles after each attempt
 * (exponential backoff), up to RETRY_MS_LAST.
 */
const RETRY_MS_FIRST = 1 * SECOND_MS;
const RETRY_MS_LAST = MINUTE_MS;
const JITTER = 0.3;
/**
 * The mesh calls `refresh` repeatedly, but only while the node has no neighbours. A longer gap than
 * this between two calls means that the node had neighbours, and has just lost them.
 */
const RESET_MS = MINUTE_MS;

export interface ConfiguredPeersOptions extends Runtime {
  /** Each peer is given as `host:port`. Host names are resolved on every dial. */
  readonly peers: readonly string[];
}

/**
 * Emits the addresses in `mesh.peers` as hints, at startup and then repeatedly. Even a node that
 * has neighbours needs these hints, because it may only be connected to one side of a partition.
 */
export class ConfiguredPeers implements Discovery {
  private emit: (hint: Hint) => void = () => {};
  private pauseMs: Millis = RETRY_MS_FIRST;
  private refreshedMs: Millis = 0;
  private cancel: () => void = () => {};
  private stopped = false;
  private readonly addresses: readonly Address[];
  private readonly options: ConfiguredPeersOptions;

  constructor(options: ConfiguredPeersOptions) {
    this.options = options;
    this.addresses = options.peers.flatMap((text) => {
      const address = parseAddress(text);
      if (address !== undefined) return [address];
      options.log.write("warn", `ignored "${text}" in mesh.peers, because it is not host:port`);
      return [];
    });
  }

  async start(listener: (hint: Hint) => void): Promise<void> {
    this.emit = listener;
    this.emitHint();
  }

  /** Resets the backoff if the node has just lost its last neighbour. */
  refresh(): void {
    const nowMs = this.options.clock.monotonicMs();
    const hadNeighbours = nowMs - this.refreshedMs > RESET_MS;
    this.refreshedMs = nowMs;
    if (!hadNeighbours) return;
    this.pauseMs = RETRY_MS_FIRST;
    this.hintLater();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.cancel();
  }

  private emitHint(): void {
    if (this.addresses.length === 0) return;
    this.emit({ id: undefined, addresses: this.addresses, source: "configured" });
    this.hintLater();
  }

  private hintLater(): void {
    const { timers, random } = this.options;
    this.cancel();
    if (this.stopped || this.addresses.length === 0) return;
    this.cancel = timers.set(jittered(random, this.pauseMs, JITTER), () => {
      this.pauseMs = Math.min(RETRY_MS_LAST, this.pauseMs * 2);
      this.emitHint();
    });
  }
}
