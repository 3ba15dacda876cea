// Follows the README on a fresh Debian with systemd. apt, npm and the build are real, and only the
// download of Node.js is replaced. CI runs this file.
import assert from "node:assert/strict";
import test from "node:test";
import { packageLine } from "#trust/members/shared/install-line";
import { RELEASE_JOBS } from "../../deploy/release-jobs.ts";
import { CLONE, INSTALL } from "./clone-commands.ts";
import { FILES } from "./container.ts";
import { Administrator, freshPi, paste, selfOf, untilAllRun } from "./installed-office.ts";
import { Internet } from "./internet.ts";

/** A test that hangs must not use up all the time that CI has. */
const timeout = 15 * 60_000;

test("the README's commands install Watercooler on a fresh Debian", { timeout }, async (t) => {
  const internet = await Internet.start(t);
  const first = await freshPi(t, "lab-pi");
  await internet.connect(first);
  // The containers come with all optional packages, but the installer should have to add one.
  await first.shell("dpkg --purge gpiod");

  await paste(first, CLONE);
  const screen = await paste(first, INSTALL);

  await t.test("the installer prints a setup link that opens the dashboard", async () => {
    const [link] = /http:\/\/[\d.:]+\/#setup=\S+/.exec(screen) ?? assert.fail(screen);
    const page = await (await fetch(link)).text();
    const [, script = ""] = /<script[^>]* src="(.+?)"/.exec(page) ?? assert.fail(page);

    const { headers } = await fetch(new URL(script, link));
    assert.match(headers.get("content-type") ?? "", /javascript/);
  });

  await t.test("the Pi serves the manual", async () => {
    assert.match(await (await fetch(`${first.url}/manual/`)).text(), /Getting started/);
  });

  await t.test("the optional packages are installed, and the clone is unchanged", async () => {
    await first.shell("command -v gpiomon");
    assert.equal(await paste(first, "git -C watercooler status --short --ignored"), "");
    assert.equal(await first.shell("dpkg --audit; find /home/olivia ! -user olivia"), "");
  });

  await t.test("running the installer again neither downloads nor restarts anything", async () => {
    const readPid = () => first.shell("systemctl show --property MainPID watercooler");
    const before = [internet.asked.length, await readPid()];
    await paste(first, "cd watercooler && git tag mine && mkdir dist node_modules");

    assert.match(await paste(first, INSTALL), /Nothing has changed.*#setup=/s);
    assert.deepEqual([internet.asked.length, await readPid()], before);
  });

  await t.test('a second Pi joins with the command from "Add a Pi"', async (context) => {
    const second = await freshPi(context, "kitchen-pi");
    const olivia = await Administrator.of(first);
    await paste(second, packageLine(await olivia.installer(first), await olivia.joinCode(first)));

    const { version } = (await selfOf(first)) ?? assert.fail("The first Pi doesn't answer.");
    assert.match(version, /^[\d.]+\+\d{12}$/);
    await untilAllRun([first, second], version);
  });

  await t.test("purging the package also removes what the build has left", async () => {
    await first.shell("apt-get purge --yes watercooler");
    await first.shell(`test ! -e /var/cache/watercooler
      test ! -e /etc/watercooler
      ! grep watercooler /etc/passwd`);
  });
});

test("the release workflow starts its package on a private network", { timeout }, async (t) => {
  const runner = await freshPi(t, "runner");
  await paste(runner, `cp ${runner.copy(FILES.built)} .`);

  for (const { run } of RELEASE_JOBS.install?.steps ?? []) {
    if (run !== undefined) await paste(runner, `bash -e <<'STEP'\n{\n${run}}\nSTEP\n`);
  }

  await runner.shell("systemctl is-active watercooler");
  assert.equal(await selfOf(runner), undefined);
});
