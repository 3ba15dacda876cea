// The SQL queries that read and write the store's tables. Every row carries a CRC-32 checksum, so
// that corruption on the SD card is detected when the store is opened.
//
// That checksum is the column `sum`. An origin is a node that has written entries, and entries
// refer to it by its `number`. Its `coverage` records which of its writes we have received.

import { crc32 } from "node:zlib";
import type { Database } from "better-sqlite3";
import type { Address, NodeId } from "#base/id";
import { named } from "./migrations.ts";
import type { Batch, OriginChange, Snapshot, StoredEntry } from "./port.ts";

/** The maximum number of remembered peers. We keep those that were connected most recently. */
export const REMEMBERED_MAX = 1_024;

interface OriginRow {
  readonly number: number;
  readonly origin: NodeId;
  readonly coverage: string;
}

interface EntryRow {
  readonly origin: number;
  readonly key: string;
  readonly body: Uint8Array;
  readonly signature: Uint8Array;
  readonly heard_wall_ms: number;
}

interface PeerRow {
  readonly id: NodeId;
  readonly addresses: string;
  readonly last_linked_wall_ms: number;
}

interface MetaRow {
  readonly key: string;
  readonly value: string;
}

/** A row as it is stored, with the checksum of its other columns. */
type Checksummed<Row> = Row & { readonly sum: number };

/** Reads and writes the tables of an open database, with prepared statements. */
export class Rows {
  private readonly statements: ReturnType<typeof prepare>;
  /** Writes a batch in one transaction. Throws SQLite's errors. */
  readonly commit: (batch: Batch) => void;

  constructor(db: Database) {
    this.statements = prepare(db);
    this.commit = db.transaction((batch: Batch) => this.write(batch));
  }

  /** Returns the number of rows that have changed since the database was opened. */
  changes(): number {
    return this.statements.changes.get() ?? 0;
  }

  meta(): Snapshot["meta"] {
    return Object.fromEntries(this.statements.meta.all().map(({ key, value }) => [key, value]));
  }

  load(): Snapshot {
    const { origins, entries, peers } = this.statements;
    const byNumber = new Map<number, StoredEntry[]>();
    const listed = origins.all().map(({ number, origin, coverage }) => {
      const list: StoredEntry[] = [];
      byNumber.set(number, list);
      return { origin, coverage, entries: list };
    });
    for (const row of entries.iterate()) {
      const { key, heard_wall_ms: heardWallMs } = row;
      // Copy the bytes, because a Buffer from the native addon has extra memory overhead.
      const body = new Uint8Array(row.body);
      const signature = new Uint8Array(row.signature);
      byNumber.get(row.origin)?.push({ key, body, signature, heardWallMs });
    }
    return {
      origins: listed,
      remembered: peers.all().map((row) => ({
        id: row.id,
        addresses: JSON.parse(row.addresses) as Address[],
        lastConnectedWallMs: row.last_linked_wall_ms,
      })),
      meta: this.meta(),
    };
  }

  /** Verifies the checksums of all rows. Returns a description of the first mismatch, if any. */
  damage(): string | undefined {
    const { origins, entries, peers, meta } = this.statements;
    const originIds = new Map<number, string>();
    for (const row of origins.iterate()) {
      originIds.set(row.number, row.origin);
      if (row.sum !== originChecksum(row)) return "an origin's row does not match its checksum";
    }
    for (const row of entries.iterate()) {
      const sum = entryChecksum(originIds.get(row.origin) ?? "", row, row.heard_wall_ms);
      if (row.sum !== sum) return "an entry's row does not match its checksum";
    }
    for (const row of peers.iterate()) {
      if (row.sum !== peerChecksum(row)) return "a peer's row does not match its checksum";
    }
    for (const row of meta.iterate()) {
      if (row.sum !== metaChecksum(row)) return "a metadata row does not match its checksum";
    }
    return undefined;
  }

  private write({ origins = [], forget = [], remember = [], meta = {} }: Batch): void {
    for (const change of origins) this.writeOrigin(change);
    const { forgetEntries, forgetOrigin, peer, trimPeers, setMeta } = this.statements;
    for (const origin of forget) {
      forgetEntries.run(origin);
      forgetOrigin.run(origin);
    }
    for (const { id, addresses: list, lastConnectedWallMs } of remember) {
      const addresses = JSON.stringify(list);
      const sum = peerChecksum({ id, addresses, last_linked_wall_ms: lastConnectedWallMs });
      peer.run(id, addresses, lastConnectedWallMs, sum);
    }
    if (remember.length > 0) trimPeers.run(REMEMBERED_MAX);
    for (const [key, value] of Object.entries(meta)) {
      setMeta.run(key, value, metaChecksum({ key, value }));
    }
  }

