// Uses a fake BlueZ to test faults that can't be provoked in the real one, or that would take
// minutes. The tests with the real BlueZ are in test/system/hardware/bluetooth.test.ts.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { setImmediate } from "node:timers/promises";
import type { BusMessage } from "@homebridge/dbus-native";
import { diagnose } from "#base/problems/diagnoses";
import { englishOf } from "#base/problems/diagnosis";
import { BluezRadio } from "#firmware-bridge/bluetooth/bluez";
import { MemoryFiles } from "../../support/fakes/sysfs.ts";
import { ManualClock, ManualTimers } from "../../support/manual-time.ts";

const require = createRequire(import.meta.url);
const BTHOME = "0000fcd2-0000-1000-8000-00805f9b34fb";

interface Wire {
  marshall(message: BusMessage): Buffer;
  unmarshalMessages(socket: Socket, receive: (message: BusMessage) => void): void;
}

const addressOf = (device: number) =>
  `f0:00:00:00:${Buffer.of(device >> 8, device)
    .toString("hex")
    .replace(/^../, "$&:")}`;
const serviceData = (uuid: string, degrees: number) => [
  "ServiceData",
  ["a{sv}", [[uuid, ["ay", [0x40, 0x57, degrees]]]]],
];

async function until(holds: () => boolean): Promise<void> {
  const endMs = performance.now() + 30_000;
  while (!holds()) {
    assert.ok(performance.now() < endMs, `${holds}`);
    await setImmediate();
  }
}

/** Fakes D-Bus and BlueZ on one socket. Sender 0 is a phone, and all others are thermometers. */
class FakeBluez {
  readonly calls: string[] = [];
  /** The values that the adapter's `Powered` property was set to. */
  readonly powerRequests: boolean[] = [];
  isPowered = true;
  canPowerOn = true;
  crashesOnRegistering = false;
  /** The unique name of BlueZ on the bus. Each new process gets another one. */
  private owner = ":1.1";
  socket: Socket | undefined;
  readonly wire = require("@homebridge/dbus-native/lib/message.js") as Wire;

  accept(socket: Socket): void {
    this.socket = socket.on("error", () => {});
    socket.write("OK 0\r\n");
    let greeting = "";
    const greet = () => {
      for (let byte = socket.read(1); byte !== null; byte = socket.read(1)) {
        greeting += byte;
        if (!greeting.endsWith("BEGIN\r\n")) continue;
        socket.off("readable", greet);
        this.wire.unmarshalMessages(socket, (message) => this.answer(message));
        socket.emit("readable");
        return;
      }
    };
    socket.on("readable", greet);
  }

  count(member: string): number {
    return this.calls.filter((call) => call === member).length;
  }

  send(message: BusMessage): void {
    this.socket?.write(this.wire.marshall({ serial: 1, sender: this.owner, ...message }));
  }

  /** Ends BlueZ without a goodbye, so that only the bus announces it, and starts a new process. */
  crash(): void {
    const content = { signature: "sss", body: ["org.bluez", this.owner, ""] };
    this.send({ ...content, sender: "org.freedesktop.DBus", member: "NameOwnerChanged" });
    this.owner += "1";
  }

  packet(device: number): void {
    this.send({ member: "DeviceFound", signature: "o", body: [`/${device}`] });
  }

  change(device: number, property: unknown, sender = this.owner): void {
    const content = { signature: "sa{sv}", body: ["org.bluez.Device1", [property]] };
    this.send({ ...content, sender, path: `/${device}`, member: "PropertiesChanged" });
  }

