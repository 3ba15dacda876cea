import type { Kind } from "../base/readings/kind.ts";
import { nameOfRoomKey } from "../base/text/room-name.ts";
import { visibleText } from "../base/text/visible-text.ts";
import type { Delivery } from "./delivery.ts";

/** An announcement, sent once for the whole mesh. */
export interface Notification {
  /** The same for each attempt, so that the receiver can ignore duplicates. */
  readonly id: string;
  readonly room: string;
  readonly roomName?: string | undefined;
  readonly kind: Kind;
  readonly text: string;
  /** The reading that caused it, if it is known. */
  readonly value?: number | boolean;
  readonly unit?: string;
  /** The name of the node that sends it. */
  readonly node: string;
  /** By the clock of this node, for people only. */
  readonly atWallMs: number;
}

/** Sends notifications to one destination outside the mesh. */
export interface Sender {
  /** The same on all nodes that have the destination configured. Undefined until it is known. */
  id(): string | undefined;
  /** Type and host for people, without the path or secrets. */
  readonly name: string;
  /** Never rejects. */
  send(message: Notification): Promise<Delivery>;
}

/** A destination with the rooms and kinds that are announced there. An empty list means all. */
export interface Notifier extends Sender {
  readonly rooms: readonly string[];
  readonly kinds: readonly Kind[];
}

/** The text for people, in one line. */
export function lineOf({ room, roomName, text }: Notification): string {
  return visibleText(`${roomName ?? nameOfRoomKey(room)}: ${text}`);
}

/** The JSON for programs. */
export function documentOf(message: Notification): string {
  const { id, room, kind, text, value, unit, node, atWallMs } = message;
  const at = new Date(atWallMs).toISOString();
  return JSON.stringify({ type: "advice", id, room, kind, text, value, unit, node, at });
}
