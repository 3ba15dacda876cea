// A single-writer table holds what each Pi reports about itself, such as its readings or its
// connections. Every Pi writes only its own rows and can read everyone's, so there are no conflicts
// to resolve. For data that any Pi can change, use `lww-map.ts` instead.
//
// A row is replicated as an encoded entry, and a deleted row as a tombstone, which is an entry
// without a value. An `OriginState` holds all entries of one Pi, their origin.

import { bytes, type Field, mapped, type RecordCodec } from "#base/bytes/tlv";
import { keyOfNodeId, type NodeId, nodeIdOfKey } from "#base/id";
import { brieflyPer, oncePer } from "#base/once-per";
import { ok, type Result } from "#base/result";
import type { WriteRefusal } from "#base/service";
import type { Millis } from "#base/time/time";
import type { Entry } from "../protocol/replica/entry.ts";
import type { HeldEntry, OriginState } from "../protocol/replica/origin-state.ts";
import type { Replica } from "../protocol/replica/replica.ts";
import type { Durability } from "../store/port.ts";
import {
  type EncodedRow,
  KeyedTable,
  type Table,
  type TableDeclaration,
  type WriteContext,
} from "./table.ts";

/** A predicate on values. `true` means that all values pass, which avoids decoding them. */
type ValueTest<V> = true | ((value: V) => boolean);

/**
 * The options of a table. With `usesReserve`, a Pi can write to it even when its storage quota is
 * used up. `kept` returns the copies to write when a Pi is removed, so that its rows survive.
 */
export interface SingleWriterTableDeclaration<K, V>
  extends TableDeclaration<K>,
    Pick<Table, "usesReserve" | "growsWhenFull" | "kept"> {
  /** The binary encoding of a value, which defines its fields and their limits. */
  readonly record: Pick<RecordCodec<V>, "encode" | "decode">;
  /**
   * A "durable" write is on disk when the call returns. The default is "batched", which saves the
   * write a little later.
   */
  readonly durability?: Durability;
  /**
   * Converts a stored value after a restart. Return undefined to drop the value. By default, values
   * are kept unchanged.
   */
  readonly afterRestart?: (value: NoInfer<V>) => NoInfer<V> | undefined;
  /**
   * For values that include their own age, returns the same value `moreMs` older. `moreMs` is an
   * integer.
   */
  readonly aged?: (value: NoInfer<V>, moreMs: Millis) => NoInfer<V>;
  /** Whether live lists can show this value with a short delay. By default, changes are urgent. */
  readonly isRoutine?: ValueTest<NoInfer<V>>;
  /** Whether saving this value to disk can wait for up to 15 minutes. By default, it can't. */
  readonly isSavedSeldom?: ValueTest<NoInfer<V>>;
  /**
   * Saves memory for values that change all the time and are rarely read. Their decoded form is
   * only cached briefly, so `get` and `rows` can return new objects. By default, each entry is
   * decoded only once.
   */
  readonly isKeptEncoded?: true;
}

/** One Pi's valid value for a key. */
export interface OwnRow<K, V> {
  readonly origin: NodeId;
  readonly key: K;
  readonly value: V;
}

/** A row together with its entry, and the entry's arrival time on this node's monotonic clock. */
export interface HeardRow<K, V> extends OwnRow<K, V> {
  readonly entry: Entry;
  readonly heardMs: Millis;
}

/**
 * Declares a single-writer table, in which each Pi writes only its own rows. Add the table to a
 * feature's `tables` to register it. When a Pi is removed, its rows are deleted too, unless the
 * declaration has `kept`.
 *
 * An encoded value can take up to 8 KiB, and a key up to 160 bytes including the table name.
 *
 * @example
 * const diskTable = singleWriterTable({
 *   name: "disk",
 *   key: singleKey,
 *   record: record({ freeBytes: uint(1) }), // 1 is the field number on the wire.
 * });
 *
 * // Publish this Pi's row.
 * diskTable.set(context, ONLY, { freeBytes: 2_000_000 });
 *
 * // Read one Pi's value, or the rows of all Pis.
 * diskTable.get(context.replica, context.self, ONLY); // { freeBytes: 2_000_000 }
 * const fullPis = diskTable
 *   .rows(context.replica)
 *   .filter(({ value }) => value.freeBytes === 0)
 *   .map(({ origin }) => origin);
 */
export function singleWriterTable<K, V>(
  declaration: SingleWriterTableDeclaration<K, V>,
): SingleWriterTable<K, V> {
  return new SingleWriterTable(declaration);
}

/** A map from a Pi and a key to a value. Invalid entries are skipped when reading. */
export class SingleWriterTable<K, V> extends KeyedTable<K> implements Table {
  readonly usesReserve: Table["usesReserve"];
  readonly growsWhenFull: Table["growsWhenFull"];
  readonly kept: Table["kept"];
  private readonly decodeOnce: (entry: EncodedRow) => OwnRow<K, V> | undefined;
  private readonly declaration: SingleWriterTableDeclaration<K, V>;

  constructor(declaration: SingleWriterTableDeclaration<K, V>) {
    super(declaration);
    this.declaration = declaration;
    this.usesReserve = declaration.usesReserve;
    this.growsWhenFull = declaration.growsWhenFull;
    this.kept = declaration.kept;

    const cachePer = declaration.isKeptEncoded ? brieflyPer : oncePer;
    this.decodeOnce = cachePer((entry: EncodedRow) => this.decode(entry));
  }

