// Tests the Debian package with real apt and systemd.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { Container, startReleases } from "./container.ts";

const KEPT = "/var/lib/watercooler-update/packages";
const SOURCE = "/etc/apt/sources.list.d/watercooler.sources";
const INSTALLER = "sh /usr/share/watercooler/install.sh";
/** Debian's own records may change. */
const IGNORED_PATHS =
  "^/var/(lib/(dpkg|apt|systemd)|log|cache|tmp)|^/etc/(passwd|group|g?shadow|.pwd)";
const PATHS = `find /etc /usr /var -xdev | grep -Ev '${IGNORED_PATHS}' | sort`;

/**
 * Boots a container with the settings of Raspberry Pi OS. Its fake raspi-config only records the
 * requested changes, in /srv/set.
 */
async function freshPi(t: TestContext): Promise<Container> {
  const pi = await Container.boot("lab-pi");
  t.after(() => pi.stop());
  const volatile = "[Journal]\nStorage=volatile\n";
  pi.write("/usr/lib/systemd/journald.conf.d/40-rpi-volatile-storage.conf", volatile);
  pi.write("/usr/bin/raspi-config", "case $2 in get*) echo 1 ;; *) echo $2 $3 >>/srv/set ;; esac");
  pi.write("/usr/bin/pinctrl", "echo ' 4: ip    pu | hi // GPIO4 = input'");
  await pi.shell("chmod +x /usr/bin/raspi-config /usr/bin/pinctrl; rm -rf /var/log/journal");
  await pi.cutPower();
  return pi;
}

const keptVersions = async (pi: Container) =>
  (await pi.shell(`ls ${KEPT} | cut -d _ -f 2 | xargs`)).trim();

test("the package sets up a Pi without the installer, and purging it undoes everything", async (t) => {
  const releases = await startReleases();
  t.after(() => releases.stop());
  const pi = await freshPi(t);
  const before = await pi.shell(PATHS);
  const first = pi.copy(await releases.variant("1.1"));
  const third = pi.copy(await releases.variant("1.3"));

  await t.test("apt installs a package file, and the Pi keeps a copy", async () => {
    await pi.shell(`apt-get install -y ${first}`);
    await pi.shell(`cmp ${first} ${KEPT}/watercooler_1.1_amd64.deb`);
    await pi.shell("systemctl is-active watercooler");
    assert.equal(await pi.shell(`stat -c '%a %U' ${KEPT} ${KEPT}/*`), "755 root\n644 root\n");
    assert.equal(await pi.shell("cat /srv/set"), "do_i2c 0\ndo_onewire 0\n");
    await pi.shell("udevadm verify /usr/lib/udev/rules.d/60-watercooler-one-wire.rules");
  });

  await t.test("the journal outlasts a power cut", async () => {
    await pi.shell("logger -p warning last-words && journalctl --sync");
    await pi.cutPower();
    assert.match(await pi.shell("journalctl -p warning"), /last-words/);
  });

  await t.test(
    "apt upgrade finds the new release, and leaves the I2C and 1-Wire settings alone",
    async () => {
      await releases.publish(await releases.variant("1.2"));
      await pi.shell("apt-get update --error-on=any && apt-get upgrade -y");
      assert.equal(await keptVersions(pi), "1.1 1.2");
      assert.equal(await pi.shell("wc -l </srv/set"), "2\n");
    },
  );

  await t.test(
    "installing with dpkg also keeps a copy of the package, and deletes the oldest copy",
    async () => {
      await pi.shell(`cd /srv && mv ${third} 'any name.deb' && dpkg -i 'any name.deb'`);
      assert.equal(await keptVersions(pi), "1.2 1.3");
    },
  );

  await t.test("the installer leaves a newer or the same package alone", async () => {
    const pid = () => pi.shell("systemctl show -p MainPID watercooler");
    const running = await pid();
    assert.match(await pi.shell(INSTALLER), /has a newer version \(1\.3\)/);
    assert.match(await pi.shell(`${INSTALLER} '/srv/any name.deb'`), /already installed/);
    assert.equal(await pid(), running);
  });

  await t.test("the kept package file can be used to downgrade", async () => {
    await pi.shell(`apt-get install -y --allow-downgrades ${KEPT}/watercooler_1.2_amd64.deb`);
    assert.match(await pi.shell("watercooler --version"), /\b1\.2\b/);
    assert.equal(await keptVersions(pi), "1.2 1.3");
  });

  await t.test("an apt source that an administrator has edited is not overwritten", async () => {
    await pi.shell(`sed -i '1i # Our mirror.' ${SOURCE} && dpkg -i '/srv/any name.deb'`);
    await pi.shell(`grep mirror ${SOURCE} && rm ${SOURCE} && dpkg -i '/srv/any name.deb'`);
    await pi.shell(`test -L ${SOURCE}`);
  });

  await t.test(
    "removing the package keeps the data, and leaves apt working without warnings",
    async () => {
      await pi.shell("apt-get remove -y watercooler");
      assert.doesNotMatch(await pi.shell("apt-get update"), /^[NWE]:|watercooler/m);
      assert.equal(await pi.shell("find /etc/apt /usr/lib/systemd -xtype l"), "");
      await pi.shell("test -e /var/lib/watercooler/membership.json");
    },
  );

  await t.test("purging the package leaves no files, and turns 1-Wire off", async () => {
    await pi.shell("apt-get purge -y watercooler");
    pi.write("/srv/before", before);
    assert.equal((await pi.attempt(`${PATHS} | diff /srv/before -`)).output, "");
    assert.equal(await pi.shell("tail -n +3 /srv/set"), "do_onewire 1\n");
  });
});
