// Tracks changes to the features' live lists, and builds the messages for the live socket (see
// `live.ts`). A "reader" is a client of that socket, usually a dashboard.
//
// The board has a version number, which increases whenever a list is read again and has changed.
// Each item records the version at which it last changed. For each reader, it is therefore enough
// to store the last version that it was sent. When the reader is ready again, it gets everything
// newer, so a slow reader never builds up a queue.
//
// One list, that of the rooms, is "selectable": a reader can say which of its items are on screen.
// Slow changes to the other items, such as a new CO₂ reading, are then postponed for that reader.
// Every other change is "urgent". See `live-interest.ts`.

import { deleteWhere } from "#base/maps";
import type { Audience } from "#base/problems/audience";
import type { Millis } from "#base/time/time";
import { SECOND_MS } from "#base/time/time";
import { type ChangeListener, type FeatureContext, redactFor } from "#feature/feature";
import type { LiveList } from "#feature/live-list";
import type { ItemChange, LiveInterest } from "./live-interest.ts";

/** If an item's age drops by no more than this, the cause is rounding, not a new confirmation. */
const AGE_TOLERANCE_MS = 1_000;

/**
 * With "content", an item only counts as changed if its content differs. With "ages", it also
 * counts as changed if its age has dropped. The age is the time since the item was last
 * "confirmed", such as the time since a Pi was last heard from. "affected" works like "content",
 * but may skip the items that no entry passed to `markAffected` can have changed.
 */
export type ComparisonMode = "affected" | "content" | "ages";

/** The parameters for comparing a list with its previous contents. */
interface Comparison {
  /** The version that changed items are given. */
  readonly version: number;
  readonly nowMs: Millis;
  /** What counts as a change. */
  readonly mode: ComparisonMode;
}

/** A message of the live socket: its `type`, the lists by name, and the removed keys in `gone`. */
type Message = Record<string, unknown>;

interface Item {
  /** The item as its feature returned it, before it is converted into a document. */
  source: object;
  readonly version: number;
  /** The version of the last change that must also be sent to readers that don't show the item. */
  readonly urgentVersion: number;
  /** When the item was last confirmed, as far as readers have been told. NaN if it has no age. */
  readonly confirmedMs: Millis;
}

type NewEntries = Parameters<ChangeListener>[2];

/** Decides whether to send an item. */
type Filter = (key: string, change: ItemChange) => boolean;

const isChanged: Filter = (_, change) => change !== "none";

/** The items of one live list by key, with the keys that were removed. */
class DocumentList {
  private readonly items = new Map<string, Item>();
  /** The items that were removed, each with the version of its removal. */
  private readonly gone = new Map<string, Pick<Item, "source" | "version">>();
  /** Fields such as `uptime_s`, which change constantly and so don't count as a change. */
  private readonly ignoredFields: ReadonlySet<string>;
  /** The keys of the items that may have changed since the list was last read. */
  private outdated: Set<string> | "all" = "all";
  /** The result of the list's `basisOf` when it was last read. */
  private basis: object | undefined;
  readonly list: LiveList;
  private readonly feature: unknown;
  private readonly context: FeatureContext;

  constructor(list: LiveList, feature: unknown, context: FeatureContext) {
    this.list = list;
    this.feature = feature;
    this.context = context;
    this.ignoredFields = new Set(list.ignoredFields);
  }

  get size(): number {
    return this.items.size;
  }

  /** Notes which items these entries can have changed. Without any entry, all of them can have. */
  markOutdated(entries: NonNullable<NewEntries>): void {
    const { outdated, context } = this;
    const { name, parts } = this.list;
    if (outdated === "all") return;

    const keys = entries
      .filter(({ key }) => context.mesh.tables.of(key)?.lists.includes(name))
      .map((entry) => parts?.keysOf(entry, context) ?? []);
    if (keys.length === 0 || keys.some(({ length }) => length === 0)) this.outdated = "all";
    else for (const key of keys.flat()) outdated.add(key);
  }