  private answer({ member = "", serial, path = "", body = [] }: BusMessage): void {
    this.calls.push(member);
    if (member === "Set" && path === "/hci0") {
      const [, [isOn]] = body[2] as [unknown, [boolean]];
      this.powerRequests.push(isOn);
      this.isPowered = isOn && this.canPowerOn;
    }

    const deviceNumber = Number(path.slice(1));
    const adapter = [
      ["org.bluez.Adapter1", [["Powered", ["b", this.isPowered]]]],
      ["org.bluez.AdvertisementMonitorManager1", []],
    ];
    const uuid = deviceNumber === 0 ? BTHOME.replace("fcd2", "feaa") : BTHOME;
    const device = [
      ["Address", ["s", addressOf(deviceNumber).toUpperCase()]],
      serviceData(uuid, 20),
    ];
    const content = {
      GetManagedObjects: { signature: "a{oa{sa{sv}}}", body: [[["/hci0", adapter]]] },
      GetAll: { signature: "a{sv}", body: [device] },
    }[member];
    this.send({ ...content, type: 2, replySerial: serial });
    if (member !== "RegisterMonitor") return;

    if (this.crashesOnRegistering) this.crash();
    else this.send({ member: "Activate" });
  }
}

/** Creates a radio on this D-Bus socket. `said` collects the packets and problems it reports. */
function radioAt(t: TestContext, path: string) {
  const files = new MemoryFiles();
  const timers = new ManualTimers(new ManualClock());
  const radio = new BluezRadio(timers, files, path);
  const said: string[] = [];
  const stop = radio.listen({
    hear: ({ address, serviceData }) => said.push(`${address} ${serviceData.get(0xfcd2)?.[2]}`),
    fail: (problem) => said.push(englishOf(problem)),
  });
  t.after(stop);
  return { radio, files, timers, said, stop };
}

async function startScanning(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-bluez-"));
  const bluez = new FakeBluez();
  const server = createServer((socket) => bluez.accept(socket)).listen(join(folder, "bus"));
  t.after(() => rmSync(folder, { recursive: true }));
  t.after(() => void server.close());

  const fixture = radioAt(t, join(folder, "bus"));
  await until(() => fixture.said.length === 1);
  fixture.files.put("/sys/class/bluetooth/hci0", { uevent: "" });
  fixture.timers.advance(5_000);

  /** Waits until `count` scans have been started, and checks that the last one receives packets. */
  const works = async (count: number) => {
    await until(() => bluez.count("RegisterMonitor") === count);
    fixture.said.length = 0;
    bluez.packet(1);
    await until(() => fixture.said.length === 1);
    assert.equal(fixture.said.pop(), `${addressOf(1)} 20`);
  };
  await works(1);

  /** Lets five minutes pass without a packet, and waits until the next scan is running. */
  const staySilent = async () => {
    const timersSet = t.mock.method(fixture.timers, "set");
    fixture.timers.advance(300_000);
    timersSet.mock.resetCalls();
    await until(() => timersSet.mock.calls.some((call) => call.arguments[0] === 30_000));
    timersSet.mock.restore();
  };
  return { ...fixture, bluez, works, staySilent };
}

test("without an adapter, the radio reports each problem once and loads no D-Bus code", async (t) => {
  const { files, timers, said, stop } = radioAt(t, "/nowhere");
  const retry = async () => {
    await until(() => timers.count === 1);
    timers.advance(5_000);
  };

  await retry();
  await retry();

  files.put("/sys/class/bluetooth/hci0/rfkill3", { state: "0" });
  await retry();
  await until(() => said.length === 2);
  assert.doesNotMatch(Object.keys(require.cache).join(), /dbus-native/);

  files.put("/sys/class/bluetooth/hci0/rfkill3", { state: "1" });
  await retry();
  await until(() => said.length === 3);
  assert.deepEqual(said, [
    diagnose("bluetooth-missing").text,
    diagnose("bluetooth-blocked").text,
    diagnose("bluez-failed", { reason: "no connection to D-Bus" }).text,
  ]);

  stop();
  assert.equal(timers.count, 0);
});

test("unchanged data is passed on every 30 s, but only while the device is sending", async (t) => {
  const { bluez, timers, said } = await startScanning(t);
  bluez.packet(1);
  bluez.packet(2);
  await until(() => said.length > 0);
  timers.advance(30_000);
  bluez.packet(1);
  await until(() => said.length > 1);
  assert.deepEqual(said, [`${addressOf(2)} 20`, `${addressOf(1)} 20`]);
});

test("data that BlueZ signals again is not passed on again", async (t) => {
  const { bluez, said } = await startScanning(t);
  for (const degrees of [20, 21, 21, 22]) bluez.change(1, serviceData(BTHOME, degrees));
  await until(() => said.includes(`${addressOf(1)} 22`));
  assert.deepEqual(said, [`${addressOf(1)} 21`, `${addressOf(1)} 22`]);
});

