// Tests the Ansible role in deploy/ansible, with real apt and systemd. Only ssh is a fake.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, renameSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import test from "node:test";
import { type Container, FILES } from "./container.ts";
import { freshPi, KEPT_PACKAGES, selfOf, untilAllRun } from "./installed-office.ts";
import { variant } from "./releases.ts";

/** The last two arguments of ssh are the host and the command. The host is a process id here. */
const SSH = `#!/bin/sh
shift $(($# - 2))
exec env -i PATH=/usr/sbin:/usr/bin nsenter --all --target="$1" runuser --login olivia --command "$2"
`;

const folder = mkdtempSync(join(FILES.work, "ansible-"));
writeFileSync(join(folder, "ssh"), SSH, { mode: 0o755 });

async function build(version: string): Promise<void> {
  const file = await variant(FILES, version);
  renameSync(file, join(folder, basename(file)));
}

/** Runs the playbook with these variables, and returns its output. Throws if it fails. */
function play(pis: readonly Container[], variables: object): Promise<string> {
  const hosts = Object.fromEntries(pis.map((pi) => [pi.name, { ansible_host: pi.initPid() }]));
  const vars = {
    ansible_ssh_executable: join(folder, "ssh"),
    ansible_ssh_transfer_method: "piped",
    ansible_pipelining: true,
    watercooler_deb_dir: folder,
    ...variables,
  };
  const inventory = join(folder, "inventory.json");
  writeFileSync(inventory, JSON.stringify({ watercooler: { vars, hosts } }));

  const env = { ...process.env, LC_ALL: "C.UTF-8", ANSIBLE_HOME: folder };
  const args = ["-i", inventory, "deploy/ansible/site.yml"];
  return new Promise((resolve, reject) => {
    execFile("ansible-playbook", args, { env }, (error, output, errors) =>
      error === null ? resolve(output) : reject(new Error(output + errors)),
    );
  });
}

test("Ansible installs two Pis, changes nothing the next time, and updates them", async (context) => {
  const lab = await freshPi(context, "lab-pi");
  const hall = await freshPi(context, "hall-pi");
  const pis = [hall, lab];
  await build("1.1");
  await play([lab], { watercooler_join_code: "new" });

  const { code } = JSON.parse(await lab.shell("watercooler pis add --json"));
  const climate = { platform: "simulated", name: "Climate", node: "hall-pi" };
  const variables = { watercooler_join_code: code, watercooler_office: { devices: { climate } } };
  await play(pis, variables);
  await untilAllRun(pis, "1.1");
  assert.match(await hall.shell("watercooler devices"), /Climate/);
  const id = (await selfOf(hall))?.id;

  assert.doesNotMatch(await play(pis, variables), /changed=[1-9]/);

  await build("1.2");
  await play(pis, variables);
  await untilAllRun(pis, "1.2");
  assert.equal((await selfOf(hall))?.id, id);
  const kept = await hall.shell(`ls ${KEPT_PACKAGES} | cut -d _ -f 2 | xargs; dpkg --audit`);
  assert.equal(kept, "1.1 1.2\n");
});
