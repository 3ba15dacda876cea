import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { silentLog } from "#base/log";
import { checkConfig } from "#config/check";
import { completeConfig } from "#config/config";
import { backUp } from "#daemon/backup/back-up";
import { joinOffice } from "#daemon/join";
import { openData } from "#daemon/open-data";
import { EXAMPLE_KEY } from "#feature/fields";
import { generateKeyPem } from "#trust/keys/identity";
import {
  backUpStopped,
  order,
  restoreInto,
  stoppedNode,
  tempFolder,
} from "./backup/backup-files.ts";

const INSTRUCTIONS = /#if-your-data-is-too-old/;

/** Returns the names, modes, modification times and contents of a folder and its files. */
function snapshot(folder: string) {
  return [".", ...readdirSync(folder)].map((name) => {
    const stat = statSync(join(folder, name));
    return [name, stat.mode, stat.mtimeMs, stat.isFile() && readFileSync(join(folder, name))];
  });
}

const OLDER_FOLDERS: Readonly<Record<string, (data: string) => void>> = {
  "has no format": (data) => {
    mkdirSync(data);
    const membership = { mesh: EXAMPLE_KEY, credential: "AAAA", contacts: [] };
    writeFileSync(join(data, "membership.json"), JSON.stringify(membership));
    writeFileSync(join(data, "identity.pem"), generateKeyPem());
    writeFileSync(join(data, "state.db"), "its entries");
  },
};

for (const [name, create] of Object.entries(OLDER_FOLDERS)) {
  test(`every command refuses a data folder that ${name}, and leaves it untouched`, async (t) => {
    const folder = tempFolder(t);
    const data = join(folder, "old");
    create(data);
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
}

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
