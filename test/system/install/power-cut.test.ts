// Tests power cuts during updates. This needs a virtual Pi, which, unlike a killed container, loses
// everything that its kernel hasn't yet written to disk.

import assert from "node:assert/strict";
import test from "node:test";
import { GATEWAY } from "../hardware/machine.ts";
import { atStart, type PackageChange, Releases } from "../updates/releases.ts";
import { holds, STATE, setHealthCheck, statusOf, update } from "../updates/updated-pi.ts";
import { InstalledPi, type InstallFiles } from "./installed-pi.ts";

const given = process.env.VIRTUAL_PI_INSTALL;
const skip = given === undefined && "needs a virtual Pi. Run: npm run tool -- test-install";

/** An emulated Pi needs a part of this time to start the service. */
const HEALTH_CHECK_S = 90;
/** This is the default. An emulated Pi can spend all of a shorter check on booting. */
const HEALTH_CHECK_AT_BOOT_S = 600;
const TARGET = "/v1/targets/lab/temperature";
const SENSOR_WORKS = "grep -q ^sensor /run/watercooler/working";
/** dpkg has unpacked some files, and none has its final name. */
const UNPACKING = "[ -e /usr/lib/watercooler/node.dpkg-new ]";
/** dpkg has replaced all files, and runs the package's script. */
const CONFIGURING = "pidof -x watercooler.postinst";
const ROLLING_BACK = `grep -qs '^back rolled_back stopped' ${STATE}/health-check/phase`;

test("a Pi survives power cuts during updates", { skip }, async (t) => {
  const { updates, ...files } = JSON.parse(given ?? "") as InstallFiles;
  const site = { built: updates.built, work: files.work };
  const releases = await Releases.start({ ...site, listensOn: "127.0.0.1", reachedAt: GATEWAY });
  t.after(() => releases.stop());
  const gateway = { [releases.port]: releases.port };
  const pi = await InstalledPi.boot({ ...files, root: updates.root, disk: updates.disk, gateway });
  t.after(() => pi.stop());

  let installed = "1.1";
  await releases.publish(await releases.variant(installed));
  await setHealthCheck(pi, HEALTH_CHECK_S);
  await pi.shell(`curl -fsSL ${releases.url}/install.sh | sh`);
  await pi.shell("watercooler devices add simulated --name Climate");
  const { id } = await pi.answers();
  const keySums = () => pi.shell("cd /var/lib/watercooler; sha256sum identity.pem membership.json");
  const keys = await keySums();
  let target = 20;

  /** Publishes a version, and sets a target that must survive. */
  const prepare = async (version: string, change?: PackageChange) => {
    await releases.publish(await releases.variant(version, change));
    await holds(pi, SENSOR_WORKS);
    target += 0.5;
    await pi.ask("PUT", `${TARGET}?create=yes`, { value: target });
  };

  /**
   * Cuts the power once a shell condition holds. dpkg is frozen first, so that it gets no further.
   */
  const cutWhen = async (condition: string) => {
    await pi.shell(`until ${condition}; do sleep 0.1; done; kill -STOP $(pidof dpkg)`);
    await pi.cutPower();
  };

  const assertEnds = async (expected: string, version: string, cuts?: () => Promise<void>) => {
    const { outcome, reason, log } = await update(pi, version, cuts);
    assert.equal(`${outcome} ${reason}`, expected, log.join("\n"));
  };

  const assertIntact = async () => {
    await holds(pi, SENSOR_WORKS);
    const self = await pi.answers();
    assert.deepEqual([self.id, self.version], [id, installed]);
    assert.equal(await keySums(), keys);
    assert.equal(JSON.parse(await pi.ask("GET", TARGET)).value, target);

    assert.equal(await pi.shell("dpkg --audit; find /usr /etc -xdev -name '*.dpkg-*'"), "");
    await pi.shell(`dpkg-deb --fsys-tarfile ${STATE}/packages/watercooler_${installed}_amd64.deb |
      tar --compare --directory /`);
    await holds(pi, `! find /etc/systemd/system ${STATE} -name '*health-check*' | grep .`);
  };

  await t.test("a power cut while dpkg unpacks leaves the Pi on the previous version", async () => {
    await prepare("1.2");
    await assertEnds("postponed interrupted", "1.2", () => cutWhen(UNPACKING));
    await assertIntact();
  });

  await t.test(
    "a second power cut, while dpkg configures, marks that version as rolled back",
    async () => {
      await assertEnds("rolled_back interrupted", "1.2", () => cutWhen(CONFIGURING));
      await assertIntact();
    },
  );

  await t.test(
    "a bad build is rolled back, despite two power cuts during the rollback",
    async () => {
      await prepare("1.3", atStart("exit 1"));
      await assertEnds("rolled_back stopped", "1.3", async () => {
        await cutWhen(`${ROLLING_BACK} && ${UNPACKING}`);
        await cutWhen(CONFIGURING);
      });
      await assertIntact();
    },
  );

  await t.test(
    "a good build stays installed, despite power cuts during and just after its health check",
    async () => {
      await setHealthCheck(pi, HEALTH_CHECK_AT_BOOT_S);
      await prepare("1.4");
      await assertEnds("updated null", "1.4", async () => {
        await holds(pi, `grep -q ^watch ${STATE}/health-check/phase`);
        await pi.cutPower();
      });
      await pi.cutPower();

      installed = "1.4";
      await assertIntact();
      assert.equal((await statusOf(pi)).result?.outcome, "updated");
    },
  );
});
