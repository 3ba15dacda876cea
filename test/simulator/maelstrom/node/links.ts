import type { NodeId } from "#base/id";
import { type Random, randomInt } from "#base/random";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { FrameCodec } from "#mesh/protocol/overlay/codec";
import type { Message } from "#mesh/protocol/overlay/messages";
import type { OverlayEvent } from "#mesh/protocol/overlay/overlay";
import type { Names } from "./names.ts";
import { areTexts, type Body } from "./protocol.ts";
import type { Timing } from "./timing.ts";

/** Our own message types, for messages between nodes. */
export const LINK_TYPES = { open: "link_open", opened: "link_opened", frames: "link_frames" };

/** How long a dial waits for its answer. More than ten round trips of 200 ms. */
const DIAL_TIMEOUT_MS: Millis = 3 * SECOND_MS;
/** Upper limit for the random numbers that identify links. */
const LINK_NUMBERS = 2 ** 48;

interface Dial {
  readonly link: number;
  readonly cancel: () => void;
}

export interface LinksOptions {
  readonly self: string;
  readonly names: Names;
  readonly codec: FrameCodec;
  readonly timing: Timing;
  readonly random: Random;
  readonly batchMs: Millis;
  send(to: string, body: Body): void;
  happened(event: OverlayEvent): void;
}

/**
 * Simulates links on a network that only has messages. Two nodes agree on a random number for a
 * link. Messages with another number belong to a closed link, and are answered with its end,
 * similar to a TCP reset.
 */
export class Links {
  private readonly dials = new Map<string, Dial>();
  private readonly open = new Map<string, number>();
  private readonly batches: Batches;
  /** Number of frames that could not be decoded. */
  unread = 0;

  constructor(private readonly options: LinksOptions) {
    const { batchMs, timing } = options;
    this.batches = new Batches(batchMs, timing, (to, frames) => {
      const link = this.open.get(to);
      if (link !== undefined) options.send(to, { type: LINK_TYPES.frames, link, frames });
    });
  }

  /** Sends a message if the link is open, else drops it. */
  send(to: NodeId, message: Message): void {
    const name = this.options.names.nameOf(to);
    if (name === undefined || !this.open.has(name)) return;
    const frame = this.options.codec.encode(message);
    this.batches.add(name, Buffer.from(frame).toString("base64"));
  }

  /** Opens a link. The result is the event link-up or dial-failed. */
  dial(peer: NodeId): void {
    const { names, timing, random, send, happened } = this.options;
    const name = names.nameOf(peer);
    if (name === undefined) return happened({ type: "dial-failed", peer });
    if (this.dials.has(name) || this.open.has(name)) return;
    const link = randomInt(random, LINK_NUMBERS);
    const cancel = timing.after(DIAL_TIMEOUT_MS, () => {
      this.dials.delete(name);
      happened({ type: "dial-failed", peer });
    });
    this.dials.set(name, { link, cancel });
    send(name, { type: LINK_TYPES.open, link });
  }

  /** Sends the waiting frames and closes a link. */
  close(peer: NodeId): void {
    const name = this.options.names.nameOf(peer);
    const link = name === undefined ? undefined : this.open.get(name);
    if (name === undefined || link === undefined) return;
    const frames = this.batches.take(name);
    this.options.send(name, { type: LINK_TYPES.frames, link, frames, end: true });
    this.down(name, peer);
  }

  /** Handles a message of LINK_TYPES. */
  receive(from: string, body: Body): void {
    const peer = this.options.names.idOf(from);
    const { link } = body;
    if (peer === undefined || typeof link !== "number") return;
    if (body.type === LINK_TYPES.open) this.onOpen(from, peer, link);
    else if (body.type === LINK_TYPES.opened) this.onOpened(from, peer, link);
    else if (body.type === LINK_TYPES.frames) this.onFrames(from, peer, link, body);
  }

  private onOpen(from: string, peer: NodeId, link: number): void {
    const { self, send } = this.options;
    const dial = this.dials.get(from);
    // If two nodes dial each other, the dial of the smaller name wins.
    if (dial !== undefined && self < from) return;
    if (this.open.get(from) !== link) {
      if (this.open.has(from)) this.down(from, peer);
      this.up(from, peer, link);
    }
    send(from, { type: LINK_TYPES.opened, link });
  }

  private onOpened(from: string, peer: NodeId, link: number): void {
    if (this.dials.get(from)?.link === link) this.up(from, peer, link);
    else if (this.open.get(from) !== link) this.refuse(from, link);
  }

  private onFrames(from: string, peer: NodeId, link: number, { frames, end }: Body): void {
    // These frames arrived before the answer to our dial.
    if (this.dials.get(from)?.link === link) this.up(from, peer, link);
    if (this.open.get(from) !== link) {
      if (end !== true) this.refuse(from, link);
      return;
    }
    for (const frame of areTexts(frames) ? frames : []) {
      const decoded = this.options.codec.decode(Buffer.from(frame, "base64"));
      if (!decoded.ok) this.unread += 1;
      else this.options.happened({ type: "message", from: peer, message: decoded.value });
    }
    if (end === true && this.open.get(from) === link) this.down(from, peer);
  }

  private up(name: string, peer: NodeId, link: number): void {
    this.dials.get(name)?.cancel();
    this.dials.delete(name);
    this.open.set(name, link);
    this.options.happened({ type: "link-up", peer: { id: peer, addresses: [] } });
  }

  private down(name: string, peer: NodeId): void {
    this.open.delete(name);
    this.batches.take(name);
    this.options.happened({ type: "link-down", peer });
  }

  private refuse(to: string, link: number): void {
    this.options.send(to, { type: LINK_TYPES.frames, link, frames: [], end: true });
  }
}

interface Batch {
  items: string[];
  sentMs: Millis;
  cancel: (() => void) | undefined;
}

/**
 * Collects frames to the same node into one message. The first after a pause is sent at once, with
 * all others of the same event loop turn. Later ones wait until `batchMs` after the last message.
 */
class Batches {
  private readonly batches = new Map<string, Batch>();

  constructor(
    private readonly batchMs: Millis,
    private readonly timing: Timing,
    private readonly send: (to: string, items: readonly string[]) => void,
  ) {}

  add(to: string, item: string): void {
    const batch = this.batch(to);
    batch.items.push(item);
    if (batch.cancel !== undefined) return;
    const waitMs = Math.max(0, batch.sentMs + this.batchMs - this.timing.nowMs());
    batch.cancel = this.timing.after(waitMs, () => {
      const { items } = batch;
      batch.items = [];
      batch.cancel = undefined;
      batch.sentMs = this.timing.nowMs();
      this.send(to, items);
    });
  }

  /** Removes and returns the frames that still wait. */
  take(to: string): readonly string[] {
    const batch = this.batches.get(to);
    batch?.cancel?.();
    this.batches.delete(to);
    return batch?.items ?? [];
  }

  private batch(to: string): Batch {
    let batch = this.batches.get(to);
    if (batch === undefined) {
      batch = { items: [], sentMs: Number.NEGATIVE_INFINITY, cancel: undefined };
      this.batches.set(to, batch);
    }
    return batch;
  }
}
