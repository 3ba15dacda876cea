import { type Address, parseAddress } from "#base/id";
import type { Log } from "#base/log";
import { jittered, type Random } from "#base/random";
import { type Clock, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { Timers } from "#base/time/timers";
import type { Discovery, Hint } from "./discovery-port.ts";

/** First pause before the configured peers are dialled again. It doubles up to the last. */
const RETRY_MS_FIRST = 1 * SECOND_MS;
const RETRY_MS_LAST = MINUTE_MS;
const JITTER = 0.3;
/** Without a `refresh` for this long, the node had neighbours: the pauses start over. */
const RESET_MS = MINUTE_MS;

export interface ConfiguredPeersOptions {
  /** Each is `host:port`. Host names are resolved at every dial. */
  readonly peers: readonly string[];
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly log: Log;
}

/**
 * The peers in `mesh.peers`: hinted at start, and then again and again. A node with neighbours
 * needs them too, because its neighbours may be only one half of the mesh.
 */
export class ConfiguredPeers implements Discovery {
  private emit: (hint: Hint) => void = () => {};
  private pauseMs: Millis = RETRY_MS_FIRST;
  private refreshedMs: Millis = 0;
  private cancel: () => void = () => {};
  private stopped = false;
  private readonly addresses: readonly Address[];

  constructor(private readonly options: ConfiguredPeersOptions) {
    this.addresses = options.peers.flatMap((text) => {
      const address = parseAddress(text);
      if (address !== undefined) return [address];
      options.log.write("warn", `mesh.peers: "${text}" is not host:port: ignored`);
      return [];
    });
  }

  async start(listener: (hint: Hint) => void): Promise<void> {
    this.emit = listener;
    this.emitHint();
  }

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
