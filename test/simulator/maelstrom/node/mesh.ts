import { toHex, utf8 } from "#base/bytes/bytes";
import type { NodeId } from "#base/id";
import { type Random, randomInt } from "#base/random";
import { type Millis, SECOND_MS } from "#base/time/time";
import { createFrameCodec } from "#mesh/protocol/overlay/codec";
import type { OverlayEffect } from "#mesh/protocol/overlay/effects";
import { Overlay, type OverlayEvent } from "#mesh/protocol/overlay/overlay";
import { createEntryCodec, IdentityTable } from "#mesh/protocol/replica/entry-codec";
import { Replica } from "#mesh/protocol/replica/replica";
import { EntryWriter } from "#mesh/protocol/replica/writer";
import { Links } from "./links.ts";
import { isSealed, Names, sealOf, sha256 } from "./names.ts";
import type { Body } from "./protocol.ts";
import type { Setting } from "./settings.ts";
import type { Timing } from "./timing.ts";

/** A node writes this key if it has written nothing else for a while, to show that it is online. */
const ALIVE_KEY = "alive";
const ALIVE_MS: Millis = 4 * SECOND_MS;
/** After this time without an entry, a node counts as silent and is dialled. */
const SILENT_MS: Millis = 7 * SECOND_MS;

export interface MeshOptions {
  readonly self: string;
  readonly nodes: readonly string[];
  readonly setting: Setting;
  readonly timing: Timing;
  readonly random: Random;
  send(to: string, body: Body): void;
}

/** The daemon's own protocol code on Maelstrom's network. */
export class Mesh {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly overlay: Overlay;
  private readonly writer: EntryWriter;
  private readonly links: Links;
  private readonly names: Names;
  private readonly heardMs = new Map<NodeId, Millis>();
  private readonly queue: OverlayEvent[] = [];
  private draining = false;
  private wroteMs: Millis = 0;
  private wakeAtMs: Millis = Number.POSITIVE_INFINITY;
  private cancelWake: () => void = () => {};

  constructor(private readonly options: MeshOptions) {
    const { self: name, nodes, setting, timing, random, send } = options;
    this.names = new Names([name, ...nodes]);
    const table = new IdentityTable();
    const self = this.names.idOf(name) as NodeId;
    this.self = self;
    this.replica = new Replica({ hash: sha256, verify: isSealed, admit: () => true });
    this.writer = new EntryWriter(this.replica, {
      self,
      credential: utf8("member"),
      boot: toHex(sha256(utf8(`${name} ${randomInt(random, 2 ** 48)}`)).subarray(0, 8)),
      moved: false,
      random,
      codec: createEntryCodec(table),
      sign: (body) => sealOf(self, body),
      carryOver: () => undefined,
      reserved: 0,
      reserve: () => {},
    });
    this.overlay = new Overlay({
      self,
      addresses: () => [],
      replica: this.replica,
      parameters: setting.parameters,
      random,
      clock: { wallMs: timing.wallMs, monotonicMs: timing.nowMs },
      silentNodes: (nowMs) => this.silent(nowMs),
    });
    this.links = new Links({
      self: name,
      names: this.names,
      codec: createFrameCodec(table),
      timing,
      random,
      batchMs: setting.batchMs,
      send,
      happened: (event) => this.happened(event),
    });
  }

  /** Starts to connect to the other nodes. */
  start(): void {
    const { timing } = this.options;
    const nowMs = timing.nowMs();
    for (const id of this.names.all()) this.heardMs.set(id, nowMs);
    this.happened({ type: "written", entries: this.writer.begin(nowMs, timing.wallMs()) });
    for (const id of this.names.all()) {
      if (id !== this.self) this.happened({ type: "hint", peer: { id, addresses: [] } });
    }
    this.writeAlive();
  }

  /** True if this node has an entry of every other node. */
  isWhole(): boolean {
    return this.names.all().every((id) => this.replica.state(id) !== undefined);
  }

  /** Writes a key of this node. */
  write(key: string, value: Uint8Array): void {
    const { timing } = this.options;
    this.wroteMs = timing.nowMs();
    const entries = this.writer.write(key, value, this.wroteMs, timing.wallMs());
    this.happened({ type: "written", entries });
  }

  /** Handles a message from another node. */
  receive(from: string, body: Body): void {
    this.links.receive(from, body);
  }

  private happened(event: OverlayEvent): void {
    this.queue.push(event);
    if (this.draining) return;
    this.draining = true;
    for (let next = this.queue.shift(); next !== undefined; next = this.queue.shift()) {
      const nowMs = this.options.timing.nowMs();
      for (const effect of this.overlay.handle(next, nowMs)) this.perform(effect, nowMs);
    }
    this.draining = false;
    this.wakeLater();
  }

  private perform(effect: OverlayEffect, nowMs: Millis): void {
    if (effect.type === "send") this.links.send(effect.to, effect.message);
    else if (effect.type === "dial") this.links.dial(effect.peer.id);
    else if (effect.type === "close") this.links.close(effect.peer);
    else if (effect.type === "deliver") {
      for (const { origin } of effect.entries) this.heardMs.set(origin, nowMs);
    }
  }

  private wakeLater(): void {
    const { timing } = this.options;
    const nowMs = timing.nowMs();
    const atMs = Math.max(nowMs + 1, this.overlay.wakeAtMs());
    if (this.wakeAtMs > nowMs && this.wakeAtMs <= atMs) return;
    this.cancelWake();
    this.wakeAtMs = atMs;
    this.cancelWake = timing.after(atMs - nowMs, () => {
      this.wakeAtMs = Number.POSITIVE_INFINITY;
      this.happened({ type: "wake" });
    });
  }

  private writeAlive(): void {
    const { timing } = this.options;
    const quietMs = timing.nowMs() - this.wroteMs;
    if (quietMs >= ALIVE_MS) this.write(ALIVE_KEY, utf8("1"));
    timing.after(quietMs >= ALIVE_MS ? ALIVE_MS : ALIVE_MS - quietMs, () => this.writeAlive());
  }

  private silent(nowMs: Millis): readonly NodeId[] {
    const lost = [...this.heardMs].filter(([, heardMs]) => nowMs - heardMs > SILENT_MS);
    return lost.map(([id]) => id).filter((id) => id !== this.self);
  }
}
