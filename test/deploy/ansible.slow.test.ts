import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { parse } from "yaml";
import { PROGRAM } from "../support/cli-harness.ts";
import { RealOffice } from "../support/real-office.ts";
import { inRepository } from "../support/repository.ts";

const FOLDER = inRepository("deploy/ansible/");
const hasAnsible = spawnSync("ansible-playbook", ["--version"]).error === undefined;
const skip = hasAnsible ? false : "needs ansible-core";

/**
 * A folder for Ansible's files, and a function that runs Ansible with the programs in it first on
 * the path.
 */
function ansible(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-ansible-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const env = {
    ...process.env,
    PATH: `${folder}:${process.env.PATH}`,
    // Ansible does not start without UTF-8.
    LC_ALL: "C.UTF-8",
    ANSIBLE_PIPELINING: "1",
    ANSIBLE_HOME: folder,
    ANSIBLE_LOCAL_TEMP: folder,
  };
  const play = (inventory: string, ...more: readonly string[]) => {
    const args = ["-i", inventory, "site.yml", ...more];
    return spawnSync("ansible-playbook", args, { cwd: FOLDER, encoding: "utf8", env });
  };
  return { folder, play };
}

test("the example inventory and the playbook are valid", { skip }, (context) => {
  const { status, stderr } = ansible(context).play("inventory.example.yml", "--syntax-check");
  assert.equal(status, 0, stderr);
});

test("the playbook applies a valid configuration and refuses an invalid one", {
  skip,
}, (context) => {
  const { folder, play } = ansible(context);
  const program = (name: string, text: string) =>
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  program("watercooler", `exec ${process.execPath} ${PROGRAM} "$@"`);
  program(
    "systemctl",
    `[ $1 = show ] || echo "$*" >>${folder}/asked
printf 'Id=watercooler.service\\nLoadState=loaded\\nActiveState=active\\n'`,
  );

  const here = {
    ansible_connection: "local",
    ansible_become: false,
    ansible_remote_tmp: folder,
    watercooler_peers: ["10.0.0.1:7946"],
  };
  const good = {
    ...here,
    watercooler_room: "lab",
    watercooler_join_code: "01234-56789",
    watercooler_config: { mesh: { discovery: "off" } },
    watercooler_file_path: join(folder, "etc/good.yaml"),
  };
  const bad = {
    ...here,
    watercooler_config: { mesh: { discovery: "autto" } },
    watercooler_file_path: join(folder, "etc/bad.yaml"),
  };
  // JSON is YAML. Ansible recognizes it by the extension.
  const inventory = join(folder, "inventory.yml");
  const hosts = { "lab-pi.local": good, "bad-pi.local": bad };
  writeFileSync(inventory, JSON.stringify({ watercooler: { hosts } }));

  const { status, stdout } = play(inventory, "--tags", "configuration");
  assert.equal(status, 2, stdout);
  assert.match(stdout, /bad-pi\.local\]: FAILED!.*Did you mean auto/);
  assert.equal(existsSync(bad.watercooler_file_path), false);

  assert.match(stdout, /lab-pi\.local +: ok=\d+ +changed=[1-9]\d* +unreachable=0 +failed=0/);
  assert.deepEqual(parse(readFileSync(good.watercooler_file_path, "utf8")), {
    data: "/var/lib/watercooler",
    node: { name: "lab-pi", room: "lab" },
    mesh: { peers: ["10.0.0.1:7946"], discovery: "off" },
  });
  assert.equal(readFileSync(join(folder, "asked"), "utf8"), "reload watercooler\n");
});

test("the playbook skips offline Pis, and imports the office file only once", {
  skip,
}, async (context) => {
  const { folder, play } = ansible(context);
  const office = RealOffice.empty(context);
  const [pi] = await office.add({ name: "lab-pi", sensors: [] });
  await pi.up();
  const program = `exec ${process.execPath} ${PROGRAM} "$@" --data ${pi.plan.data}`;
  writeFileSync(join(folder, "watercooler"), `#!/bin/sh\n${program}\n`, { mode: 0o755 });

  const heater = { platform: "tasmota", node: "lab-pi", address: "127.0.0.1:9", kind: "heating" };
  const host = {
    ansible_connection: "local",
    ansible_become: false,
    ansible_remote_tmp: folder,
    watercooler_office: { devices: { heater: { ...heater, password: "hush" } } },
  };
  const inventory = join(folder, "inventory.yml");
  // A whole batch is off, and so is the last Pi.
  const off = { ansible_host: "127.0.0.1", ansible_port: 9 };
  const hosts = { "a-pi": off, "b-pi": off, "lab-pi": host, "z-pi": off };
  writeFileSync(inventory, JSON.stringify({ watercooler: { hosts } }));

  for (const changed of [1, 0]) {
    const { status, stdout } = play(inventory, "--tags", "office");
    assert.match(stdout, new RegExp(`lab-pi +: ok=3 +changed=${changed} +unreachable=0 +failed=0`));
    assert.deepEqual(stdout.match(/[\w-]+(?= was skipped)/g)?.sort(), ["a-pi", "b-pi", "z-pi"]);
    assert.equal(status, 2);
  }
  assert.match((await pi.cli("devices")).stdout, /^heater /m);
});
