// The registry of all tables. The mesh only sees keys and bytes, so it looks up an entry's table
// here to find out how to treat the entry.

import type { NodeId } from "#base/id";
import type { Urgency } from "#base/service";
import type { Millis } from "#base/time/time";
import type { Entry } from "../protocol/replica/entry.ts";
import { tableNameOf } from "../protocol/replica/keys-by-table.ts";
import type { Redaction, Replica } from "../protocol/replica/replica.ts";
import { type AnyLwwMap, LwwMap } from "./lww-map.ts";
import type { Table, ToWrite } from "./table.ts";

/**
 * All tables of the program, and the rules for keys that follow from them. A key that belongs to no
 * known table may come from a newer version. Its entry is stored and forwarded unchanged, and is
 * deleted when its Pi is removed.
 */
export class TableSet {
  /**
   * Tells the replica which replaced values are private, and must therefore be erased on all Pis.
   */
  readonly redaction: Redaction;
  /** The last-writer-wins maps, which are the tables whose rows can be edited through any Pi. */
  readonly lwwMaps: readonly AnyLwwMap[];
  /** The LWW maps in which some keys hold a person's name or a secret. */
  readonly privateLwwMaps: readonly AnyLwwMap[];
  private readonly byName = new Map<string, Table>();
  readonly all: readonly Table[];

  /** Throws if two tables have the same name. */
  constructor(all: readonly Table[]) {
    this.all = all;
    for (const table of all) {
      if (this.byName.has(table.name)) throw new Error(`two tables are called ${table.name}`);
      this.byName.set(table.name, table);
    }
    this.lwwMaps = all.filter((table) => table instanceof LwwMap);
    this.privateLwwMaps = this.lwwMaps.filter(({ privateKeys }) => privateKeys);
    this.redaction = {
      isCausedBy: (key) => this.lwwMapOf(key)?.isPrivate(key) === true,
      covers: (entry, replica) => this.lwwMapOf(entry.key)?.isRedacted(entry, replica) === true,
    };
  }

  of(key: string): Table | undefined {
    return this.byName.get(tableNameOf(key));
  }

  /** Returns the table that a key belongs to, but only if that table is an LWW map. */
  lwwMapOf(key: string): AnyLwwMap | undefined {
    const table = this.of(key);
    return table instanceof LwwMap ? table : undefined;
  }

  /**
   * Returns the live lists, such as "rooms", that dashboards must receive again because of new
   * entries. A "routine" change may be sent with a short delay.
   */
  changeOf(entries: readonly Entry[]): { readonly lists: Set<string>; readonly urgency: Urgency } {
    const lists = new Set(entries.flatMap(({ key }) => this.of(key)?.lists ?? []));
    const isRoutine = entries.every((entry) => this.of(entry.key)?.isRoutine?.(entry));
    return { lists, urgency: isRoutine ? "routine" : "urgent" };
  }

  /** Returns false for a value that the readers of its table would skip as invalid. */
  isValid(entry: Entry): boolean {
    return entry.value === undefined || this.of(entry.key)?.isValid(entry) !== false;
  }

  /** Whether this node can write a key even when its normal quota is used up. */
  usesReserve(key: string): boolean {
    return this.of(key)?.usesReserve === true;
  }

  /** Whether this node can enlarge an existing entry even when its normal quota is used up. */
  growsWhenFull(key: string): boolean {
    return this.of(key)?.growsWhenFull === true;
  }

  /** Returns the value to rewrite after a restart, or undefined to drop the key. */
  carryOver(key: string, value: Uint8Array): Uint8Array | undefined {
    const table = this.of(key);
    return table?.carryOver === undefined ? value : table.carryOver(value);
  }

  /** Returns the value to rewrite after `ageMs`. Only values that include their age change. */
  aged(key: string, value: Uint8Array, ageMs: Millis): Uint8Array {
    return this.of(key)?.aged?.(value, ageMs) ?? value;
  }

  /** Merges this Pi's concurrent entries for one key. Returns undefined if one of them should win. */
  mergeForks(entries: readonly Entry[]): Uint8Array | undefined {
    return this.of(entries[0]?.key ?? "")?.mergeForks?.(entries);
  }

  /**
   * Whether an entry outlives the removal of its Pi. It does if its table can copy it with `kept`.
   */
  survives(key: string): boolean {
    return this.of(key)?.kept !== undefined;
  }

  /**
   * Returns the copies that `self` must write to preserve a removed Pi's entries. Entries that
   * are invalid, or that another Pi has already copied, are left out.
   */
  kept(
    replica: Replica,
    self: NodeId,
    removed: readonly Entry[],
    nowMs: Millis,
  ): readonly ToWrite[] {
    return this.all.flatMap((table) => {
      const entries = removed.filter(
        (entry) => this.of(entry.key) === table && this.isValid(entry),
      );
      return entries.length === 0 ? [] : (table.kept?.(replica, self, entries, nowMs) ?? []);
    });
  }
}
