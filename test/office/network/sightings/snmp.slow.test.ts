// Runs `snmp-hosts.sh` against a stand-in for snmpwalk, which has the tables of RFC 4293.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { inRepository } from "../../../support/repository.ts";

const IP_MIB = ".1.3.6.1.2.1.4";
const TYPES = { other: 1, invalid: 2, dynamic: 3, static: 4, local: 5 };
const STATES = { reachable: 1, stale: 2, unknown: 6 };
const CONNECTED = "3C 22 FB 00 00 10 192.0.2.10\n";

const oldEntry = (host: number, type: number) => [
  `${IP_MIB}.22.1.2.2.192.0.2.${host} "3C 22 FB 00 00 ${host} "`,
  `${IP_MIB}.22.1.4.2.192.0.2.${host} ${type}`,
];
const newEntry = (host: number, type: number, state: number) => [
  `${IP_MIB}.35.1.4.2.1.4.192.0.2.${host} "3C 22 FB 00 00 ${host} "`,
  `${IP_MIB}.35.1.6.2.1.4.192.0.2.${host} ${type}`,
  `${IP_MIB}.35.1.7.2.1.4.192.0.2.${host} ${state}`,
];

/** Returns the script's exit status and output for a router with these entries. */
function listHosts(context: TestContext, entries: readonly (readonly string[])[]) {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-snmp-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const walk = `for oid; do :; done; grep -F "$oid." ${folder}/table || echo "$oid No Such Object"`;
  writeFileSync(join(folder, "table"), `${entries.flat().join("\n")}\n`);
  writeFileSync(join(folder, "snmpwalk"), `#!/bin/sh\n${walk}\n`, { mode: 0o755 });
  writeFileSync(join(folder, "ping"), "#!/bin/sh\n", { mode: 0o755 });

  const env = { PATH: `${folder}:${process.env.PATH}`, PROBE_WAIT: "0" };
  const args = [inRepository("deploy/sightings/snmp-hosts.sh"), "192.0.2.", "router"];
  const { status, stdout } = spawnSync("sh", args, { env, encoding: "utf8" });
  return [status, stdout];
}

test("only the entries that a router has learnt count as hosts", (context) => {
  const others = [TYPES.other, TYPES.invalid, TYPES.static, TYPES.local];
  const tables = [
    [oldEntry(10, TYPES.dynamic), ...others.map((type) => oldEntry(10 + type, type))],
    [
      newEntry(10, TYPES.dynamic, STATES.unknown),
      ...others.map((type) => newEntry(10 + type, type, STATES.reachable)),
      newEntry(20, TYPES.dynamic, STATES.stale),
      // This entry has no state, because it appeared while the table was being read.
      newEntry(21, TYPES.dynamic, STATES.stale).slice(0, 2),
    ],
    // This router has no column of types.
    [oldEntry(10, TYPES.dynamic).slice(0, 1)],
  ];
  for (const table of tables) assert.deepEqual(listHosts(context, table), [0, CONNECTED]);
});

test("a table that can't be understood isn't reported as an empty network", (context) => {
  const empty = [oldEntry(10, TYPES.other), oldEntry(11, TYPES.invalid)];
  assert.deepEqual(listHosts(context, empty), [0, "no hosts\n"]);
  assert.deepEqual(listHosts(context, [...empty, oldEntry(12, TYPES.other)]), [1, ""]);
});
