import { cutToBytes } from "#base/bytes/bytes";
import type { Severity } from "#base/problems/order";
import type { Kind } from "#base/readings/kind";
import { nameOfRoomKey } from "#base/text/room-name";
import { visibleText } from "#base/text/visible-text";
import type { Delivery } from "./delivery.ts";

/** The content of a message. Only an `info` alert has a room and a kind. */
export interface Content {
  readonly type: "alert" | "solved" | "report" | "test";
  /** The severity of the alerts that began or were solved. */
  readonly severity?: Severity;
  readonly text: string;
  readonly room?: string;
  readonly roomName?: string | undefined;
  readonly kind?: Kind;
  /** The reading that raised the alert, if it is known. */
  readonly value?: number | boolean | undefined;
  readonly unit?: string | undefined;
  /** The causes of the alerts that began or were solved. */
  readonly causes?: readonly string[];
}

/** An announcement, sent once for the whole mesh. */
export interface Notification extends Content {
  /** The same for each attempt, so that the receiver can ignore duplicates. */
  readonly id: string;
  /** The name of the node that sends it. */
  readonly node: string;
  /** By the clock of this node, for people only. */
  readonly atWallMs: number;
  /** One of the sender's `recipients`. A test has none, and goes to all of them. */
  readonly recipient?: string | undefined;
}

/** Sends notifications to one destination outside the mesh. */
export interface Sender {
  /** The same on all nodes that have the destination configured. Undefined until it is known. */
  id(): string | undefined;
  /** Type and host for people, without the path or secrets. */
  readonly name: string;
  /** The chat through which it sends, such as "slack". */
  readonly chat?: string;
  /**
   * Addresses that each get their own messages, with their own records of what was sent. A wrong
   * address then neither holds up the others nor makes them get a message twice.
   */
  readonly recipients?: readonly string[];
  /** Never rejects. */
  send(message: Notification): Promise<Delivery>;
}

/** A destination with the rooms and kinds that are announced there. An empty list means all. */
export interface Notifier extends Sender {
  readonly events: readonly (Severity | "report")[];
  readonly rooms: readonly string[];
  readonly kinds: readonly Kind[];
}

/** ntfy turns more than 4,096 bytes into an attachment. */
const TEXT_BYTES_MAX = 3_000;

/** Whether a message should get a high priority, at destinations that have priorities. */
export function isUrgent({ type, severity }: Content): boolean {
  return type === "alert" && severity === "critical";
}

export function textOf({ room, roomName, text }: Content): string {
  if (room === undefined) return cutToBytes(text, TEXT_BYTES_MAX);
  return `${harmless(roomName ?? nameOfRoomKey(room))}: ${visibleText(text)}`;
}

/**
 * A line that may have come from any Pi, without mentions, tags, links or URLs, which can contain a
 * secret. A webhook may lead to any chat, so escaping for one of them is not enough.
 */
export function harmless(line: string): string {
  return visibleText(line)
    .replace(/\w+:\/\/\S+/g, "(address)")
    .replace(/[@<](?! )|\](?=\()/g, "$& ");
}

/** The JSON for programs. */
export function documentOf(message: Notification): string {
  const { type, severity, id, room, kind, text, value, unit, causes, node, atWallMs } = message;
  const at = new Date(atWallMs).toISOString();
  return JSON.stringify({ type, severity, id, room, kind, text, value, unit, causes, node, at });
}