  private writeOrigin(change: OriginChange): void {
    const { origin, coverage, put: entries, drop: keys } = change;
    const { numberOf, highest, setOrigin, put, drop } = this.statements;
    const number = numberOf.get(origin) ?? (highest.get() ?? 0) + 1;
    setOrigin.run(origin, number, coverage, originChecksum({ origin, number, coverage }));
    for (const entry of entries) {
      const { key, body, signature, heardWallMs } = entry;
      put.run(number, key, body, signature, heardWallMs, entryChecksum(origin, entry, heardWallMs));
    }
    for (const key of keys) drop.run(number, key);
  }
}

function prepare(db: Database) {
  // `named` gives each column an explicit alias, as in `key AS key`. Otherwise, the names in a
  // result would come from the schema in the file, where a flipped bit could change their case.
  const select = <Row>(columns: string, from: string) =>
    db.prepare<[], Checksummed<Row>>(`SELECT ${named(`${columns}, sum`)} FROM ${from}`);
  return {
    origins: select<OriginRow>("origin, number, coverage", "origins ORDER BY number"),
    entries: select<EntryRow>(
      "origin, key, body, signature, heard_wall_ms",
      "entries ORDER BY origin, key",
    ),
    peers: select<PeerRow>("id, addresses, last_linked_wall_ms", "peers"),
    meta: select<MetaRow>("key, value", "meta"),
    numberOf: prepareScalar<[string]>(db, "SELECT number FROM origins WHERE origin = ?"),
    highest: prepareScalar<[]>(db, "SELECT MAX(number) FROM origins"),
    setOrigin: db.prepare("INSERT OR REPLACE INTO origins VALUES (?, ?, ?, ?)"),
    put: db.prepare("INSERT OR REPLACE INTO entries VALUES (?, ?, ?, ?, ?, ?)"),
    drop: db.prepare("DELETE FROM entries WHERE origin = ? AND key = ?"),
    forgetEntries: db.prepare(
      "DELETE FROM entries WHERE origin = (SELECT number FROM origins WHERE origin = ?)",
    ),
    forgetOrigin: db.prepare("DELETE FROM origins WHERE origin = ?"),
    peer: db.prepare("INSERT OR REPLACE INTO peers VALUES (?, ?, ?, ?)"),
    // Deletes all but the most recent peers. `LIMIT -1` means that there is no limit.
    trimPeers: db.prepare(
      `DELETE FROM peers WHERE id IN
           (SELECT id FROM peers ORDER BY last_linked_wall_ms DESC LIMIT -1 OFFSET ?)`,
    ),
    setMeta: db.prepare("INSERT OR REPLACE INTO meta VALUES (?, ?, ?)"),
    changes: prepareScalar<[]>(db, "SELECT total_changes()"),
  };
}

/** Prepares a statement that returns a single number or nothing. */
function prepareScalar<Parameters extends unknown[]>(db: Database, sql: string) {
  return db.prepare<Parameters, number | null>(sql).pluck();
}

// Encoding the parts as JSON keeps them separate, so different rows never produce the same text.
function checksumOf(
  parts: readonly (string | number)[],
  bytes: readonly Uint8Array[] = [],
): number {
  // Skip empty buffers, because they make `crc32` reset its running value.
  const filled = bytes.filter(({ length }) => length > 0);
  return filled.reduce((sum, part) => crc32(part, sum), crc32(JSON.stringify(parts)));
}

function originChecksum({ origin, number, coverage }: OriginRow): number {
  return checksumOf([origin, number, coverage]);
}

function entryChecksum(
  origin: string,
  { key, body, signature }: Pick<StoredEntry, "key" | "body" | "signature">,
  heardWallMs: number,
): number {
  return checksumOf([origin, key, heardWallMs, body.length], [body, signature]);
}

function peerChecksum({ id, addresses, last_linked_wall_ms: connectedMs }: PeerRow): number {
  return checksumOf([id, addresses, connectedMs]);
}

function metaChecksum({ key, value }: MetaRow): number {
  return checksumOf([key, value]);
}
