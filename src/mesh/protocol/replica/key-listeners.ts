// Dispatches the replica's change notifications, which tables use to invalidate their caches.

import { tableNameOf } from "./keys-by-table.ts";

/** A set of entry keys to watch, such as the keys that affect the rows of a table. */
export interface WatchedKeys {
  /**
   * Whether a key is in the set. If this returns true for a key such as `device/heater`, it must
   * also return true for the bare table name `device`, because that is how we find each table's
   * listeners.
   */
  isChangedBy(key: string): boolean;
}

interface KeyListener {
  readonly watched: readonly WatchedKeys[];
  readonly listener: (key: string) => void;
}

/**
 * The most table names that we cache. This is more than the program has tables, but we need a limit
 * because another Pi can invent any number of names.
 */
const NAMES_MAX = 256;

/**
 * Notifies listeners when a key that they watch changes. Nearly all entries are readings, and
 * nearly all listeners watch something else, so we look up the listeners by table.
 */
export class KeyListeners {
  private readonly all: KeyListener[] = [];
  private readonly byTable = new Map<string, readonly KeyListener[]>();

  add(watched: readonly WatchedKeys[], listener: (key: string) => void): void {
    this.all.push({ watched, listener });
    this.byTable.clear();
  }

  notify(key: string): void {
    for (const subscriber of this.ofTable(tableNameOf(key)))
      if (watches(subscriber, key)) subscriber.listener(key);
  }

  private ofTable(name: string): readonly KeyListener[] {
    return this.byTable.getOrInsertComputed(name, () => {
      if (this.byTable.size >= NAMES_MAX) this.byTable.clear();
      return this.all.filter((subscriber) => watches(subscriber, name));
    });
  }
}

function watches({ watched }: KeyListener, key: string): boolean {
  return watched.some((keys) => keys.isChangedBy(key));
}