  /** Reads the list again. Returns whether something has to be sent. */
  update(comparison: Comparison): boolean {
    const { outdated, basis } = this;
    const { parts } = this.list;
    this.outdated = parts === undefined ? "all" : new Set();
    this.basis = parts?.basisOf(this.context);
    const isPartial = comparison.mode === "affected" && outdated !== "all" && basis === this.basis;
    if (parts && isPartial) return this.store(parts.read(this.feature, outdated), comparison);

    const sources = this.read();
    const hasChanged = this.store(sources, comparison);
    return this.removeMissing(sources, comparison) || hasChanged;
  }

  private read(): readonly object[] {
    return this.list.read(this.feature, this.context);
  }

  /** Stores these items. Returns whether any of them has changed. */
  private store(sources: readonly object[], { version, nowMs, mode }: Comparison): boolean {
    // A list without `keyOf` has a single item, which is stored under the empty key.
    const { keyOf = () => "", ageS, canWait } = this.list;

    let changed = false;
    for (const source of sources) {
      const key = keyOf(source);
      const previous = this.items.get(key);
      if (previous?.source === source) continue;

      const confirmedMs = nowMs - (ageS?.(source) ?? Number.NaN) * SECOND_MS;
      const isNewlyConfirmed =
        mode === "ages" && confirmedMs - (previous?.confirmedMs ?? 0) > AGE_TOLERANCE_MS;
      if (previous !== undefined && !isNewlyConfirmed && this.isSame(previous.source, source)) {
        previous.source = source;
        continue;
      }

      const isSlow =
        previous !== undefined && canWait?.(previous.source, source, this.isSame) === true;
      const urgentVersion = isSlow ? previous.urgentVersion : version;
      this.items.set(key, { source, confirmedMs, version, urgentVersion });
      this.gone.delete(key);
      changed = true;
    }
    return changed;
  }

  /** Removes the items that aren't among these. Returns whether there were any. */
  private removeMissing(sources: readonly object[], { version }: Comparison): boolean {
    // Every current item is already stored, so equal sizes mean that nothing was removed.
    if (this.items.size === sources.length) return false;

    const { keyOf = () => "" } = this.list;
    let changed = false;
    const present = new Set(sources.map(keyOf));
    for (const [key, { source }] of this.items) {
      if (present.has(key)) continue;
      this.items.delete(key);
      this.gone.set(key, { source, version });
      changed = true;
    }
    return changed;
  }

  /** Returns all current items that the audience may see. */
  allFor(audience: Audience): readonly object[] {
    return this.read().filter((source) => this.isFor(audience, source));
  }

  /** Converts items into the value of this list's field in a message, redacted for the audience. */
  toMessageField(sources: readonly object[], audience: Audience): unknown {
    const { keyOf, documentOf } = this.list;
    const documents =
      documentOf === undefined ? sources : sources.map((source) => documentOf(source, audience));
    return redactFor(audience, keyOf === undefined ? documents[0] : documents, this.context);
  }

  /** Returns the items that `shouldSend` selects, given how each has changed after `version`. */
  since(version: number, shouldSend: Filter, audience: Audience): readonly object[] {
    const sources: object[] = [];
    for (const [key, item] of this.items) {
      if (!this.isFor(audience, item.source)) continue;
      if (shouldSend(key, classifyChange(item, version))) sources.push(item.source);
    }
    return sources;
  }

  /** Returns the keys of the items that were removed after `version`. */
  goneSince(version: number, audience: Audience): readonly string[] {
    return [...this.gone]
      .filter(([, removal]) => removal.version > version && this.isFor(audience, removal.source))
      .map(([key]) => key);
  }

  /** Deletes removed keys that all readers know about. */
  prune(oldestVersion: number): void {
    deleteWhere(this.gone, (removal) => removal.version <= oldestVersion);
  }

  private isFor(audience: Audience, source: object): boolean {
    return this.list.isFor?.(audience, source) ?? true;
  }

  /** Compares plain objects and arrays deeply, ignoring the fields that change constantly. */
  private readonly isSame = (left: unknown, right: unknown): boolean => {
    if (Object.is(left, right)) return true;
    if (!isObject(left) || !isObject(right)) return false;
    const keys = Object.keys(left);
    if (keys.length !== Object.keys(right).length) return false;
    return keys.every(
      (key) => key in right && (this.ignoredFields.has(key) || this.isSame(left[key], right[key])),
    );
  };
}

