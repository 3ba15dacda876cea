import type * as v from "valibot";
import type { ProblemAudience } from "#base/problems/order";
import type { FeatureContext } from "./feature.ts";

/**
 * Documents that `/v1/live` keeps up to date in open pages. `T` is the running feature. The list is
 * read again after a change of a table that names it, and every few seconds.
 */
export interface LiveList<T = unknown, Item extends object = object> {
  /** Its field in the messages. */
  readonly name: string;
  /** The schema of one document. */
  readonly schema: v.GenericSchema;
  /** An item that is the same object as before counts as unchanged. */
  read(feature: T, context: FeatureContext): readonly Item[];
  /** Identifies an item. Without it, messages have one document in place of a list. */
  keyOf?(item: Item): string;
  /** The document that a reader gets. Default: the item itself. */
  documentOf?(item: Item, reader: ProblemAudience): object;
  /** Fields that change all the time. A change of these alone is not sent. */
  readonly restless?: readonly string[];
  /** Seconds since the item was confirmed, if readers want to hear of each new confirmation. */
  ageS?(item: Item): number | undefined;
  /** Whether a reader may get an item. Default: everybody who may open the socket. */
  isFor?(reader: ProblemAudience, item: Item): boolean;
  /** Other lists, whose changes change this one too. */
  readonly changesWith?: readonly string[];
  /** Its feature runs only on some Pis. The snapshots of the others lack the list. */
  readonly isOptional?: true;
  /** Expensive to read, so it waits while all readers show only some items of a list. */
  readonly isCostly?: true;
  /** Whether a change can wait for readers that don't show the item. Only one list may have it. */
  canWait?(before: Item, after: Item, isSame: (left: unknown, right: unknown) => boolean): boolean;
}

export function liveList<T, Item extends object>(list: LiveList<T, Item>): LiveList<T> {
  return list;
}
