import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { setImmediate } from "node:timers/promises";
import { silentLog } from "#base/log";
import { ok } from "#base/result";
import { backUp } from "#daemon/backup/back-up";
import type { BackupContext } from "#daemon/backup/database-copies";
import { COPIES_KEPT_MS, DatabaseCopies } from "#daemon/backup/database-copies";
import type { Copyable } from "#mesh/store/port";
import { markIn, openSqlite, order, stoppedNode, tempFolder } from "./backup-files.ts";

const REQUEST = { id: "0123456789abcdef", history: "with" } as const;

function runningNode(context: TestContext, history: Copyable = { copyTo: async () => {} }) {
  const data = join(tempFolder(context), "data");
  stoppedNode(data, "a");
  const store = openSqlite(data);
  context.after(() => store.close());

  const timers = new Map<number, () => void>();
  const node = {
    config: { dataDir: data },
    data: { store },
    persistence: { flush: () => ok(undefined) },
    log: silentLog,
    timers: { set: timers.set.bind(timers) },
  } as unknown as BackupContext;
  const copies = new DatabaseCopies(node, history);
  return { data, store, copies, timers, folder: join(data, `backup-${REQUEST.id}`) };
}

/** Waits until a copy has begun. It advances by one step in each turn of the event loop. */
async function waitForFirstPages(path: string): Promise<void> {
  while (!existsSync(path)) await setImmediate();

  // The first step only counts the pages.
  await setImmediate();
  await setImmediate();
}

test("a database copy includes the changes and deletions made while it is being written", async (t) => {
  const { store, folder } = runningNode(t);
  store.commit({ meta: { mark: "Deleted Name", large: "x".repeat(4_000_000) } }, "durable");
  mkdirSync(folder);

  const copying = store.copyTo(join(folder, "state.db"));
  await waitForFirstPages(join(folder, "state.db"));
  store.commit({ meta: { mark: "b" }, scrub: "file" }, "durable");
  await copying;
  assert.ok(!readFileSync(join(folder, "state.db")).includes("Deleted Name"));
  assert.equal(markIn(folder), "b");

  const cancelled = store.copyTo(join(folder, "other.db"));
  await waitForFirstPages(join(folder, "other.db"));
  rmSync(folder, { recursive: true });
  await assert.rejects(cancelled, /cancelled/);
});

test("leftover copies are deleted after a timeout, and when the node stops or starts", async (t) => {
  const { copies, timers, folder } = runningNode(t);
  for (const end of [() => timers.get(COPIES_KEPT_MS)?.(), () => copies.stop()]) {
    assert.deepEqual(await copies.write(REQUEST), ok({ done: true }));
    assert.equal(markIn(folder), "a");
    end();
    assert.ok(!existsSync(folder));
  }

  const ofKilledRestore = join(folder, "..", "restore.part");
  for (const left of [folder, ofKilledRestore]) mkdirSync(left);
  copies.start();
  assert.deepEqual([folder, ofKilledRestore].filter(existsSync), []);
});

test("a slow copy is reported as not done yet, and a failed copy leaves no files", async (t) => {
  let fail = (_: Error) => {};
  const copyTo = () =>
    new Promise<void>((_, reject) => {
      fail = reject;
    });
  const { copies, timers, folder } = runningNode(t, { copyTo });

  const first = copies.write(REQUEST);
  for (const expire of timers.values()) expire();
  assert.deepEqual(await first, ok({ done: false }));

  fail(new Error("disk is full"));
  const second = await copies.write(REQUEST);
  assert.match(second.ok ? "" : second.error.detail, /disk is full.*Free up some space/);
  assert.ok(!existsSync(folder));
});

test("a backup leaves no file if it is interrupted, or if it asked the wrong node", async (t) => {
  const { data, copies } = runningNode(t);
  const before = readdirSync(data);
  const job = order(data, join(data, "pi.backup"));

  const wrong = await backUp({ ...job, askForCopies: async () => {} });
  assert.match(wrong.ok ? "" : wrong.error, /doesn't use .* the correct Pi with --node/);

  const interrupted = await backUp({
    ...job,
    signal: AbortSignal.abort(),
    askForCopies: async (request) => void (await copies.write(request)),
  });
  assert.deepEqual(interrupted, { ok: false, error: "The command was interrupted." });
  assert.deepEqual(readdirSync(data), before);
});
