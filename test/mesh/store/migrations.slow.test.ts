import assert from "node:assert/strict";
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import SQLite, { type Database } from "better-sqlite3";
import { silentLog } from "#base/log";
import { connect, NewerSchema } from "#mesh/store/connection";
import { downgrade, migrate, STATE_STEPS, type Step } from "#mesh/store/migrations";
import { openStore } from "#mesh/store/open";
import { pin, readPragma, setPragma } from "#mesh/store/pin";
import type { Snapshot } from "#mesh/store/port";
import { prepareHistory } from "#office/history/storage/file-rows";
import { tempFolder } from "../../daemon/backup/backup-files.ts";
import { assertHistory, batchAt } from "./store-history.ts";

/** A possible next version: a new column, a new table computed from old data, an index. */
const NEXT: Step = {
  up: `ALTER TABLE entries ADD COLUMN size INTEGER;
    UPDATE entries SET size = length(body);
    CREATE TABLE sizes (origin INTEGER PRIMARY KEY, bytes INTEGER NOT NULL);
    INSERT INTO sizes SELECT origin, sum(size) FROM entries GROUP BY origin;
    CREATE INDEX by_size ON entries (size);
    ALTER TABLE peers RENAME TO known_peers;`,
  down: `ALTER TABLE known_peers RENAME TO peers;
    DROP INDEX by_size; DROP TABLE sizes; ALTER TABLE entries DROP COLUMN size;`,
};
const STEPS = [...STATE_STEPS, NEXT];
const COMMITS = 60;
/** Sizes of the log's header and of each frame's (SQLite's file format, section 4.1). */
const LOG_HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;
const PAGE_BYTES = 2_048;

/** Creates a store of this version at `path` and closes it. */
function makeStore(path: string): Snapshot {
  const opened = openStore(path, silentLog);
  assert.ok(opened.ok);
  for (let at = 1; at <= COMMITS; at++) assert.ok(opened.value.commit(batchAt(at), "durable").ok);
  const snapshot = opened.value.load();
  opened.value.close();
  return snapshot;
}

/** Migrates a database to the next version. */
function upgrade(path: string, step: Step = NEXT): void {
  const db = pin(new SQLite(path));
  migrate(db, [...STATE_STEPS, step]);
  db.close();
}

function columns(path: string, what: string): unknown {
  const db = pin(new SQLite(path));
  const rows = pin(db.prepare(what)).all();
  db.close();
  return rows;
}

/** Checks that this version opens a file with all of its data. */
function assertOpens(path: string, expected: Snapshot, what: string): void {
  const opened = openStore(path, silentLog);
  assert.ok(opened.ok, `${what}: ${opened.ok ? "" : opened.error.message}`);
  assert.equal(opened.value.state().movedAside, undefined, what);
  assert.deepEqual(opened.value.load(), expected, what);
  opened.value.close();
}

