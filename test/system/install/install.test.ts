import assert from "node:assert/strict";
import test from "node:test";
import type { DeviceDocument } from "#office/devices/schemas";
import { OLIVIA } from "../../support/administrator.ts";
import { devicesOf } from "../../support/devices.ts";
import { freePort } from "../hardware/machine.ts";
import { until } from "../hardware/watching.ts";
import { InstalledPi, type InstallFiles, PACKAGES, WAIT_MS_MAX } from "./installed-pi.ts";

const given = process.env.VIRTUAL_PI_INSTALL;
const skip = given === undefined && "needs a virtual Pi. Run: npm run tool -- test-install";

const CONFIG = "/etc/watercooler/watercooler.yaml";
/** The highest exposure level of "systemd-analyze security" that we accept. */
const EXPOSURE_MAX = 2;
/** Shorter than the normal minute, to save time. */
const WATCHDOG_S = 20;
/** How many writes to wait for before the power cut. */
const WRITTEN_MIN = 20;
const SENSORS = [
  { id: "box", platform: "push", name: "box" },
  { id: "door", platform: "gpio", name: "door", pin: 17, kind: "motion" },
  { id: "window", platform: "gpio", name: "window", pin: 27, kind: "contact", pull: "up" },
];
/** A public address (RFC 5737) for a fake of ntfy, which writes each message to a file. */
const PUBLIC_IP = "203.0.113.9";
const NTFY = `
require("node:http").createServer((request, response) => {
  request.pipe(require("node:fs").createWriteStream("/tmp/heard"));
  request.on("end", () => response.end());
}).listen(8099, "${PUBLIC_IP}");
`;
const NOTIFICATIONS = `
rules: { bright: { kind: light, above: 500, say: Close the blinds. } }
notifications: [{ to: ntfy, url: "http://ntfy.example:8099/office" }]
`;
/** Files that may change or stay after a purge, such as Debian's own records. */
const IGNORED_PATHS = [
  /^\/var\/lib\/(?:dpkg|apt|systemd|ucf)\b/,
  /^\/var\/(?:log|cache)\b/,
  /^\/etc\/(?:passwd|group|g?shadow|subuid|subgid)-?$/,
  /^\/etc\/(?:\.pwd\.lock|hosts)$/,
  /^\/root\b/,
  // Files of other services, with the boot id in their names.
  /^\/var\/tmp\/systemd-private-[0-9a-f]+-systemd-/,
];