  /** Decodes an entry. Returns undefined if it is a tombstone, invalid or from another table. */
  read(entry: EncodedRow): OwnRow<K, V> | undefined {
    return this.has(entry.key) ? this.decodeOnce(entry) : undefined;
  }

  /**
   * Returns one Pi's value for a key, or undefined if it has none. The same object is returned
   * until the entry changes, unless the table sets `isKeptEncoded`.
   */
  get(replica: Replica, origin: NodeId, key: K): V | undefined {
    return this.valueIn(replica.state(origin), key);
  }

  /** Works like `get`, for callers that already have the Pi's `OriginState`. */
  valueIn(state: OriginState | undefined, key: K): V | undefined {
    const held = state?.held.get(this.entryKey(key));
    return held && this.decodeOnce(held.entry)?.value;
  }

  row(replica: Replica, origin: NodeId, key: K): HeardRow<K, V> | undefined {
    return this.toHeardRow(replica.get(origin, this.entryKey(key)));
  }

  rowsIn(state: OriginState | undefined): HeardRow<K, V>[] {
    const rows: HeardRow<K, V>[] = [];
    for (const key of state?.keys.of(this.name) ?? []) {
      const row = this.toHeardRow(state?.held.get(key));
      if (row !== undefined) rows.push(row);
    }
    return rows;
  }

  /** Returns one Pi's entries without decoding them. Some may be tombstones or invalid. */
  entriesIn(state: OriginState | undefined): HeldEntry[] {
    return [...(state?.keys.of(this.name) ?? [])].flatMap((key) => state?.held.get(key) ?? []);
  }

  /** Returns the keys of one Pi's rows without decoding their values, which may be invalid. */
  keysIn(state: OriginState | undefined): K[] {
    const keys: K[] = [];
    for (const { entry } of this.entriesIn(state)) {
      const key = entry.value && this.keyOf(entry.key);
      if (key !== undefined) keys.push(key);
    }
    return keys;
  }

  /** Returns the rows of all Pis, in no particular order. */
  rows(replica: Replica): HeardRow<K, V>[] {
    return [...replica.origins()].flatMap((state) => this.rowsIn(state));
  }

  /**
   * Writes this Pi's value for a key. The write is refused with status 409 if this Pi was removed
   * or is a clone, and 507 if the key or value exceeds the table's limits, the quota is used up,
   * or a durable write can't be saved. The row then keeps its previous value, so cut any list or
   * text that comes from outside before you write it.
   */
  set(
    context: WriteContext,
    key: K,
    value: V,
    durability = this.declaration.durability,
  ): Result<void, WriteRefusal> {
    return this.write(context, key, this.encode(value), durability ?? "batched");
  }

  /** Deletes this Pi's value for a key. Does nothing if it has none. */
  delete(context: WriteContext, key: K): Result<void, WriteRefusal> {
    // Peers may have returned rows that an earlier process of this Pi wrote. Merge them first, so
    // that the check below sees them.
    context.mesh.mergeFormerIncarnation();
    const held = context.replica.get(context.self, this.entryKey(key));
    if (held?.entry.value === undefined) return ok(undefined);
    return this.write(context, key, undefined, this.declaration.durability ?? "batched");
  }

  encode(value: V): Uint8Array {
    return this.declaration.record.encode(value);
  }

  isValid(entry: EncodedRow): boolean {
    return this.read(entry) !== undefined;
  }

  isRoutine(entry: Entry): boolean {
    return this.passes(this.declaration.isRoutine, entry);
  }

  isSavedSeldom(entry: Entry): boolean {
    return this.passes(this.declaration.isSavedSeldom, entry);
  }

  /** Applies the declaration's `afterRestart` to an encoded value. */
  carryOver(encoded: Uint8Array): Uint8Array | undefined {
    const { record, afterRestart } = this.declaration;
    if (afterRestart === undefined) return encoded;
    const stored = record.decode(encoded);
    const value = stored.ok ? afterRestart(stored.value) : undefined;
    return value === undefined ? undefined : record.encode(value);
  }

  /** Applies the declaration's `aged` to an encoded value. */
  aged(encoded: Uint8Array, ageMs: Millis): Uint8Array {
    const { record, aged } = this.declaration;
    if (aged === undefined) return encoded;
    const stored = record.decode(encoded);
    return stored.ok ? record.encode(aged(stored.value, Math.floor(ageMs))) : encoded;
  }

  private toHeardRow(held: HeldEntry | undefined): HeardRow<K, V> | undefined {
    const row = held && this.decodeOnce(held.entry);
    return (
      row && {
        origin: row.origin,
        key: row.key,
        value: row.value,
        entry: held.entry,
        heardMs: held.heardMs,
      }
    );
  }

  /**
   * Applies a predicate to an entry. Tombstones and invalid entries pass any declared predicate.
   */
  private passes(test: ValueTest<V> | undefined, entry: Entry): boolean {
    if (typeof test !== "function") return test === true;

    const row = this.read(entry);
    return row === undefined || test(row.value);
  }

  private decode(entry: EncodedRow): OwnRow<K, V> | undefined {
    const key = this.keyOf(entry.key);
    const stored = entry.value && this.declaration.record.decode(entry.value);
    if (key === undefined || !stored?.ok) return undefined;

    return { origin: entry.origin, key, value: stored.value };
  }
}

/** Declares a record field that holds a node ID, encoded as its 32-byte public key. */
export function nodeIdField(id: number): Field<NodeId, "one"> {
  return mapped(
    bytes(id, 32, 32),
    (node: NodeId) => keyOfNodeId(node) ?? new Uint8Array(32),
    nodeIdOfKey,
  );
}
