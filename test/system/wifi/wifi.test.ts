// NetworkManager gives up on a Wi-Fi network after a failed handshake, which can happen while the
// router restarts. These tests check that the package's retry timer reconnects the Pi, and that
// power saving stays off.

import assert from "node:assert/strict";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { until } from "../../support/until.ts";
import { Machine, type MachineFiles } from "../hardware/machine.ts";

const GIVEN = process.env.VIRTUAL_PI_WIFI;
const skip = GIVEN === undefined && 'run "npm run tool -- test-wifi"';

const PASSWORD = "the-office-password";
const REFUSAL_MS = Number(process.env.REFUSAL_MINUTES ?? 10) * MINUTE_MS;
/**
 * Covers the retry timer's two minutes, plus NetworkManager's five-minute pause after other
 * failures.
 */
const RETURN_MS_MAX = 8 * MINUTE_MS;
/** NetworkManager tries again within seconds, if it does at all. */
const QUIET_MS = 30 * SECOND_MS;
const RETRY = "watercooler-wifi-retry";

/**
 * Moves the second radio into a router's namespace, where NetworkManager can't see it, and adds the
 * Pi's Wi-Fi connection.
 */
const SET_UP = `set -e
  ip netns add router
  iw phy phy1 set netns name router
  systemctl start NetworkManager
  nmcli connection add type wifi ifname wlan0 con-name office ssid office \
    wifi-sec.key-mgmt wpa-psk wifi-sec.psk ${PASSWORD} \
    ipv4.method manual ipv4.addresses 192.168.4.2/24 ipv6.method disabled`;
/** The steps of the package that concern Wi-Fi. */
const INSTALL = `set -e
  cp -r /opt/virtual-pi/root/usr /
  systemctl daemon-reload
  sh /usr/share/watercooler/apply-wifi-settings`;

/** Starts the access point again. With another password, each handshake of the Pi fails. */
async function restartRouter(pi: Machine, password: string): Promise<void> {
  const radio = "interface=wlan1\nssid=office\nhw_mode=g\nchannel=1\n";
  const security = `wpa=2\nwpa_key_mgmt=WPA-PSK\nrsn_pairwise=CCMP\nwpa_passphrase=${password}\n`;
  await pi.write("/run/router.conf", radio + security);
  await pi.shell(`systemctl stop router
    systemd-run --collect --unit router ip netns exec router hostapd /run/router.conf`);
}

test("the package keeps Wi-Fi connected, with real NetworkManager and hostapd", {
  skip,
}, async (context) => {
  const pi = await Machine.boot(JSON.parse(GIVEN ?? "") as MachineFiles);
  context.after(() => pi.stop());

  const isConnected = async () =>
    (await pi.shell("nmcli -g GENERAL.STATE device show wlan0")).startsWith("100");
  const powerSaving = async () => (await pi.shell("iw dev wlan0 get power_save")).trim();
  const logged = async (words: string) =>
    Number(await pi.shell(`journalctl -u NetworkManager | grep -c "${words}" || true`));
  const attempts = () => logged("Activation: starting connection 'office'");
  const refuse = async () => {
    const givenUp = () => logged("> failed (reason 'no-secrets'");
    const before = await givenUp();
    await restartRouter(pi, "the-router-is-starting");
    await until("NetworkManager gives up", async () => (await givenUp()) > before, RETURN_MS_MAX);
  };

  await pi.shell(SET_UP);
  await restartRouter(pi, PASSWORD);
  await until("the Pi is connected", isConnected, RETURN_MS_MAX);

  await context.test(
    "without the package, Wi-Fi stays disconnected after one failed handshake",
    async () => {
      await pi.shell("nmcli connection modify office connection.autoconnect-retries 0");
      await refuse();
      const before = await attempts();
      await restartRouter(pi, PASSWORD);
      await sleep(QUIET_MS);
      assert.equal(await attempts(), before);
      assert.equal(await isConnected(), false);

      await pi.shell("nmcli connection modify office connection.autoconnect-retries -1");
      await pi.shell("nmcli connection up office");
    },
  );

  await context.test(
    "the package turns power saving off without dropping the connection",
    async () => {
      // A real Pi's Wi-Fi driver starts with power saving on.
      await pi.shell("iw dev wlan0 set power_save on");
      const before = await logged("(wlan0): state change");

      await pi.shell(INSTALL);
      await pi.shell(`systemctl start ${RETRY}.service`);
      assert.equal(await powerSaving(), "Power save: off");
      assert.equal(await logged("(wlan0): state change"), before);
      assert.equal(await logged("watercooler.*agent registered"), 0);
    },
  );

  await context.test("a connection that somebody turned off stays off", async () => {
    await pi.shell("nmcli connection down office");
    const before = await attempts();
    await pi.shell(`systemctl start ${RETRY}.service`);
    await sleep(QUIET_MS);
    assert.equal(await attempts(), before);
    await pi.shell("nmcli connection up office");
  });

  await context.test(
    "the Pi reconnects after being refused for a long time, with power saving off",
    async () => {
      // Restart NetworkManager, to check that the retry timer starts with it, as it must at boot.
      await pi.shell("systemctl stop NetworkManager && systemctl start NetworkManager");
      await until("the Pi is connected", isConnected, RETURN_MS_MAX);

      await refuse();
      await pi.shell("iw dev wlan0 set power_save on");
      const before = await attempts();
      await sleep(REFUSAL_MS);
      console.log(`# attempts during the refusal: ${(await attempts()) - before}`);

      await restartRouter(pi, PASSWORD);
      const tookMs = await until("the Pi is back", isConnected, RETURN_MS_MAX);
      console.log(`# back after ${Math.round(tookMs / SECOND_MS)} s`);
      assert.equal(await powerSaving(), "Power save: off");
      assert.equal(await pi.shell(`journalctl --quiet -u ${RETRY}.service`), "");
    },
  );
});
