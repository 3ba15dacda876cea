// Reduces the traffic on the live socket. A client ("reader") can send a message that lists the
// rooms it is showing. Slowly changing values of all other rooms are then sent only once a minute.

import * as v from "valibot";
import { MINUTE_MS, type Millis } from "#base/time/time";

/** How long slow changes are held back for an item that the reader isn't showing. */
export const UNSHOWN_MS = MINUTE_MS;

/** A message such as `{"type":"show","rooms":["lab"]}`. */
const showMessage = v.pipe(v.string(), v.parseJson(), v.looseObject({ type: v.literal("show") }));
const shownKeys = v.optional(v.array(v.string()));

/**
 * How an item has changed since the reader was last updated. "slow" means that only slowly changing
 * values, such as CO₂, are different. Any other change is "urgent".
 */
export type ItemChange = "none" | "slow" | "urgent";

/** Tracks which items one reader is showing, and which changes are being held back from it. */
export class LiveInterest {
  /** The keys of the items that the reader is showing, or undefined if it shows all of them. */
  private shown: ReadonlySet<string> | undefined;
  /** The items with unsent changes, and when to send each. */
  private readonly postponed = new Map<string, Millis>();
  private readonly list: string;

  /** `list` is the message's field with the keys of the shown items, such as "rooms". */
  constructor(list: string) {
    this.list = list;
  }

  get showsAll(): boolean {
    return this.shown === undefined;
  }

  /** Handles a message from the reader. Ignores unknown messages, which a newer page may send. */
  receive(text: string): void {
    const { success, output } = v.safeParse(showMessage, text);
    if (!success) return;

    // A message without a list of keys means that the reader shows everything.
    const keys = output[this.list];
    if (v.is(shownKeys, keys)) this.shown = keys && new Set(keys);
  }

  /** Whether a postponed change is due, because it has waited long enough or its item is shown. */
  hasDue(nowMs: Millis): boolean {
    for (const item of this.postponed.keys()) if (this.isDue(item, nowMs)) return true;
    return false;
  }

  /**
   * Returns true if the caller must send the item now, and then treats the item as sent. A slow
   * change is always postponed first, but it is due immediately if the reader is showing the item.
   */
  take(item: string, change: ItemChange, nowMs: Millis): boolean {
    if (change === "slow" && !this.postponed.has(item))
      this.postponed.set(item, nowMs + UNSHOWN_MS);
    if (change !== "urgent" && !this.isDue(item, nowMs)) return false;
    this.postponed.delete(item);
    return true;
  }

  /** Discards the postponed changes of items that no longer exist. */
  forget(items: readonly string[]): void {
    for (const item of items) this.postponed.delete(item);
  }

  private isDue(item: string, nowMs: Millis): boolean {
    const dueMs = this.postponed.get(item);
    if (dueMs === undefined) return false;

    const isShown = this.shown === undefined || this.shown.has(item);
    return isShown || dueMs <= nowMs;
  }
}
