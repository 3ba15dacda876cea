// An attacker who has taken over the service must not be able to make the updater install anything
// except a newer, signed version.

import assert from "node:assert/strict";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Container, startReleases } from "./container.ts";
import type { Releases } from "./releases.ts";
import {
  asService,
  holds,
  REQUEST,
  STATE,
  setHealthCheck,
  statusOf,
  update,
} from "./updated-pi.ts";

let releases: Releases;
let pi: Container;

const installed = () => pi.shell("dpkg-query --show watercooler | cut -f2");
const isIdle = "! systemctl is-active watercooler-update.service";

before(async () => {
  releases = await startReleases();
  await releases.publish(await releases.variant("1.1"), await releases.variant("1.2"));
  pi = await Container.boot("lab");
  await setHealthCheck(pi, 20);
  await pi.shell(`curl -fsSL ${releases.url}/install.sh | sh`);
  await releases.publish(await releases.variant("1.3"));
  await pi.shell("mkdir -m 700 /srv/secret; echo 'update 1.3' >/srv/secret/request");
});

after(async () => {
  await pi?.stop();
  releases.stop();
});

async function assertRefused(version: string, expected: string): Promise<void> {
  const { outcome, reason, log } = await update(pi, version);
  assert.equal(`${outcome} ${reason}`, expected, log.join("\n"));
  assert.equal(await installed(), "1.2\n");
}

test("the service can't write to any of the updater's files", async () => {
  await statusOf(pi);
  const places = `${STATE} /usr/lib/watercooler /etc/apt /etc/systemd /run/watercooler-update.log`;
  assert.equal(await asService(pi, `find ${places} -writable ! -type l 2>/dev/null || true`), "");
});

test("the updater ignores requests that are links, pipes, folders, huge files or injections", async () => {
  const lines = [
    ...["update 1.3; touch /srv/hacked", "update $(touch /srv/hacked)", "update 1.*", "update "],
    ...["update 1.3 sudo-", "update -oDPkg::Pre-Invoke::=reboot", "update ./evil.deb"],
    ...["update 1.3/stable", "update 9:1.1", "restart now", 'update 1.3","x":"'],
  ];
  for (const attack of [
    ...lines.map((line) => `echo '${line}' >bad`),
    "ln -s /srv/secret/request bad",
    "ln -s /srv/secret bad",
    "ln -s /dev/zero bad",
    "mkfifo bad",
    "mkdir bad; ln -s /srv/secret bad/link",
    "truncate -s 1T bad",
    String.raw`printf 'update 1.\0003\n' >bad`,
  ]) {
    await asService(pi, `cd /var/lib/watercooler; ${attack}; mv -T bad ${REQUEST}`);
    await holds(pi, `test ! -e ${REQUEST}; ${isIdle}`);
    const { health_check, result } = await statusOf(pi);
    assert.deepEqual([health_check, result], [null, null], attack);
  }

  await pi.shell("test -e /srv/secret/request; test ! -e /srv/hacked");
  assert.equal(await installed(), "1.2\n");
});

test("a flood of requests doesn't stop the systemd path unit that watches for them", async () => {
  await asService(
    pi,
    `timeout 20 sh -c 'while :; do echo x >${REQUEST}; sleep 0.01; done' || true`,
  );
  await holds(pi, `test ! -e ${REQUEST}; ${isIdle}`);
  await assertRefused("1.1", "refused not_newer");
});

test("a version that only another source has is refused", async () => {
  const other = await startReleases();
  await other.publish(await other.variant("2.0"));
  pi.write("/etc/apt/sources.list.d/other.sources", other.sources);
  await pi.shell("apt-get update; apt-cache show watercooler=2.0");

  await assertRefused("2.0", "refused not_in_source");

  // Serve another source's index, signed with its key, from the trusted address.
  const file = join(releases.folder, "dists/stable/InRelease");
  const signed = readFileSync(file);
  writeFileSync(file, readFileSync(join(other.folder, "dists/stable/InRelease")));
  await assertRefused("2.0", "postponed source_unreachable");

  writeFileSync(file, signed);
  await pi.shell("rm /etc/apt/sources.list.d/other.sources");
  other.stop();
});

test("a package that was changed on the server is not installed", async () => {
  const file = join(releases.folder, "pool/watercooler_1.3_amd64.deb");
  const original = readFileSync(file);
  appendFileSync(file, "more");
  await assertRefused("1.3", "postponed source_unreachable");
  writeFileSync(file, original);
});

test("unattended-upgrades is enabled, but doesn't upgrade Watercooler", async () => {
  assert.match(await pi.shell("apt-config dump APT::Periodic"), /Unattended-Upgrade "1"/);
  await pi.shell("apt-get update; apt-cache show watercooler=1.3; unattended-upgrade");
  assert.equal(await installed(), "1.2\n");
});

test("the timer records the newest version and a pending reboot, and a request reboots the Pi", async () => {
  await pi.shell("touch /run/reboot-required; systemctl restart watercooler-update.timer");
  await holds(pi, `grep -q '"needs_restart":true' ${STATE}/status.json`);
  assert.equal((await statusOf(pi)).newest?.version, "1.3");

  await asService(pi, `echo restart >${REQUEST}`);
  await holds(pi, `grep -q '"needs_restart":false' ${STATE}/status.json; test ! -e ${REQUEST}`);
});

test("forged health reports can only choose between the new and the previous version", async () => {
  await holds(pi, "systemctl is-active watercooler; test -e /run/watercooler/working");
  const working = "/run/watercooler/working";
  await asService(pi, `echo 'sensor $(touch\${IFS}/srv/hacked)' >${working}`);
  const { outcome, reason } = await update(pi, "1.3", async () => {
    await holds(pi, `grep -q ^watch ${STATE}/health-check/phase; test -e ${working}`);
    const writable = `find ${STATE}/health-check -writable -print -o ! -readable -prune`;
    assert.equal(await asService(pi, writable), "");
    await asService(pi, `rm ${working}; mkfifo ${working}; echo 'update 1.3' >${REQUEST}`);
  });

  assert.deepEqual([outcome, reason], ["rolled_back", "lost_sensor"]);
  await pi.shell(`test ! -e /srv/hacked; test ! -e ${REQUEST}`);
  assert.equal(await installed(), "1.2\n");
});
