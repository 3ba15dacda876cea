// Tests Bluetooth thermometers with real BlueZ and a fake Bluetooth chip, on a virtual Pi. The
// results are read from `desk`, a second node that runs on the test machine.

import assert from "node:assert/strict";
import test from "node:test";
import type { DiscoveredDeviceDocument } from "#office/devices/schemas";
import { toStoredSettings } from "#office/devices/stored-settings";
import { deviceTable } from "#office/devices/tables";
import type { NodeDocument } from "#office/nodes/schemas";
import type { RoomDocument } from "#office/rooms/schemas";
import { assertWithin } from "../../support/until.ts";
import { BluetoothChip, type Sender } from "./bluetooth-chip.ts";
import { HostNode } from "./host-node.ts";
import { Machine, type MachineFiles } from "./machine.ts";
import { install, ROOM, watercooler } from "./service.ts";
import { get, until } from "./watching.ts";

const SHOWN_MS_MAX = 15_000;
/** Much longer than needed, for busy machines. */
const WAIT_MS_MAX = 180_000;
const FLOOD_COUNT = 60;

const hex = (...bytes: readonly number[]) => Buffer.from(bytes).toString("hex");
const field = (type: number, data: string) => hex(data.length / 2 + 1, type) + data;
const named = (name: string) => field(0x09, Buffer.from(name).toString("hex"));
const FLAGS = field(0x01, "06");

const bthome = (degrees: number, address = "e4:c1:38:f0:0d:12"): Sender => ({
  address,
  data: FLAGS + field(0x16, `d2fc40016402${hex((degrees * 100) & 0xff, (degrees * 100) >> 8)}`),
});
/** Only the scan response says that this is a meter. */
const switchBot = (degrees: number): Sender => ({
  address: "d2:68:00:00:00:02",
  data: FLAGS + field(0xff, `6909d268000000020b0300${hex(0x80 + degrees)}2d`),
  response: field(0x16, "3dfd690064"),
});
const PHONES: readonly Sender[] = [
  {
    address: "c0:ff:ee:00:00:01",
    data: FLAGS + field(0xff, "4c001005031c"),
    response: named("Annas-phone"),
  },
  // Its data begins like that of BTHome, so BlueZ 5.69 and later report it.
  { address: "40:ff:ee:00:00:02", data: FLAGS + field(0x16, `aafe40${"5a".repeat(20)}`) },
];
const PHONE = /ff.?ee.?00.?00.?0[12]|Annas-phone/i;

const given = process.env.VIRTUAL_PI;
const skip =
  (given === undefined && "needs a virtual Pi. Run: npm run tool -- test-hardware") ||
  !new RegExp(process.env.VIRTUAL_PI_ONLY ?? "").test("Bluetooth");

