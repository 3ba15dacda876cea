// Follows the README on a fresh Debian with systemd. apt, npm and the build are real, and only the
// download of Node.js is replaced. CI runs this file.
import assert from "node:assert/strict";
import test from "node:test";
import { packageLine } from "#trust/members/shared/install-line";
import { RELEASE_JOBS } from "../../deploy/release-jobs.ts";
import { certificateAt, fetchTrusting } from "../../support/office-certificate.ts";
import { CLONE, INSTALL_OVER_SSH } from "./clone-commands.ts";
import { type Container, FILES } from "./container.ts";
import { Administrator, freshPi, paste, selfOf, untilAllRun } from "./installed-office.ts";
import { Internet } from "./internet.ts";

/** A test that hangs must not use up all the time that CI has. */
const timeout = 15 * 60_000;

/** Does what Raspberry Pi Imager does: creates the user "pi", and lets the laptop log in. */
async function enableSsh(pi: Container, laptop: Container): Promise<void> {
  await laptop.shell(`apt-get install --yes openssh-client
    echo ${new URL(pi.url).hostname} ${pi.name}.local >>/etc/hosts
    echo StrictHostKeyChecking accept-new >>/etc/ssh/ssh_config`);
  const key = await paste(laptop, 'ssh-keygen -q -N "" -f ~/.ssh/id_ed25519 && cat ~/.ssh/*.pub');

  pi.write("/etc/sudoers.d/pi", "pi ALL=(ALL) NOPASSWD: ALL\n");
  await pi.shell(`apt-get update
    apt-get install --yes --no-install-recommends openssh-server
    # The installer has to work on a Pi that has never downloaded the package lists.
    rm -r /var/lib/apt/lists/*
    useradd --create-home --shell /bin/bash pi
    mkdir /home/pi/.ssh
    echo '${key}' >/home/pi/.ssh/authorized_keys
    chown -R pi /home/pi/.ssh`);
}

test("the README's commands install Watercooler on a fresh Debian", { timeout }, async (t) => {
  const internet = await Internet.start(t);
  const laptop = await freshPi(t, "laptop");
  await internet.connect(laptop);
  await paste(laptop, CLONE);

  const first = await freshPi(t, "meeting-room-pi");
  await internet.connect(first);
  await enableSsh(first, laptop);
  // The containers come with all optional packages, but the installer should have to add one.
  await first.shell("dpkg --purge gpiod");

  const screen = await paste(laptop, INSTALL_OVER_SSH);

  await t.test("the installer prints a setup link that opens the dashboard", async () => {
    const [link] = /https:\/\/[\d.:]+\/#setup=\S+/.exec(screen) ?? assert.fail(screen);
    const certificate = await certificateAt(link);
    const page = await (await fetchTrusting(certificate, link)).text();
    const [, script = ""] = /<script[^>]* src="(.+?)"/.exec(page) ?? assert.fail(page);

    const { headers } = await fetchTrusting(certificate, new URL(script, link).href);
    assert.match(headers.get("content-type") ?? "", /javascript/);
  });

  await t.test("the installer announces the browser's warning, with the fingerprint", async () => {
    const { fingerprint256 } = await certificateAt(first.url);
    const digitsOf = (text: string) => text.replace(/[\s:]/g, "").toUpperCase();

    assert.match(screen, /browser\s.*warn/s);
    assert.ok(digitsOf(screen).includes(digitsOf(fingerprint256)), screen);
  });

  await t.test("the Pi serves the manual", async () => {
    assert.match(await (await fetch(`${first.url}/manual/`)).text(), /Getting started/);
  });

  await t.test("the optional packages are installed, and the sources are unchanged", async () => {
    await first.shell("command -v gpiomon");
    assert.equal(await first.shell("dpkg --audit; find /home/pi ! -user pi"), "");

    // All copied files have the time of the commit.
    const sources = "/home/pi/watercooler";
    assert.equal(await first.shell(`find ${sources} -type f -newer ${sources}/LICENSE`), "");
  });

  await t.test("running the installer again neither downloads nor restarts anything", async () => {
    const readPid = () => first.shell("systemctl show --property MainPID watercooler");
    const before = [internet.asked.length, await readPid()];
    await first.shell("cd /home/pi/watercooler && mkdir .git dist node_modules");

    assert.match(await paste(laptop, INSTALL_OVER_SSH), /Nothing has changed.*#setup=/s);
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