test("this version converts a database of the next version back", (t) => {
  const path = join(tempFolder(t), "state.db");
  const snapshot = makeStore(path);
  for (let round = 0; round < 2; round++) {
    upgrade(path);
    assert.equal(readFileSync(path).readInt32BE(60), STEPS.length);
    const [{ total }] = columns(path, "SELECT sum(bytes) AS total FROM sizes") as [
      { total: number },
    ];
    const bodies = snapshot.origins.flatMap(({ entries }) => entries.map(({ body }) => body));
    assert.equal(
      total,
      bodies.reduce((sum, { length }) => sum + length, 0),
    );
    const logged: unknown[] = [];
    const opened = openStore(path, { write: (...line) => logged.push(line) });
    assert.ok(opened.ok, opened.ok ? "" : opened.error.message);
    assert.match(
      JSON.stringify(logged),
      /^\[\["warn","a newer version wrote the store.*"schema":2/,
    );
    assert.deepEqual(opened.value.load(), snapshot);
    opened.value.close();
    const names = JSON.stringify(columns(path, "SELECT name FROM sqlite_schema"));
    assert.doesNotMatch(names, /sizes|by_size|known_peers/);
  }
  const opened = openStore(path, silentLog);
  assert.ok(opened.ok);
  assert.ok(opened.value.commit(batchAt(COMMITS + 1), "durable").ok);
  assert.equal(assertHistory(opened.value.load()), COMMITS + 1, "the store accepts new commits");
  opened.value.close();
});

test("a schema number that does not match the tables is corrected", (t) => {
  const path = join(tempFolder(t), "state.db");
  const snapshot = makeStore(path);
  for (const number of [STEPS.length, 99, 0x08000001, 0, -5]) {
    const bytes = readFileSync(path);
    bytes.writeInt32BE(number, 60);
    writeFileSync(path, bytes);
    const logged: unknown[] = [];
    const opened = openStore(path, { write: (...line) => logged.push(line) });
    assert.ok(opened.ok, `schema ${number}`);
    assert.deepEqual(opened.value.load(), snapshot, `schema ${number}`);
    opened.value.close();
    assert.match(JSON.stringify(logged), /^\[\["error","the store's schema number was damaged/);
    assert.equal(readFileSync(path).readInt32BE(60), STATE_STEPS.length);
  }
  upgrade(path);
  const newer = pin(new SQLite(path));
  setPragma(newer, "user_version = 1");
  newer.close();
  assertOpens(path, snapshot, "a newer schema with an older number");
});

test("a newer database that can't be converted back is refused, and not changed", (t) => {
  const path = join(tempFolder(t), "state.db");
  const refuses = (what: string, change: (db: Database) => void) => {
    rmSync(path, { force: true });
    makeStore(path);
    const db = pin(new SQLite(path));
    change(db);
    db.close();
    const before = readFileSync(path);
    const opened = openStore(path, silentLog);
    assert.match(opened.ok ? "opened" : opened.error.message, /newer watercooler.*: upgrade/, what);
    assert.ok(readFileSync(path).equals(before), what);
    assert.throws(() => connect(path, "old"), NewerSchema, what);
  };
  refuses("two versions newer", (db) => migrate(db, [...STEPS, { up: "", down: "" }]));
  refuses("damaged SQL to convert back", (db) => {
    migrate(db, STEPS);
    db.exec("UPDATE ways_back SET sql = sql || ' '");
  });
  refuses("SQL that loses a table", (db) =>
    migrate(db, [...STATE_STEPS, { up: "", down: "DROP TABLE peers" }]),
  );
  refuses("SQL that breaks a checksum", (db) =>
    migrate(db, [...STATE_STEPS, { up: "", down: "UPDATE meta SET value = value || 'x'" }]),
  );
  refuses("SQL that opens another file", (db) =>
    migrate(db, [...STATE_STEPS, { up: "", down: "ATTACH 'evil.db' AS evil" }]),
  );
});

/** The files of a database whose last change is in the log, but not yet in the database. */
function filesDuring(from: string, to: string, change: (db: Database) => void) {
  copyFileSync(from, to);
  const db = pin(new SQLite(to));
  setPragma(db, "locking_mode = EXCLUSIVE");
  assert.equal(readPragma(db, "journal_mode = WAL"), "wal");
  setPragma(db, "wal_autocheckpoint = 0");
  change(db);
  const before = readFileSync(from);
  const log = readFileSync(`${to}-wal`);
  db.close();
  return { before, log, after: readFileSync(to) };
}

test("a power cut during a migration, up or down, loses no data in either version", (t) => {
  const folder = tempFolder(t);
  const old = join(folder, "old.db");
  const newer = join(folder, "newer.db");
  const snapshot = makeStore(old);
  copyFileSync(old, newer);
  upgrade(newer);
  const migrations = {
    up: filesDuring(old, join(folder, "up.db"), (db) => migrate(db, STEPS)),
    down: filesDuring(newer, join(folder, "down.db"), (db) => {
      assert.ok(downgrade(db, () => true));
    }),
  };
  const path = join(folder, "cut", "state.db");
  let cuts = 0;
  const check = (database: Buffer, log: Buffer, what: string) => {
    for (const version of cuts % 3 === 0 ? ["this", "next"] : ["this"]) {
      rmSync(join(folder, "cut"), { recursive: true, force: true });
      mkdirSync(join(folder, "cut"));
      writeFileSync(path, database);
      writeFileSync(`${path}-wal`, log);
      // The next version starts first, and completes the migration.
      if (version === "next") upgrade(path);
      assertOpens(path, snapshot, `${what}, ${version} version`);
      cuts += 1;
    }
  };
  for (const [direction, { before, log, after }] of Object.entries(migrations)) {
    const frame = FRAME_HEADER_BYTES + PAGE_BYTES;
    const frames = (log.length - LOG_HEADER_BYTES) / frame;
    assert.ok(frames > 5 && Number.isInteger(frames), `${frames} frames`);
    for (let at = 0; at <= frames; at++) {
      // Cut at the end of each frame, and sometimes in the middle of the next one.
      for (const more of at % 4 === 0 ? [0, frame / 2] : [0]) {
        const length = LOG_HEADER_BYTES + at * frame + more;
        check(before, log.subarray(0, length), `${direction}, ${length} bytes of the log`);
      }
    }
    // The log is complete, and a part of it was copied into the database.
    for (const share of [0.2, 0.5, 0.8]) {
      const half = Buffer.concat([before, after.subarray(before.length)]);
      const pages = Math.floor((Math.min(before.length, after.length) * share) / PAGE_BYTES);
      after.copy(half, 0, 0, pages * PAGE_BYTES);
      check(half, log, `${direction}, ${pages} pages copied`);
    }
  }
  t.diagnostic(`${cuts} cuts`);
});

test("the history's database can be migrated up and down too", (t) => {
  const db = pin(new SQLite(join(tempFolder(t), "history.db")));
  assert.equal(prepareHistory(db), "ready");
  db.exec("INSERT INTO series VALUES (1, 'o', 's', 'co2', 'r')");
  const next = { up: "ALTER TABLE series ADD COLUMN unit TEXT", down: "" };
  const reversible = { ...next, down: "ALTER TABLE series DROP COLUMN unit" };
  // Earlier steps were already applied, so their content does not matter.
  const done = { up: "", down: "" };
  assert.equal(prepareHistory(db, [done, reversible]), "ready");
  assert.equal(readPragma(db, "user_version"), 2);
  assert.equal(prepareHistory(db), "ready");
  assert.equal(readPragma(db, "user_version"), 1);
  const [row] = pin(db.prepare("SELECT * FROM series")).all();
  assert.deepEqual(Object.keys(row as object), ["number", "origin", "sensor", "kind", "room"]);
  assert.equal(prepareHistory(db, [done, done, done]), "ready");
  assert.equal(prepareHistory(db), "newer");
  assert.equal(readPragma(db, "user_version"), 3);
  db.close();
});
