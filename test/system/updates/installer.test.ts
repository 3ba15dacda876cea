// Tests install.sh with real apt and systemd.

import assert from "node:assert/strict";
import test from "node:test";
import { Container, FILES, startReleases } from "./container.ts";
import { editFile, variant } from "./releases.ts";

test("the published installer keeps the package file, and sets up the apt source", async (t) => {
  const releases = await startReleases();
  t.after(() => releases.stop());
  await releases.publish(await releases.variant("1.1"));
  const pi = await Container.boot("lab-pi");
  t.after(() => pi.stop());

  assert.match(await pi.shell(`curl -fsSL ${releases.url}/install.sh | sudo sh`), /#setup=/);
  await pi.shell("test -e /var/lib/watercooler-update/packages/watercooler_1.1_amd64.deb");
  assert.equal(await pi.shell("cat /etc/apt/sources.list.d/watercooler.sources"), releases.sources);
  assert.equal(await pi.shell("find /var/tmp -maxdepth 1 -name 'watercooler.*'"), "");
});

test("the installer rolls back from a version that does not start", async (t) => {
  const pi = await Container.boot("lab-pi");
  t.after(() => pi.stop());
  const breakProgram = (stage: string) =>
    editFile(stage, "usr/bin/watercooler", () => "#!/bin/sh\nfalse\n");
  const installer = `sh ${pi.copy("deploy/install.sh")}`;
  await pi.shell(`${installer} ${pi.copy(await variant(FILES, "1.1"))}`);

  const { code, output } = await pi.attempt(
    `${installer} ${pi.copy(await variant(FILES, "1.2", breakProgram))}`,
  );
  assert.equal(code, 1, output);
  assert.match(output, /rolled back to version 1\.1\./);
  await pi.shell("systemctl is-active watercooler");
});
