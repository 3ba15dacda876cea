import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import Database from "better-sqlite3";
import { utf8 } from "#base/bytes/bytes";
import { nodeIdOfKey } from "#base/id";
import { silentLog } from "#base/log";
import { openStore } from "#mesh/store/open";
import type { OriginChange, Store } from "#mesh/store/port";
import { ASIDE_FILES_MAX } from "#mesh/store/quarantine";

const ORIGIN = nodeIdOfKey(new Uint8Array(32));
const SECRET = "a name that must be deleted";

function open(path: string): Store {
  const opened = openStore(path, silentLog);
  assert.ok(opened.ok, opened.ok ? "" : opened.error.message);
  return opened.value;
}

function inFolder(run: (path: string, folder: string) => void): void {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-store-"));
  try {
    run(join(folder, "data", "state.db"), join(folder, "data"));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const row = { key: "k", body: utf8(SECRET), signature: new Uint8Array(64), heardWallMs: 1 };
const put: OriginChange = { origin: ORIGIN, coverage: "{}", put: [row], drop: [] };
const drop: OriginChange = { origin: ORIGIN, coverage: "{}", put: [], drop: ["k"] };

const filesWith = (folder: string, text: string) =>
  readdirSync(folder).filter((name) => readFileSync(join(folder, name)).includes(text));

test("after a durable commit, no file contains deleted data", () => {
  for (const deletion of [{ origins: [drop] }, { forget: [ORIGIN] }]) {
    inFolder((path, folder) => {
      const store = open(path);
      store.commit({ origins: [put] }, "durable");
      assert.notDeepEqual(filesWith(folder, SECRET), []);
      store.commit(deletion, "durable");
      assert.deepEqual(filesWith(folder, SECRET), []);
      store.close();
    });
  }
});

test("data deleted by a batched commit is in no file after the next durable one", () => {
  inFolder((path, folder) => {
    const store = open(path);
    store.commit({ origins: [put] }, "durable");
    store.commit({ origins: [drop] }, "batched");
    store.commit({ meta: { a: "1" } }, "durable");
    assert.deepEqual(filesWith(folder, SECRET), []);
    store.close();
  });
});

test("a scrub of the file removes the copy of a row that an older SQLite has left", () => {
  inFolder((path, folder) => {
    const first = open(path);
    first.commit({ origins: [put] }, "durable");
    first.close();

    // SQLite 3.53 could leave such a copy when it moved a row, even with `secure_delete`.
    const older = new Database(path);
    older.pragma("secure_delete = OFF");
    older.exec("DELETE FROM entries WHERE key = 'k'");
    older.close();

    const store = open(path);
    store.commit({ scrub: "log" }, "durable");
    assert.notDeepEqual(filesWith(folder, SECRET), []);
    store.commit({ scrub: "file" }, "durable");
    assert.deepEqual(filesWith(folder, SECRET), []);
    store.close();
  });
});

test("a second process on the same data gets a one-line error with the first one's pid", () => {
  inFolder((path) => {
    const store = open(path);
    const second = openStore(path, silentLog);
    assert.ok(!second.ok);
    assert.match(second.error.message, /^Watercooler is already running.*\. Stop it/);
    assert.doesNotMatch(second.error.message, /\n/);
    store.close();
    open(path).close();
  });
});

test("only the daemon's user can read the files", () => {
  inFolder((path, folder) => {
    const store = open(path);
    store.commit({ origins: [put] }, "durable");
    assert.equal(statSync(folder).mode & 0o777, 0o700);
    for (const name of ["state.db", "state.db-wal"]) {
      assert.equal(statSync(join(folder, name)).mode & 0o777, 0o600, name);
    }
    store.close();
  });
});

test(`the newest ${ASIDE_FILES_MAX} damaged files are kept`, () => {
  inFolder((path, folder) => {
    open(path).close();
    for (let round = 1; round <= ASIDE_FILES_MAX + 2; round++) {
      writeFileSync(path, `no database ${round} `.repeat(100));
      const store = open(path);
      assert.equal(store.state().movedAside, `${path}.corrupt-${round}`);
      assert.ok(store.commit({ meta: { a: "1" } }, "durable").ok);
      store.close();
    }
    const kept = readdirSync(folder).filter((name) => name.includes("corrupt"));
    assert.deepEqual(
      kept.sort(),
      [3, 4, 5].map((number) => `state.db.corrupt-${number}`),
    );
  });
});