test("the Debian package installs, runs, upgrades and uninstalls on a Pi", { skip }, async (t) => {
  const files = JSON.parse(given ?? "") as InstallFiles;
  const [older, newer] = files.versions;
  let markMs = performance.now();
  const report = (what: string) => {
    const nowMs = performance.now();
    console.log(`# ${what}: ${((nowMs - markMs) / 1_000).toFixed(1)} s`);
    markMs = nowMs;
  };

  const here = await freePort();
  const there = await freePort();
  const pi = await InstalledPi.boot({ ...files, cable: { here, there } });
  t.after(() => pi.stop());
  report("booted");

  const before = await pi.paths();
  const target = async () => {
    const text = await pi.ask("GET", "/v1/targets/lab/temperature");
    return (JSON.parse(text) as { value: number }).value;
  };
  let id = "";
  const assertSame = async (value: number) => {
    assert.equal((await pi.answers()).id, id, "the identity stays the same");
    assert.equal(await target(), value, "the acknowledged value");
  };

  await t.test("the installer needs no Internet, and prints the setup link", async () => {
    const output = await pi.install(older);
    report("installed");
    const unit = await pi.unit();
    assert.equal(unit.ActiveState, "active", `${output}\n${await pi.journal()}`);

    const self = await pi.answers();
    id = self.id;
    assert.equal(self.version, older);
    assert.equal(self.name, "virtual-pi", "the Pi has the host name");
    report("answers");

    const [, code] = /https:\/\/\S+\/#setup=(\S+)/.exec(output) ?? [];
    assert.ok(code, output);
    await pi.ask("POST", "/v1/setup", { code, ...OLIVIA });
    assert.doesNotMatch(await pi.shell("watercooler status"), /#setup=/, "the link works once");

    assert.ok((await pi.attempt("bash -c '</dev/tcp/10.0.2.15/80'")).ok, "the page needs no port");
    assert.match(await pi.shell(`stat -c '%a %U:%G' ${CONFIG}`), /^640 root:watercooler/);
    assert.match(await pi.shell("stat -c '%a %U' /var/lib/watercooler"), /^700 watercooler/);
    assert.equal((await pi.attempt("systemctl is-enabled watercooler")).text.trim(), "enabled");
    assert.equal((await pi.attempt(`watercooler doctor config ${CONFIG}`)).ok, true);
  });

  await t.test("a second Pi joins with a code, and can be removed again", async (part) => {
    const cable = { here: there, there: here };
    const second = await InstalledPi.boot({ ...files, disk: files.secondDisk, cable });
    part.after(() => second.stop());
    // Both machines have the same address on eth0.
    await second.shell("ip link set eth0 down && hostname kitchen-pi");
    await Promise.all([pi.plugIn("192.168.7.1"), second.plugIn("192.168.7.2")]);

    // This Debian image has no curl, so only the code is used here. The tests in containers run the
    // whole installation command.
    const { code } = JSON.parse(await pi.shell("watercooler pis add --json")) as { code: string };
    const output = await second.install(older, `--join ${code}`);
    assert.match(output, /kitchen-pi in Kitchen/, `${output}\n${await second.journal()}`);
    assert.doesNotMatch(output, /#setup=/);

    const isOnline = async () => /kitchen-pi.*online/.test(await pi.shell("watercooler pis"));
    await until(isOnline, WAIT_MS_MAX, () => "the second Pi");
    assert.equal((await second.attempt("test -e /var/lib/watercooler/join-code")).ok, false);
    report("joined, boot included");

    await pi.shell("watercooler pis remove kitchen-pi");
    const knows = async () => /has been removed from the office/.test(await second.journal());
    await until(knows, WAIT_MS_MAX, () => "the removal on the second Pi");

    // A removed node must keep running, or systemd would restart it endlessly.
    await second.attempt("systemctl restart watercooler");
    assert.equal((await second.unit()).ActiveState, "active");
    assert.match(await second.shell("watercooler status 2>&1 || true"), /has been removed/);
    report("removed");
  });

  await t.test("all sensors work inside the sandbox", async () => {
    const file = await pi.shell(`cat ${CONFIG}`);
    await pi.write(CONFIG, `${file}\nnode: { room: lab }\nneighbours: { update_interval: 1s }\n`);
    await pi.shell("systemctl restart watercooler");
    await pi.answers();

    await pi.change(devicesOf({ id, name: "virtual-pi" }, { sensors: SENSORS }));
    // Nobody added the BME280 on I2C, so the Pi has to detect it by itself.
    const measures = async () => {
      const text = await pi.ask("GET", "/v1/readings");
      const devices = await pi.ask("GET", "/v1/devices");
      return /"motion"/.test(text) && /"contact"/.test(text) && /"bme280"/.test(devices);
    };
    await until(measures, WAIT_MS_MAX, () => "all sensors");

    // Remove the BME280, because it has no calibration data here and would fail the Pi's health.
    const listedDevices = JSON.parse(await pi.ask("GET", "/v1/devices")) as DeviceDocument[];
    const chip = listedDevices.find(({ adopted }) => !adopted) ?? assert.fail();
    await pi.ask("DELETE", `/v1/devices/${chip.id}`);

    const reading = { sensor: "box", kind: "light", value: 120 };
    await pi.ask("POST", "/v1/readings", reading);
    await pi.ask("PUT", "/v1/targets/lab/temperature?create=yes", { value: 20 });
    await assertSame(20);

    // QEMU's name server answers ARP, but this Pi was not told of it. Only a scan finds it.
    const isFound = async () => (await pi.ask("GET", "/v1/network")).includes('"10.0.2.3"');
    await until(isFound, WAIT_MS_MAX, () => "a host that never talked to the Pi");

    const text = await pi.shell("systemd-analyze security watercooler --no-pager | tail -1");
    console.log(`# ${text.trim()}`);
    const [, exposure] = /exposure level for watercooler.service: ([\d.]+)/.exec(text) ?? [];
    assert.ok(Number(exposure) < EXPOSURE_MAX, text);
    report("sandbox");
  });

  await t.test("the sandbox allows notifications to reach the Internet", async () => {
    await pi.write("/tmp/ntfy.cjs", NTFY);
    await pi.write("/tmp/office.yaml", NOTIFICATIONS);
    await pi.shell(`ip addr add ${PUBLIC_IP}/32 dev lo`);
    await pi.shell(`echo ${PUBLIC_IP} ntfy.example >>/etc/hosts`);
    await pi.shell(`systemd-run ${PACKAGES}/node /tmp/ntfy.cjs`);

    await pi.shell("watercooler settings import /tmp/office.yaml");
    await pi.ask("POST", "/v1/readings", { sensor: "box", kind: "light", value: 900 });
    const isHeard = async () => (await pi.attempt("grep 'Close the blinds' /tmp/heard")).ok;
    await until(isHeard, WAIT_MS_MAX, () => "the announcement");
    await pi.shell("watercooler settings set notifications null");
    report("announced");
  });

  await t.test("a reload accepts a valid configuration and refuses an invalid one", async () => {
    const good = await pi.shell(`cat ${CONFIG}`);
    const unit = await pi.unit();
    await pi.write(CONFIG, `${good}\nwrong: key\n`);
    const refused = await pi.attempt("systemctl reload watercooler");
    assert.equal(refused.ok, false, "systemctl reports the failure");
    assert.equal((await pi.answers()).room, "lab", "the old configuration stays");

    await pi.write(CONFIG, good.replace("room: lab", "room: lab, name: bench"));
    const reloaded = await pi.attempt("systemctl reload watercooler");
    assert.equal(reloaded.ok, true, `${reloaded.text}\n${await pi.journal()}`);
    await until(
      async () => (await pi.self())?.name === "bench",
      WAIT_MS_MAX,
      () => "the new name",
    );

    // If the node ends before it reports the reload, systemd 252 waits until the start's time
    // limit.
    await until(
      async () => (await pi.unit()).ActiveState === "active",
      WAIT_MS_MAX,
      () => "the end of the reload",
    );
    assert.equal((await pi.unit()).MainPID, unit.MainPID, "the same process");
    report("reloaded");
  });

  await t.test("a killed node restarts", async () => {
    const unit = await pi.unit();
    await pi.shell("systemctl kill -s KILL watercooler");
    await pi.comesBack(unit);
    await assertSame(20);
    report("back after a kill");
  });

  await t.test("the watchdog restarts a frozen node", async () => {
    const dropIn = "/run/systemd/system/watercooler.service.d";
    await pi.shell(`mkdir -p ${dropIn}`);
    await pi.write(`${dropIn}/watchdog.conf`, `[Service]\nWatchdogSec=${WATCHDOG_S}s\n`);
    await pi.shell("systemctl daemon-reload && systemctl restart watercooler");
    await pi.answers();
    const unit = await pi.unit();
    report("started with a short watchdog");

    await pi.shell(`kill -STOP ${unit.MainPID}`);
    await pi.comesBack(unit);
    assert.match(await pi.shell("journalctl -u watercooler --no-pager"), /Watchdog timeout/);
    await assertSame(20);

    await pi.shell(`rm -r ${dropIn} && systemctl daemon-reload && systemctl restart watercooler`);
    await pi.answers();
    report("back after a freeze");
  });

  await t.test("a power cut during writes loses no acknowledged write", async () => {
    let acknowledged = 20;
    let written = 0;
    let failed: Error | undefined;
    let isOn = true;
    const put = (value: number) =>
      pi.ask("PUT", "/v1/targets/lab/temperature?create=yes", { value });

    const writing = (async () => {
      for (let value = 10; isOn; value = value === 29.9 ? 10 : Math.round(value * 10 + 1) / 10) {
        await put(value);
        acknowledged = value;
        written += 1;
      }
    })().catch((error: Error) => {
      failed = error;
    });
    await until(
      async () => failed !== undefined || written >= WRITTEN_MIN,
      WAIT_MS_MAX,
      () => "some writes",
    );

    const cut = pi.cutPower();
    isOn = false;
    await Promise.all([cut, writing]);
    assert.match(String(failed?.message ?? "the machine is gone"), /the machine is gone/);

    await pi.answers();
    const now = await target();
    const next = Math.round(acknowledged * 10 + 1) / 10;
    assert.ok(
      now === acknowledged || now === next,
      `${acknowledged} was acknowledged, it is ${now}`,
    );
    assert.equal((await pi.self())?.id, id);
    await pi.ask("PUT", "/v1/targets/lab/temperature?create=yes", { value: 21 });
    report("back after a power cut, boot included");
  });

  await t.test("an upgrade keeps the identity, the data and the configuration", async () => {
    await pi.install(newer);
    report("upgraded");
    assert.equal((await pi.unit()).ActiveState, "active", await pi.journal());
    assert.equal((await pi.answers()).version, newer);
    await assertSame(21);

    const kept = await pi.shell("ls /var/lib/watercooler-update/packages | cut -d _ -f 2");
    assert.deepEqual(kept.trim().split("\n").sort(), [older, newer].sort());
    assert.equal((await pi.self())?.room, "lab");
    await until(
      async () => (await pi.health())?.status === "ok",
      WAIT_MS_MAX,
      () => "health to be ok",
    );
  });

  await t.test("removing the package keeps the data, and a new installation uses it", async () => {
    const output = await pi.apt("remove watercooler");
    assert.match(output, /kept in \/var\/lib\/watercooler/);
    assert.notEqual((await pi.unit()).ActiveState, "active");
    assert.equal((await pi.attempt("test -e /usr/lib/watercooler")).ok, false);

    await pi.install(newer);
    await assertSame(21);
    report("removed and installed again");
  });

  await t.test("purging the package removes everything", async () => {
    const output = await pi.apt("purge watercooler");
    assert.match(output, /Deleting \/var\/lib\/watercooler .*\/etc\/watercooler and the user/);

    const after = await pi.paths();
    const left = [...after].filter(
      (path) => !before.has(path) && !IGNORED_PATHS.some((note) => note.test(path)),
    );
    assert.deepEqual(left, []);
    const lost = [...before].filter(
      (path) => !after.has(path) && !IGNORED_PATHS.some((note) => note.test(path)),
    );
    assert.deepEqual(lost, []);

    assert.equal((await pi.attempt("getent passwd watercooler")).ok, false);
    assert.equal((await pi.attempt("getent group watercooler")).ok, false);
    const units = await pi.shell("systemctl list-units --all --no-legend --failed --plain");
    assert.doesNotMatch(units, /watercooler/);
    report("purged");
  });
});