test("phones, wrong types and other programs are ignored", async (t) => {
  const { bluez, said } = await startScanning(t);
  bluez.packet(0);
  bluez.change(1, serviceData(BTHOME, 99), ":1.66");
  bluez.change(1, ["ServiceData", ["s", "text"]]);
  bluez.packet(2);
  await until(() => said.length > 0);
  bluez.change(1, serviceData(BTHOME, 21));
  await until(() => said.length > 1);
  assert.deepEqual(said, [`${addressOf(2)} 20`, `${addressOf(1)} 21`]);
});

test("scanning restarts after a long silence, and after an unreadable message", async (t) => {
  const { bluez, timers, works } = await startScanning(t);
  timers.advance(300_000);
  await works(2);

  const message = bluez.wire.marshall({ serial: 1, signature: "u", body: [0] });
  bluez.socket?.write(Buffer.from(message.toString("latin1").replace("\x01u", "\x01h"), "latin1"));
  await until(() => bluez.socket?.destroyed === true);
  timers.advance(5_000);
  await works(3);
});

test("scanning resumes 5 s after each crash of BlueZ, without reporting a fault", async (t) => {
  const { bluez, timers, said, works } = await startScanning(t);
  const timersSet = t.mock.method(timers, "set");
  const retries = () => timersSet.mock.calls.filter((call) => call.arguments[0] === 5_000).length;
  const retry = async (count: number) => {
    await until(() => retries() === count);
    assert.deepEqual(said, []);
    timers.advance(5_000);
  };

  bluez.crash();
  await retry(1);
  await works(2);

  // The sender of the long advertisement is still in range when the next scan starts.
  bluez.crashesOnRegistering = true;
  bluez.crash();
  await retry(2);
  await until(() => bluez.count("RegisterMonitor") === 3);
  bluez.crashesOnRegistering = false;
  await retry(3);
  await works(4);
});

test("the adapter is turned off and on once if a new scan is silent too", async (t) => {
  const { radio, bluez, said, works, staySilent } = await startScanning(t);
  await staySilent();
  assert.equal(bluez.powerRequests.length, 0);

  await staySilent();
  assert.deepEqual([bluez.powerRequests, radio.isSilentAfterReset], [[false, true], false]);

  await staySilent();
  assert.deepEqual([bluez.powerRequests, radio.isSilentAfterReset], [[false, true], true]);
  assert.deepEqual(said, [], "sensors that only send changes must not fail");

  await works(4);
  assert.equal(radio.isSilentAfterReset, false);
});

test("an adapter that stays off after a reset is reported, and tried again", async (t) => {
  const { bluez, timers, said, works, staySilent } = await startScanning(t);
  bluez.canPowerOn = false;
  await staySilent();
  timers.advance(300_000);
  await until(() => said.length > 0);
  assert.deepEqual(said, [diagnose("bluetooth-hangs").text]);

  bluez.canPowerOn = true;
  timers.advance(5_000);
  await works(3);
});

test("overlapping requests for an active scan are merged into one scan", async (t) => {
  const { radio, bluez, timers } = await startScanning(t);
  for (const _ of [1, 2]) {
    radio.scanActively(30_000);
    timers.advance(20_000);
  }
  bluez.packet(2);
  await until(() => bluez.count("GetAll") === 2);
  assert.deepEqual([bluez.count("StartDiscovery"), bluez.count("StopDiscovery")], [1, 0]);

  timers.advance(10_000);
  await until(() => bluez.count("StopDiscovery") === 1);
});

test("a flood of senders evicts the oldest senders", async (t) => {
  const { bluez, said } = await startScanning(t);
  for (let device = 2; device < 514; device++) {
    bluez.packet(device);
    if (device % 16 === 1) await until(() => said.length === device - 1);
  }

  bluez.change(1, serviceData(BTHOME, 21));
  bluez.change(2, serviceData(BTHOME, 22));
  await until(() => said.length > 512);
  assert.equal(said[512], `${addressOf(2)} 22`);
});