test("Bluetooth thermometers work on a virtual Pi", { skip }, async (t) => {
  const files = JSON.parse(given ?? "") as MachineFiles & { readonly python: string };
  const chip = new BluetoothChip(files.work);
  const pi = await Machine.boot({ ...files, chip: chip.socket });
  t.after(() => pi.stop());
  chip.start(files.python);
  t.after(() => chip.stop());
  const desk = await HostNode.start(pi.ports.mesh, files.work);
  t.after(() => desk.stop());

  /** Waits until a list in the desk node's API contains a matching item, and returns that item. */
  const atDesk = <T>(path: string, holds: (item: T) => boolean) => {
    let last: readonly T[] | undefined;
    const poll = async () => {
      const isDiscovery = path === "/v1/discovered-devices";
      last = await (isDiscovery ? desk.discover<T>() : get<T[]>(desk.url + path));
      if (path.includes("devices")) assert.doesNotMatch(JSON.stringify(last ?? []), PHONE);
      return last?.find(holds);
    };
    return until(poll, WAIT_MS_MAX, () => `${holds} in ${path}: ${JSON.stringify(last)}`);
  };
  const shown = (room: string, degrees: number) =>
    atDesk<RoomDocument>(
      "/v1/rooms",
      (view) => view.room === room && view.readings.temperature?.value === degrees,
    );
  const send = (degrees: number, ...more: readonly Sender[]) =>
    chip.surround([bthome(degrees), switchBot(degrees), ...PHONES, ...more]);

  let degrees = 20;
  /** Makes both thermometers send a new temperature, and waits until both are shown. */
  const expectNewReadings = async (...more: readonly Sender[]) => {
    degrees += 1;
    send(degrees, ...more);
    await Promise.all([shown("attic", degrees), shown("cellar", degrees)]);
  };

  const scans = (state: string) =>
    until(
      async () => chip.states.at(-1) === state,
      WAIT_MS_MAX,
      () => `scanning ${state}: ${chip.states}`,
    );
  const doctorSays = async (words: RegExp) =>
    assert.match((await watercooler(pi, "doctor")).text, words);
  const problem = (words: RegExp) =>
    atDesk<{ problem?: string }>("/v1/devices", (device) => words.test(device.problem ?? ""));

  await install(pi, desk.membership(["virtual-pi", ROOM]));
  await atDesk<NodeDocument>("/v1/nodes", ({ name }) => name === "virtual-pi");
  send(degrees);

  await t.test("an adapter that is plugged in later finds both thermometers", async () => {
    await desk.discover();
    await pi.run("systemd-run", "btattach", "-B", "/dev/ttyS2", "-P", "h4");
    await scans("active");
    console.log(`# BlueZ ${(await pi.run("bluetoothd", "--version")).trim()}`);

    let slowestMs = 0;
    for (const [room, { address }] of [
      ["attic", bthome(degrees)],
      ["cellar", switchBot(degrees)],
    ] as const) {
      const lookedMs = performance.now();
      const { id, settings } = await atDesk<DiscoveredDeviceDocument>(
        "/v1/discovered-devices",
        ({ where }) => where.includes(address),
      );
      await desk.change([
        deviceTable.change(id, toStoredSettings({ ...(settings ?? assert.fail()), room })),
      ]);
      await shown(room, degrees);
      const tookMs = Math.round(performance.now() - lookedMs);
      console.log(`# ${settings?.name}: found, adopted and shown in ${tookMs} ms`);
      slowestMs = Math.max(slowestMs, tookMs);
    }

    // Checked last, because the next steps need both thermometers.
    assertWithin(slowestMs, SHOWN_MS_MAX);
  });

  await t.test(
    "the service doesn't run as root, and scans passively outside device discovery",
    async () => {
      const status = await pi.shell("cat /proc/$(systemctl show watercooler -P MainPID)/status");
      assert.doesNotMatch(status, /^Uid:\s+0\b/m);
      assert.match(status, /^Seccomp:\s+2/m);

      await until(
        async () => (await pi.run("bluetoothctl", "show")).includes("Discovering: no"),
        WAIT_MS_MAX,
        () => "the end of the active scan",
      );
      await scans("passive");
      await expectNewReadings();
      await doctorSays(/ok +bluetooth/);
    },
  );

  for (const command of [
    "systemctl restart bluetooth",
    "systemctl kill --signal=KILL bluetooth",
    "systemctl restart dbus",
    "systemctl restart watercooler",
  ]) {
    await t.test(`both thermometers still work after "${command}"`, async () => {
      await pi.shell(command);
      await expectNewReadings();
    });
  }

  await t.test("both thermometers still work during a flood of forged senders", async () => {
    await expectNewReadings(
      ...Array.from({ length: FLOOD_COUNT }, (_, index) =>
        bthome(5, `f0:00:00:00:00:${hex(index)}`),
      ),
    );
    await expectNewReadings();
  });

  const rfkill = (state: number) => `echo ${state} >$(echo /sys/class/bluetooth/hci0/rfkill*)/soft`;
  const dropIn = "/etc/systemd/system/bluetooth.service.d";
  const move = (from: string, to: string) =>
    `mv ${from} ${to}; systemctl daemon-reload; systemctl restart bluetooth`;
  for (const [words, fault, repair] of [
    [/turned off/, "bluetoothctl power off", "bluetoothctl power on"],
    [/rfkill unblock/, rfkill(1), rfkill(0)],
    [/Experimental = true/, move(dropIn, "/tmp/away"), move("/tmp/away", dropIn)],
  ] as const) {
    await t.test(
      `the dashboard and doctor say "${words.source}" until the fault is repaired`,
      async () => {
        await pi.shell(fault);
        await problem(words);
        await doctorSays(words);

        await pi.shell(repair);
        await expectNewReadings();
      },
    );
  }

  await t.test(
    "no phone appears in the log, in our data, or in BlueZ's cache after its cleanup",
    async () => {
      const adapter = "/var/lib/bluetooth/B8:27:EB:00:00:01";
      await pi.shell(`cd ${adapter} && mkdir -p cache paired && touch cache/paired cache/stranger`);
      await pi.run("systemctl", "is-active", "watercooler-bluetooth-cache.timer");

      chip.surround([]);
      assert.doesNotMatch(await pi.run("journalctl", "-u", "watercooler"), PHONE);
      assert.equal(await pi.shell(`grep -rliE '${PHONE.source}' /var/lib/watercooler || true`), "");

      await pi.run("systemctl", "start", "watercooler-bluetooth-cache.service");
      assert.equal(await pi.run("ls", `${adapter}/cache`), "paired\n");
    },
  );
});
