// Live lists are how a feature pushes data to open dashboards. The feature only declares how to
// read the list, and `src/api` sends the changes over the `/v1/live` WebSocket.
//
// A "reader" is a client of that socket. It can tell the Pi which rooms it is showing, so that less
// urgent updates can be delayed.

import type * as v from "valibot";
import type { Audience } from "#base/problems/audience";
import type { Entry } from "#mesh/protocol/replica/entry";
// biome-ignore lint/suspicious/noImportCycles: The context's type lists all features.
import type { FeatureContext } from "./feature.ts";

/**
 * A list of documents that `/v1/live` keeps up to date in open dashboards. The list is read again
 * every few seconds, and whenever a table that names it in `lists` changes. `T` is the running
 * feature.
 */
export interface LiveList<T = unknown, Item extends object = object> {
  /** The name of the field that holds this list in the socket's messages. */
  readonly name: string;
  /** The schema of one document. */
  readonly schema: v.GenericSchema;
  /**
   * Returns the current items. An item that is the same object as before is treated as unchanged.
   */
  read(feature: T, context: FeatureContext): readonly Item[];
  /** Returns an item's unique key. If omitted, messages contain one document instead of a list. */
  keyOf?(item: Item): string;
  /** Converts an item into the document that a reader receives. The default is the item itself. */
  documentOf?(item: Item, reader: Audience): object;
  /** Fields that change constantly. An item isn't sent again if only these fields have changed. */
  readonly ignoredFields?: readonly string[];
  /**
   * Returns the item's age in seconds. If this is defined, an item is also sent again when its age
   * starts over, because it was confirmed without changing.
   */
  ageS?(item: Item): number | undefined;
  /**
   * Whether a reader is allowed to see an item. By default, everyone who can open the socket is.
   */
  isFor?(reader: Audience, item: Item): boolean;
  /** The names of other lists. Whenever one of them changes, this list is read again too. */
  readonly changesWith?: readonly string[];
  /** Whether a new entry changes this list, even though its table doesn't name the list. */
  isChangedBy?(entry: Entry, context: FeatureContext): boolean;
  /** Lets an entry that only concerns a few items be handled without reading the whole list. */
  readonly parts?: ListParts<T, Item>;
  /** Set this if the feature only runs on some Pis. The other Pis omit the list from snapshots. */
  readonly isOptional?: true;
  /**
   * Set this if the list is expensive to read. Reading it is then postponed for a limited time,
   * unless some reader is showing all rooms.
   */
  readonly isCostly?: true;
  /**
   * Whether a change can be delayed for readers that aren't showing the item. Only one list may
   * define this method, and that is the list of rooms.
   */
  canWait?(before: Item, after: Item, isSame: (left: unknown, right: unknown) => boolean): boolean;
}

/**
 * Reads single items of a live list, which never removes an item. The list must only depend on the
 * tables that name it, so it can't have `changesWith` or `isChangedBy`.
 */
interface ListParts<T, Item extends object> {
  /** Returns the keys of the only items that an entry can change, or none if that is unknown. */
  keysOf(entry: Entry, context: FeatureContext): readonly string[];
  read(feature: T, keys: ReadonlySet<string>): readonly Item[];
  /** The whole list is read if this returns another object than at the last reading. */
  basisOf(context: FeatureContext): object;
}

/**
 * Declares a live list, for the `live` array of a feature. It returns its argument unchanged, and
 * only exists so that TypeScript infers the item type for `keyOf` and the other methods.
 *
 * @example
 * const actuatorList = liveList({
 *   name: "actuators",
 *   schema: actuatorSchema,
 *   read: ({ actuators }: Control) => actuators.all().map(actuatorDocument),
 *   keyOf: ({ actuator }) => actuator,
 *   ignoredFields: ["since"],
 * });
 */
export function liveList<T, Item extends object>(list: LiveList<T, Item>): LiveList<T> {
  return list;
}
