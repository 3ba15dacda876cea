// Sends requests for past readings to peers, and matches the replies to them. It also passes the
// requests of peers on to the `SegmentServer`, with a rate limit for each peer.

import type { NodeId } from "#base/id";
import { SECOND_MS } from "#base/time/time";
import { TokenBucket } from "#base/token-bucket";
import type { NodeContext } from "#mesh/node-context";
import type { Peer } from "#mesh/protocol/overlay/messages";
import {
  decodeHistoryMessage,
  encodeHistoryMessage,
  type HistoryReply,
  type HistoryRequest,
} from "./messages.ts";
import type { SegmentServer } from "./segment-server.ts";

/** How long to wait for a reply. This allows for a Pi that is under heavy load. */
const REPLY_MS_MAX = 5 * SECOND_MS;
/** The rate limit for each peer's requests. */
const REQUEST_BURST = 64;
const REQUESTS_PER_SECOND = 16;
/** The most peers whose rate limits are remembered. At this number, all limits are reset. */
const PEERS_MAX = 1_024;
/** The most replies, of up to 60 kB each, to read from one peer for one paged request. */
export const PAGES_MAX = 32;

export type SpanRequest = Omit<HistoryRequest, "type" | "nonce">;

interface PendingRequest {
  readonly peer: NodeId;
  finish(message: HistoryReply | undefined): void;
}

export class HistoryRequests {
  private readonly pending = new Map<number, PendingRequest>();
  private readonly rateLimits = new Map<NodeId, TokenBucket>();
  private nonce = 0;
  private isStopped = false;

  constructor(
    private readonly context: NodeContext,
    private readonly segmentServer: SegmentServer,
  ) {
    context.mesh.onDirectMessage((from, message) => this.receive(from, message));
  }

  stop(): void {
    this.isStopped = true;
  }

  /** Sends a request. Resolves to undefined if no reply arrives in time, or after `stop`. */
  send(peer: Peer, request: SpanRequest): Promise<HistoryReply | undefined> {
    if (this.isStopped) return Promise.resolve(undefined);

    this.nonce += 1;
    const { nonce } = this;
    return new Promise((resolve) => {
      const finish = (message: HistoryReply | undefined) => {
        this.pending.delete(nonce);
        cancel();
        resolve(message);
      };
      const cancel = this.context.timers.set(REPLY_MS_MAX, () => finish(undefined));
      this.pending.set(nonce, { peer: peer.id, finish });

      const encoded = encodeHistoryMessage({ type: "request", nonce, ...request });
      this.context.mesh.sendDirectMessage(peer, encoded);
    });
  }

  private receive(from: NodeId, raw: Uint8Array): void {
    const { counters, mesh } = this.context;
    const decoded = decodeHistoryMessage(raw);
    if (!decoded.ok) {
      counters.add("watercooler_frames_rejected_total", "malformed");
      return counters.warn("a malformed message", decoded.error);
    }

    const message = decoded.value;
    if (message?.type === "reply") {
      const pending = this.pending.get(message.nonce);
      if (pending?.peer === from) pending.finish(message);
    } else if (message?.type === "request" && this.takeToken(from)) {
      const reply = encodeHistoryMessage(this.segmentServer.answer(message));
      // The peer has just reached us over a connection, so we need no addresses to reply.
      mesh.sendDirectMessage({ id: from, addresses: [] }, reply);
    }
  }

  private takeToken(peer: NodeId): boolean {
    const bucket = this.rateLimits.get(peer) ?? new TokenBucket(REQUESTS_PER_SECOND, REQUEST_BURST);
    if (this.rateLimits.size >= PEERS_MAX) this.rateLimits.clear();
    this.rateLimits.set(peer, bucket);
    return bucket.take(1, this.context.clock.monotonicMs());
  }
}
