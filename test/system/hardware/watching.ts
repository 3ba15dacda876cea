import { WebSocket } from "ws";
import type { Kind } from "#base/readings/kind";
import type { LiveMessage } from "#client/live-messages";
import type { RoomDocument, RoomReadingDocument } from "#office/rooms/schemas";

const POLL_MS = 100;

/** Waits until `poll` returns something, and returns it. */
export async function until<T>(
  poll: () => Promise<T | undefined | false>,
  limitMs: number,
  what: () => string,
): Promise<T> {
  const endMs = performance.now() + limitMs;
  for (;;) {
    const found = await poll();
    if (found !== undefined && found !== false) return found;
    if (performance.now() > endMs) throw new Error(`Gave up waiting for ${what()}`);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/** A document of a node's API, or undefined if there is no answer. */
export async function get<T>(url: string): Promise<T | undefined> {
  try {
    const response = await fetch(url);
    return response.ok ? ((await response.json()) as T) : undefined;
  } catch {
    return undefined;
  }
}

/** Reads `/v1/live` and keeps the latest readings of each room. */
export class LiveReader {
  private readonly rooms = new Map<string, RoomDocument>();
  private readonly socket: WebSocket;
  private poll = () => {};

  private constructor(url: string) {
    this.socket = new WebSocket(`${url.replace(/^http/, "ws")}/v1/live`);
    this.socket.on("message", (data) => {
      const message = JSON.parse(String(data)) as LiveMessage;
      for (const room of message.rooms ?? []) this.rooms.set(room.room, room);
      this.poll();
    });
  }

  static open(url: string): Promise<LiveReader> {
    const reader = new LiveReader(url);
    return new Promise((resolve, reject) => {
      reader.socket.once("open", () => resolve(reader));
      reader.socket.once("error", reject);
    });
  }

  reading(room: string, kind: Kind): RoomReadingDocument | undefined {
    return this.rooms.get(room)?.readings[kind];
  }

  /** Resolves as soon as the node sends the value. Throws after the limit. */
  value(room: string, kind: Kind, value: number | boolean, limitMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const fail = () => {
        const now = JSON.stringify(this.reading(room, kind));
        reject(new Error(`${room} ${kind} did not become ${value}, it is ${now}`));
      };
      const limit = setTimeout(fail, limitMs);
      this.poll = () => {
        if (this.reading(room, kind)?.value !== value) return;
        this.poll = () => {};
        clearTimeout(limit);
        resolve();
      };
      this.poll();
    });
  }

  close(): void {
    this.socket.terminate();
  }
}

export interface Spread {
  readonly median: number;
  readonly p95: number;
  readonly worst: number;
}

export function spreadOf(samples: readonly number[]): Spread {
  const sorted = [...samples].sort((left, right) => left - right);
  const at = (share: number) => sorted[Math.floor(share * (sorted.length - 1))] ?? Number.NaN;
  return { median: at(0.5), p95: at(0.95), worst: at(1) };
}

export function spreadText({ median, p95, worst }: Spread): string {
  const [first, second, third] = [median, p95, worst].map((ms) => Math.round(ms));
  return `median ${first} ms, 95 % ${second} ms, worst ${third} ms`;
}
