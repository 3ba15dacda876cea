import { tableNameOf } from "./keys-by-table.ts";

/** Some keys of entries, such as those that decide the rows of a table. */
export interface WatchedKeys {
  /** If it is true for any key of a table, it must be true for the name of that table too. */
  isChangedBy(key: string): boolean;
}

interface KeyListener {
  readonly watched: readonly WatchedKeys[];
  readonly listener: (key: string) => void;
}

/** More than a program has tables. Another Pi can invent any number of names. */
const NAMES_MAX = 256;

/**
 * Tells listeners of the keys that they watch. Nearly all entries are readings, and nearly all
 * listeners watch something else, so they are looked up by the table.
 */
export class KeyListeners {
  private readonly all: KeyListener[] = [];
  private readonly byTable = new Map<string, readonly KeyListener[]>();

  add(watched: readonly WatchedKeys[], listener: (key: string) => void): void {
    this.all.push({ watched, listener });
    this.byTable.clear();
  }

  notify(key: string): void {
    for (const one of this.ofTable(tableNameOf(key))) if (watches(one, key)) one.listener(key);
  }

  private ofTable(name: string): readonly KeyListener[] {
    const known = this.byTable.get(name);
    if (known !== undefined) return known;

    if (this.byTable.size >= NAMES_MAX) this.byTable.clear();
    const found = this.all.filter((one) => watches(one, name));
    this.byTable.set(name, found);
    return found;
  }
}

function watches({ watched }: KeyListener, key: string): boolean {
  return watched.some((keys) => keys.isChangedBy(key));
}
