// Streams responses that are computed while the client reads them, such as an export of the history.
//
// The next part is only computed when the client has taken the earlier ones, so a download needs
// little memory, and a client that stops reading causes no work. If a download fails, its connection
// closes without the last chunk of the chunked encoding, which every client reports as an error.
//
// All other responses are complete before they are sent, and stay in memory until they have been
// read. They count towards the same total, with one download for each megabyte. They are never
// refused, because a client that doesn't read must not lock others out. The oldest ones make way.

import type { ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { finished, Readable } from "node:stream";
import type { FastifyReply } from "fastify";
import { refusal } from "#base/problems/refusals";
import { messageOf } from "#base/time/deadline";
import { HOUR_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import { Refused } from "#feature/operation";
import type { RequestQueue } from "../request-queue.ts";

/** The limits for open downloads. Each one holds up to a megabyte. */
export const DOWNLOADS_MAX = { perClient: 8, total: 16 };
export const DOWNLOAD_BYTES = 1024 * 1024;
/** At a limit, a download that hasn't advanced for this long makes way for a new one. */
export const STALLED_MS = 30 * SECOND_MS;
/**
 * Otherwise, it may pause for this long. The operating system buffers megabytes, so even a client
 * that reads steadily can seem idle for many minutes.
 */
const IDLE_MS_MAX = HOUR_MS;

const NEEDS_CHUNKS =
  "This download needs HTTP/1.1, because HTTP/1.0 can't show whether a file is complete. If you " +
  'use nginx, add "proxy_http_version 1.1;" to its configuration.';

interface Download {
  readonly clientKey: string;
  readonly response: ServerResponse;
  /** When the latest part was computed, on the monotonic clock. */
  advancedMs: Millis;
}

/** A complete response that the operating system hasn't fully taken over yet. */
interface UnreadResponse {
  readonly socket: Socket;
  readonly bytes: number;
}

export class Downloads {
  private readonly open = new Set<Download>();
  /** The oldest response comes first. */
  private readonly unread = new Set<UnreadResponse>();
  private unreadBytes = 0;
  private readonly queue: RequestQueue;
  private readonly context: FeatureContext;

  constructor(queue: RequestQueue, context: FeatureContext) {
    this.queue = queue;
    this.context = context;
  }

  /**
   * Returns the body for a reply, which consists of `first` and the parts of `rest`.
   *
   * @throws `Refused` with 429 if too many downloads are open, and with 505 for HTTP/1.0.
   */
  start(reply: FastifyReply, clientKey: string, first: Buffer, rest: AsyncIterator<string>) {
    const { request, raw: response } = reply;
    if (request.raw.httpVersion !== "1.1") throw new Refused(505, NEEDS_CHUNKS);
    // Fastify would read the whole stream, only to discard it.
    if (request.method === "HEAD") return Readable.from([]);

    const ofClient = [...this.open].filter((other) => other.clientKey === clientKey);
    if (ofClient.length >= DOWNLOADS_MAX.perClient) this.dropStalled(ofClient);
    if (this.open.size >= DOWNLOADS_MAX.total) this.dropStalled([...this.open]);

    const download = { clientKey, response, advancedMs: this.context.clock.monotonicMs() };
    this.open.add(download);
    finished(response, () => this.open.delete(download));
    this.dropUnread();
    response.setTimeout(IDLE_MS_MAX);
    return Readable.from(this.computeParts(download, first, rest), { objectMode: false });
  }

  /** Counts a complete response of this size until its client has read it. */
  countUntilRead({ request, raw: response }: FastifyReply, bytes: number): void {
    const countBefore = this.count;
    const unread = { socket: request.raw.socket, bytes };
    this.unread.add(unread);
    this.unreadBytes += bytes;
    finished(response, () => this.forget(unread));

    if (this.count > countBefore) this.dropUnread(unread);
  }

  /** The number of downloads that would take as much memory as everything that is unread. */
  private get count(): number {
    return this.open.size + Math.floor(this.unreadBytes / DOWNLOAD_BYTES);
  }

  /** Closes the connections of the oldest complete responses until the total is kept. */
  private dropUnread(newest?: UnreadResponse): void {
    for (const unread of this.unread) {
      if (this.count <= DOWNLOADS_MAX.total || unread === newest) return;

      this.forget(unread);
      unread.socket.destroy();
    }
  }

  private forget(unread: UnreadResponse): void {
    if (this.unread.delete(unread)) this.unreadBytes -= unread.bytes;
  }

  /** Closes the download that has stalled for longest. Throws `Refused` if none has stalled. */
  private dropStalled(downloads: readonly Download[]): void {
    const [oldest] = downloads.toSorted((left, right) => left.advancedMs - right.advancedMs);
    if (!oldest || this.context.clock.monotonicMs() - oldest.advancedMs < STALLED_MS) {
      throw new Refused(429, refusal("too-many-downloads"));
    }

    this.open.delete(oldest);
    oldest.response.destroy();
  }

  private async *computeParts(download: Download, first: Buffer, rest: AsyncIterator<string>) {
    yield first;

    while (this.open.has(download)) {
      const part = await this.computeNext(download, rest);
      if (part.done) return;

      download.advancedMs = this.context.clock.monotonicMs();
      yield part.value;
    }
  }

  /** Each part waits for its turn, like a request of its own. */
  private async computeNext({ clientKey }: Download, rest: AsyncIterator<string>) {
    let part: IteratorResult<string> = { value: "" };
    try {
      await this.queue.run({ clientKey, lane: "download" }, async () => {
        part = await rest.next();
      });
    } catch (error) {
      this.context.counters.warn("a download failed", messageOf(error));
      throw error;
    }
    return part as IteratorResult<string>;
  }
}
