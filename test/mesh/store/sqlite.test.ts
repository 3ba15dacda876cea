import assert from "node:assert/strict";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import SQLite, { type Database } from "better-sqlite3";
import { type NodeId, nodeIdOfKey, PUBLIC_KEY_BYTES } from "#base/id";
import { silentLog } from "#base/log";
import { openStore } from "#mesh/store/open";
import type { Store } from "#mesh/store/port";
import { REMEMBERED_MAX } from "#mesh/store/rows";
import { folder } from "../../support/cli-harness.ts";
import { entry, storeSuite } from "./store-suite.ts";

const OTHER = nodeIdOfKey(new Uint8Array(PUBLIC_KEY_BYTES).fill(9));

storeSuite("sqlite", () => {
  const data = mkdtempSync(join(tmpdir(), "watercooler-store-"));
  const open = (): Store => {
    const opened = openStore(join(data, "state.db"), silentLog);
    if (!opened.ok) throw new Error(opened.error.message);
    return opened.value;
  };
  let store = open();
  return {
    store,
    reopen: () => {
      store.close();
      store = open();
      return store;
    },
    commitFailing: (batch) => {
      // The table refuses this row, after the rows before it were written.
      const invalid = { ...entry("invalid", ""), heardWallMs: Number.NaN };
      const change = { origin: OTHER, coverage: "", put: [invalid], drop: [] };
      return store.commit({ ...batch, origins: [...(batch.origins ?? []), change] }, "durable");
    },
    dispose: () => {
      store.close();
      rmSync(data, { recursive: true });
    },
  };
});

const ACCIDENTS: Readonly<Record<string, (path: string) => void>> = {
  "the file is deleted": (path) => rmSync(path),
  "its log is deleted": (path) => rmSync(`${path}-wal`),
  "all its files are deleted": (path) => {
    for (const end of ["", "-wal", ".lock"]) rmSync(path + end);
  },
  "another file takes its place": (path) => {
    writeFileSync(`${path}.other`, "other");
    renameSync(`${path}.other`, path);
  },
};

function opened(path: string, lines: string[] = []): Store {
  const store = openStore(path, { write: (_level, text) => void lines.push(text) });
  if (!store.ok) throw new Error(store.error.message);
  return store.value;
}

for (const [what, happen] of Object.entries(ACCIDENTS)) {
  test(`an open store loses nothing if ${what}`, (context) => {
    const data = folder(context);
    const afterCrash = folder(context);
    const lines: string[] = [];
    const store = opened(join(data, "state.db"), lines);
    store.commit({ meta: { before: "1" } }, "durable");
    happen(join(data, "state.db"));
    assert.ok(store.commit({ meta: { after: "2" } }, "durable").ok);
    assert.ok(store.commit({}, "durable").ok);
    assert.deepEqual(lines, ["recreated a database file that had been deleted or replaced"]);
    cpSync(data, afterCrash, { recursive: true });
    store.close();
    const again = opened(join(afterCrash, "state.db"));
    assert.deepEqual({ ...again.load().meta }, { before: "1", after: "2" });
    again.close();
  });
}

test("a crash at any step of a store's creation doesn't look like damage", (context) => {
  const data = folder(context);
  const crashes: string[] = [];
  const { pragma } = SQLite.prototype;
  // Pragmas run from the first step to the last. A copy of the folder is what a crash would leave.
  function copyFolderFirst(this: Database, ...args: Parameters<Database["pragma"]>) {
    const afterCrash = folder(context);
    cpSync(data, afterCrash, { recursive: true });
    crashes.push(afterCrash);
    return pragma.apply(this, args);
  }

  const mocked = context.mock.method(SQLite.prototype, "pragma", copyFolderFirst);
  opened(join(data, "state.db")).close();
  mocked.mock.restore();
  assert.ok(crashes.length > 0);

  for (const afterCrash of crashes) {
    const lines: string[] = [];
    const store = opened(join(afterCrash, "state.db"), lines);
    assert.ok(store.commit({ meta: { after: "1" } }, "durable").ok);
    store.close();

    assert.deepEqual(lines, []);
    assert.deepEqual(readdirSync(afterCrash).sort(), ["state.db", "state.db.lock"]);
  }
});

test("an open store refuses writes while its folder is gone", (context) => {
  const data = join(folder(context), "data");
  const store = opened(join(data, "state.db"));
  store.commit({ meta: { before: "1" } }, "durable");
  rmSync(data, { recursive: true });
  for (const _ of [1, 2]) assert.equal(store.commit({}, "durable").ok, false);
  mkdirSync(data);
  assert.ok(store.commit({}, "durable").ok);
  assert.equal(store.load().meta.before, "1");
  store.close();
});

/** Each finds a byte of the file, and gives the bit to flip in it. */
const FLIPS: Readonly<Record<string, (file: Buffer) => readonly [at: number, bit: number]>> = {
  "the header's write version": () => [18, 4],
  "the name of a column": (file) => [file.indexOf("signature BLOB"), 1],
  "the case of a column's name": (file) => [file.indexOf("signature BLOB"), 32],
  // Before the key are the types of the columns. An odd type is a text, an even one a blob.
  "the type of an entry's body": (file) => [file.lastIndexOf(12 + 2 * 3, file.indexOf("only")), 1],
};

for (const [what, find] of Object.entries(FLIPS)) {
  test(`after a flipped bit in ${what}, the store is writable and has no wrong data`, (context) => {
    const path = join(folder(context), "state.db");
    const store = opened(path);
    const change = { origin: OTHER, coverage: "", put: [entry("only", "abc")], drop: [] };
    store.commit({ origins: [change] }, "durable");
    const { origins } = store.load();
    store.close();
    const file = readFileSync(path);
    const [at, bit] = find(file);
    file.writeUInt8(file.readUInt8(at) ^ bit, at);
    writeFileSync(path, file);

    const again = opened(path);
    assert.deepEqual(again.load().origins, again.state().movedAside === undefined ? origins : []);
    assert.ok(again.commit({ meta: { after: "1" } }, "durable").ok);
    again.close();
  });
}

test("origins keep the order of their first commit, and only the latest peers stay", (context) => {
  const path = join(folder(context), "state.db");
  const idOf = (at: number) => `node-${at}` as NodeId;
  const first = openStore(path, silentLog);
  assert.ok(first.ok);
  for (const at of [7, 3, 5, 7]) {
    const origins = [{ origin: idOf(at), coverage: "", put: [], drop: [] }];
    first.value.commit({ origins }, "batched");
  }
  const remember = Array.from({ length: REMEMBERED_MAX + 1 }, (_, at) => ({
    id: idOf(at),
    addresses: [],
    lastConnectedWallMs: at,
  }));
  first.value.commit({ remember }, "batched");
  first.value.close();

  const second = openStore(path, silentLog);
  assert.ok(second.ok);
  const { origins, remembered } = second.value.load();
  second.value.close();
  assert.deepEqual(
    origins.map(({ origin }) => origin),
    [7, 3, 5].map(idOf),
  );
  assert.equal(remembered.length, REMEMBERED_MAX);
  assert.ok(!remembered.some(({ id }) => id === idOf(0)));
});
