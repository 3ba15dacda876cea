import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { record, text, uint } from "#base/bytes/tlv";
import { silentLog } from "#base/log";
import { checkConfig } from "#config/check";
import { completeConfig } from "#config/config";
import { backUp } from "#daemon/backup/back-up";
import { joinOffice } from "#daemon/join";
import { openData } from "#daemon/open-data";
import { EXAMPLE_KEY } from "#feature/fields";
import { createEntryCodec, IdentityTable } from "#mesh/protocol/replica/entry-codec";
import { writeRecord } from "#mesh/tables/lww-map-write";
import { auditTable } from "#office/access/audit/tables";
import { importTable } from "#office/history/tables";
import { nodeTable } from "#office/nodes/tables";
import { settingHistoryTable } from "#office/report/tables";
import { generateKeyPem } from "#trust/keys/identity";
import { inRepository } from "../support/repository.ts";
import {
  backUpStopped,
  openSqlite,
  order,
  restoreInto,
  stoppedNode,
  tempFolder,
} from "./backup/backup-files.ts";

const INSTRUCTIONS = /0\.7\.0 to export your settings and readings.*#if-your-data-is-too-old/;

/** Returns the names, modes, modification times and contents of a folder and its files. */
function snapshot(folder: string) {
  return [".", ...readdirSync(folder)].map((name) => {
    const stat = statSync(join(folder, name));
    return [name, stat.mode, stat.mtimeMs, stat.isFile() && readFileSync(join(folder, name))];
  });
}

test("every command refuses a data folder without a format, and leaves it untouched", async (t) => {
  const folder = tempFolder(t);
  const data = join(folder, "old");
  mkdirSync(data);
  const membership = { mesh: EXAMPLE_KEY, credential: "AAAA", contacts: [] };
  writeFileSync(join(data, "membership.json"), JSON.stringify(membership));
  writeFileSync(join(data, "identity.pem"), generateKeyPem());
  writeFileSync(join(data, "state.db"), "its entries");
  const before = snapshot(data);

  stoppedNode(join(folder, "new"), "new");
  await backUpStopped(join(folder, "new"), join(folder, "new.backup"));
  const file = await checkConfig("test", "mesh: { discovery: off }");
  assert.ok(file.ok);
  const config = completeConfig(file.value, { env: {}, hostname: "hall", homedir: "" }, data);
  const clock = { wallMs: () => 0, monotonicMs: () => 0 };
  const ports = { clock, log: silentLog, signal: t.signal };

  const results = [
    await openData(config, ports),
    await joinOffice(config, { code: undefined, address: undefined, ifMember: "leave" }, ports),
    await backUp(order(data, join(folder, "old.backup"))),
    await restoreInto(join(folder, "new.backup"), data, "move aside"),
  ];
  for (const result of results) assert.match(result.ok ? "" : result.error, INSTRUCTIONS);
  assert.deepEqual(snapshot(data), before);
});

test("a backup in an older format is refused, and nothing is restored", async (t) => {
  const folder = tempFolder(t);
  const node = { id: EXAMPLE_KEY, name: "hall" };
  const manifest = { format: 1, made_at: "2026-12-30T00:00:00Z", version: "0.4.0", node };
  writeFileSync(join(folder, "watercooler-backup.json"), JSON.stringify(manifest));
  execFileSync("tar", ["-cf", "old.backup", "watercooler-backup.json"], { cwd: folder });
  const before = snapshot(folder);

  const result = await restoreInto(join(folder, "old.backup"), join(folder, "data"));
  assert.match(result.ok ? "" : result.error, INSTRUCTIONS);
  assert.deepEqual(snapshot(folder), before);
});

const WRITE = { version: 1, wallMs: 1, counter: 0, seen: [], below: 0 };
const writeWithoutEdits = record({
  version: uint(1),
  wallMs: uint(2),
  counter: uint(3),
  below: uint(5),
  json: text(6, 100),
});

/** Entries as the versions before 0.7.0 wrote them, by their keys. */
const OLDER_ENTRIES = {
  node: nodeTable.encode({ name: "lab-pi", room: "lab", version: "0.6.0", addresses: [], api: [] }),
  "setting/presence.away_after": writeWithoutEdits.encode({ ...WRITE, json: '{"value":"5min"}' }),
  "audit/others/0": auditTable.encode({
    count: 1,
    key: "calendar/lab",
    wallMs: 1,
    author: { kind: "root", name: "root" },
  }),
  "report-terms/sensors/lab": settingHistoryTable.encode({
    changes: [{ fromMs: 1, json: '{"nodes":[],"homes":{}}' }],
  }),
  [importTable.entryKey(importTable.example.key)]: writeRecord.encode({
    ...WRITE,
    edits: "row",
    itemChanges: [],
    json: JSON.stringify({ ...importTable.example.value, digest: undefined }),
  }),
};

function copyPreviousData(t: TestContext): string {
  const data = join(tempFolder(t), "data");
  cpSync(inRepository("test/system/released/fixtures/0.7.0"), data, { recursive: true });
  for (const name of [".", ...readdirSync(data)]) chmodSync(join(data, name), 0o700);
  return data;
}

function storeEntry(data: string, key: string, value: Uint8Array): void {
  const store = openSqlite(data);
  const { origin, coverage } = store.load().origins[0] ?? assert.fail("The store is empty.");
  const content = { origin, key, value, dot: { incarnation: 1, seq: 999 }, stamp: WRITE };
  const body = createEntryCodec(new IdentityTable()).encode(content);

  const put = [{ key, body, signature: new Uint8Array(64), heardWallMs: 0 }];
  store.commit({ origins: [{ origin, coverage, put, drop: [] }] }, "durable");
  store.close();
}

/** Opens and closes a data folder. Returns the error, which is empty if there was none. */
async function tryToOpen(t: TestContext, data: string): Promise<string> {
  const config = completeConfig({}, { env: {}, hostname: "hall", homedir: "" }, data);
  const clock = { wallMs: () => 0, monotonicMs: () => 0 };
  const opened = await openData(config, { clock, log: silentLog, signal: t.signal });
  if (!opened.ok) return opened.error;

  opened.value.store.close();
  return "";
}

for (const [key, value] of Object.entries(OLDER_ENTRIES)) {
  test(`a folder and a backup with an older entry "${key}" are refused`, async (t) => {
    const data = copyPreviousData(t);
    storeEntry(data, key, value);
    const before = snapshot(data);

    assert.match(await tryToOpen(t, data), INSTRUCTIONS);
    assert.deepEqual(snapshot(data), before);

    await backUpStopped(data, `${data}.backup`);
    const restored = await restoreInto(`${data}.backup`, `${data}.new`);
    assert.match(restored.ok ? "" : restored.error, INSTRUCTIONS);
    assert.ok(!readdirSync(`${data}.new`).includes("state.db"));
  });
}

test("a folder is only checked once, so a bad entry can't stop a later start", async (t) => {
  const data = copyPreviousData(t);
  assert.equal(await tryToOpen(t, data), "");

  storeEntry(data, "audit/others/0", Uint8Array.of(1));
  assert.equal(await tryToOpen(t, data), "");
});
