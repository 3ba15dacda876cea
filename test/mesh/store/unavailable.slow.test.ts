import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { silentLog } from "#base/log";
import { UnavailableStore } from "#mesh/store/unavailable-store";
import { markIn, stoppedNode, tempFolder } from "../../daemon/backup/backup-files.ts";

const NOBODY = 65_534;

test("an unavailable store opens the file once its disk is writable", async (t) => {
  const data = join(tempFolder(t), "data");
  stoppedNode(data, "before");
  const lines: string[] = [];
  const log = { write: (level: string, text: string) => void lines.push(`${level} ${text}`) };
  const held = { origins: [], remembered: [], meta: { mark: "in memory" } };
  const path = join(data, "state.db");
  const store = new UnavailableStore(path, log, held, "read-only");
  await assert.rejects(store.copyTo(join(data, "copy.db")), /read-only/);
  assert.equal(store.state().failure, "read-only");
  assert.deepEqual(store.load(), held);
  assert.deepEqual(store.commit({ meta: { mark: "after" } }, "durable").ok, true);
  assert.equal(store.state().failure, undefined);
  // Makes the node write its whole state again.
  assert.equal(store.state().reopened, 1);
  await store.copyTo(join(data, "copy.db"));
  store.close();
  assert.deepEqual(store.commit({}, "durable"), { ok: false, error: "broken" });
  assert.equal(markIn(data), "after");
  assert.deepEqual(lines, ["info the database is writable again"]);
});

test("an unavailable store waits for a folder whose disk is being remounted", (t) => {
  const data = join(tempFolder(t), "data");
  const held = { origins: [], remembered: [], meta: {} };
  const store = new UnavailableStore(join(data, "state.db"), silentLog, held, "read-only");

  assert.deepEqual(store.commit({}, "durable"), { ok: false, error: "read-only" });
  assert.equal(existsSync(data), false);

  stoppedNode(data, "before");
  assert.ok(store.commit({}, "durable").ok);
  store.close();
  assert.equal(markIn(data), "before");
});

test("missing permissions are an error, and the node does not wait for them", (t) => {
  const folder = tempFolder(t);
  const data = join(folder, "data");
  mkdirSync(data);
  stoppedNode(data, "theirs");
  chmodSync(folder, 0o755);
  chmodSync(data, 0o555);
  chmodSync(join(data, "state.db"), 0o444);
  const module = new URL("../../../src/mesh/store/unavailable-store.ts", import.meta.url).href;
  // Root can write in spite of the modes, so the process changes its user. It opens another file
  // first, to load all modules: the new user may not be able to read the build folder.
  const code = `
    const { openOrUnavailable } = await import(process.argv[1]);
    const log = { write: () => {} };
    openOrUnavailable(process.argv[3], log);
    if (process.getuid() === 0) {
      process.setgid(${NOBODY});
      process.setuid(${NOBODY});
    }
    const opened = openOrUnavailable(process.argv[2], log);
    process.stdout.write(opened.ok ? "opened" : opened.error);`;
  const files = [join(data, "state.db"), join(folder, "other.db")];
  const args = ["--input-type=module", "-e", code, module, ...files];
  const output = execFileSync(process.execPath, args, { encoding: "utf8" });
  chmodSync(data, 0o755);
  assert.match(output, /Check who owns the (?:file|folder)/);
});
