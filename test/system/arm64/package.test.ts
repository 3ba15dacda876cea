import assert from "node:assert/strict";
import test from "node:test";
import { devicesOf } from "../../support/devices.ts";
import { until } from "../hardware/watching.ts";
import { InstalledPi, type InstallFiles, PACKAGES, WAIT_MS_MAX } from "../install/installed-pi.ts";

const given = process.env.VIRTUAL_PI_ARM64;
const skip = given === undefined && "needs an emulated Pi. Run: npm run tool -- test-arm64";

const PROGRAM = "/usr/lib/watercooler";
const TARGET = "/v1/targets/lab/temperature";
/** The guest has no I2C bus and no GPIO, so the service does not load these modules. */
const LOAD_MODULES = `
for (const name of ["i2c-bus", "onoff"]) require(name);
new (require("epoll").Epoll)(() => {}).close();
console.log(require("node:fs").readFileSync("/proc/self/maps", "utf8"));
`;

test("a published release installs, runs and upgrades on arm64", { skip }, async (t) => {
  const files = JSON.parse(given ?? "") as InstallFiles;
  const [older, newer] = files.versions;
  const pi = await InstalledPi.boot(files);
  t.after(() => pi.stop());
  assert.equal(await pi.shell("uname -m && getconf PAGESIZE"), "aarch64\n16384\n");

  // On a busy host, the emulated service can miss the watchdog's one-minute deadline. The
  // test-install tool covers the watchdog instead.
  await pi.shell("systemctl service-watchdogs no");

  // The guest has no Internet, so it serves the releases to itself.
  const publish = (version: string) => pi.shell(`ln -sfn ${PACKAGES}/${version} /srv/releases`);
  await publish(older);
  await pi.shell("rm -f /etc/apt/sources.list");
  await pi.shell("systemd-run python3 -m http.server --bind 127.0.0.1 --directory /srv");
  const serves = async () => (await pi.shell("ss -ltn")).includes(":8000");
  await until(serves, WAIT_MS_MAX, () => "the web server");

  const output = await pi.shell("cat /srv/releases/install.sh | sh");
  const self = await pi.answers();
  const assertSame = async (version: string) => {
    const now = await pi.answers();
    assert.deepEqual([now.id, now.version], [self.id, version]);
    assert.equal(JSON.parse(await pi.ask("GET", TARGET)).value, 21.5);
  };

  await t.test(
    "apt installs the package, and the service runs with its seccomp filter",
    async () => {
      assert.match(output, /https:\/\/\S+\/#setup=/);
      assert.equal(self.version, older);
      assert.ok(await pi.health(), await pi.journal());
      const { MainPID, NRestarts } = await pi.unit();
      assert.equal(NRestarts, "0", await pi.journal());
      assert.match(await pi.shell(`cat /proc/${MainPID}/status`), /^Seccomp:\s+2$/m);
    },
  );

  await t.test("the native modules load, and a serial board sends a reading", async () => {
    const sensors = [{ platform: "serial", name: "board", path: "/dev/ttyS0" }];
    await pi.change(devicesOf(self, { sensors }));
    const arrives = async () => {
      pi.say(JSON.stringify({ sensor: "lamp", kind: "light", value: 1234 }));
      return (await pi.ask("GET", "/v1/readings")).includes('"value":1234');
    };
    await until(arrives, WAIT_MS_MAX, () => "the board's reading");

    const service = await pi.shell(`cat /proc/${(await pi.unit()).MainPID}/maps`);
    assert.match(service, /better.sqlite3\S*\.node$/m);
    assert.match(service, /serialport\S*\.node$/m);

    const others = await pi.shell(`cd ${PROGRAM} && ./node -e '${LOAD_MODULES}'`);
    assert.match(others, /i2c\.node$/m);
    assert.match(others, /epoll\.node$/m);
  });

  await t.test("a target survives a restart", async () => {
    await pi.ask("PUT", `${TARGET}?create=yes`, { value: 21.5 });
    await pi.shell("systemctl restart watercooler");
    await assertSame(older);
  });

  await t.test("apt installs the next release, and keeps the data", async () => {
    await pi.shell("echo '# Edited.' >>/etc/watercooler/watercooler.yaml");
    await publish(newer);
    assert.doesNotMatch(await pi.apt("update --audit"), /^(?:W|E|Warning|Error):/m);
    await pi.apt("upgrade");
    await assertSame(newer);
    assert.match(await pi.shell("cat /etc/watercooler/watercooler.yaml"), /# Edited/);
  });
});