/** Returns how an item has changed after `version`. */
function classifyChange(item: Item, version: number): ItemChange {
  if (item.version <= version) return "none";
  return item.urgentVersion > version ? "urgent" : "slow";
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

/** Holds the newest items of all live lists, each with the version at which it last changed. */
export class LiveBoard {
  version = 0;
  /** The names of all lists. */
  readonly names: ReadonlySet<string>;
  /** The names of the lists that are expensive to read. */
  readonly costly: readonly string[];
  /** The list whose items a reader can choose to show or not. In practice, these are the rooms. */
  readonly selectableList: DocumentList | undefined;
  private readonly lists: readonly DocumentList[];
  private readonly context: FeatureContext;

  constructor(context: FeatureContext) {
    this.context = context;
    this.lists = [...context.features].flatMap(([{ live = [] }, feature]) =>
      live.map((list) => new DocumentList(list, feature, context)),
    );
    this.names = new Set(this.lists.map(({ list }) => list.name));
    this.costly = this.lists.filter(({ list }) => list.isCostly).map(({ list }) => list.name);
    this.selectableList = this.lists.find(({ list }) => list.canWait !== undefined);
  }

  /** Notes new entries, whose tables have named these lists. Returns the lists to read again. */
  markAffected(names: ReadonlySet<string>, entries: NewEntries = []): readonly string[] {
    const isAffected = ({ name, changesWith = [], isChangedBy }: LiveList) =>
      names.has(name) ||
      changesWith.some((other) => names.has(other)) ||
      (isChangedBy !== undefined && entries.some((entry) => isChangedBy(entry, this.context)));
    const affected = this.lists.filter(({ list }) => isAffected(list));
    for (const documents of affected) documents.markOutdated(entries);
    return affected.map(({ list }) => list.name);
  }

  /** Reads these lists again. Returns whether something changed. */
  refresh(names: ReadonlySet<string>, nowMs: Millis, mode: ComparisonMode = "content"): boolean {
    const comparison: Comparison = { version: this.version + 1, nowMs, mode };
    const due = this.lists.filter(({ list }) => names.has(list.name));
    // Use `map` first, because `some` alone wouldn't update the lists after the first change.
    const changed = due.map((documents) => documents.update(comparison)).some(Boolean);
    if (changed) this.version = comparison.version;
    return changed;
  }

  snapshot(audience: Audience): Message {
    const message: Message = { type: "snapshot" };
    for (const documents of this.lists) {
      message[documents.list.name] = documents.toMessageField(documents.allFor(audience), audience);
    }
    return message;
  }

  /**
   * Returns the keys of the items in `selectableList` that a reader is due to get now. The reader's
   * `interest` remembers the changes that have to wait.
   */
  takeShownItems(
    version: number,
    audience: Audience,
    interest: LiveInterest,
    nowMs: Millis,
  ): ReadonlySet<string> {
    const { selectableList } = this;
    if (selectableList === undefined) return new Set();

    const { keyOf = () => "" } = selectableList.list;
    const due = selectableList.since(
      version,
      (key, change) => interest.take(key, change, nowMs),
      audience,
    );
    interest.forget(selectableList.goneSince(version, audience));
    return new Set(due.map(keyOf));
  }

  /**
   * Returns a message with the changes after `version`, leaving out unchanged lists. `shownItems`
   * is the result of `takeShownItems`. Without it, every changed item is included.
   */
  changesSince(version: number, audience: Audience, shownItems?: ReadonlySet<string>): Message {
    const message: Message = { type: "change" };
    const gone: Record<string, readonly string[]> = {};
    for (const documents of this.lists) {
      const shouldSend: Filter =
        documents === this.selectableList && shownItems ? (key) => shownItems.has(key) : isChanged;
      const sources = documents.since(version, shouldSend, audience);
      if (sources.length > 0)
        message[documents.list.name] = documents.toMessageField(sources, audience);

      const keys = documents.goneSince(version, audience);
      if (keys.length > 0) gone[documents.list.name] = keys;
    }

    return Object.keys(gone).length > 0 ? { ...message, gone } : message;
  }

  /** Deletes data that no reader needs, because all have at least this version. */
  prune(oldestVersion: number): void {
    for (const documents of this.lists) documents.prune(oldestVersion);
  }
}
