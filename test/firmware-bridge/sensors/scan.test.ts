import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import test from "node:test";
import type { NodeId } from "#base/id";
import { diagnose } from "#base/problems/diagnoses";
import { englishOf } from "#base/problems/diagnosis";
import { EXAMPLE_KEY } from "#feature/fields";
import type { Hardware } from "#firmware-bridge/buses/hardware";
import { wordWithCrc } from "#firmware-bridge/buses/i2c/driver";
import { I2cError, i2cError } from "#firmware-bridge/buses/i2c/port";
import { scanSensors } from "#firmware-bridge/sensors/scan/scan";
import { toDiscoveredDevice } from "#office/devices/discovered-devices";
import { sensorConfig } from "../../support/devices.ts";
import { MemoryHeader } from "../../support/fakes/gpio.ts";
import { MemoryI2cBus, RegisterChip } from "../../support/fakes/i2c.ts";
import { MemoryFiles } from "../../support/fakes/sysfs.ts";
import { Fixture } from "./bridge-hardware-fixture.ts";

/** A simulated Pi with these buses. */
function fakePi(...numbers: readonly number[]) {
  const fixture = new Fixture();
  const files = new MemoryFiles();
  const buses = new Map(numbers.map((number) => [number, new MemoryI2cBus(number)]));
  for (const number of numbers) files.put("/dev", { [`i2c-${number}`]: "" });
  const bus = (number: number) => {
    const found = buses.get(number);
    assert.ok(found);
    return found;
  };
  const hardware: Hardware = { i2c: bus, openLine: new MemoryHeader().open, files };
  const scan = async () => {
    const found = await fixture.finish(scanSensors(hardware, fixture.timers));
    return found.map((device) => ({ ...device, what: englishOf(device.what) }));
  };
  return { files, bus, scan };
}

function chipWith(registers: Readonly<Record<number, readonly number[]>>): RegisterChip {
  const chip = new RegisterChip();
  for (const [register, bytes] of Object.entries(registers)) chip.load(Number(register), bytes);
  return chip;
}

/** A chip with registers of 16 bits, like the ADS1115. */
function wordsChip(registers: Readonly<Record<number, readonly number[]>>) {
  let pointer = 0;
  return {
    write: ([register = 0]: Uint8Array) => {
      pointer = register;
    },
    read: () => Uint8Array.from(registers[pointer] ?? [0, 0]),
  };
}

/** Fakes a Sensirion chip that only responds to this command. */
function sensirion(command: string) {
  let lastCommand = "";
  return {
    write: (bytes: Uint8Array) => {
      lastCommand = Buffer.from(bytes).toString("hex");
    },
    read: () => {
      if (lastCommand !== command) throw new Error("ENXIO");
      return Uint8Array.from(wordWithCrc(0x8010));
    },
  };
}

test("a scan identifies each supported I2C chip", async () => {
  const { bus, scan } = fakePi(1);
  bus(1).plugIn(0x76, chipWith({ 208: [0x60] }));
  bus(1).plugIn(0x77, chipWith({ 208: [0x60] }));
  bus(1).plugIn(0x44, sensirion("f32d"));
  bus(1).plugIn(0x45, sensirion("89"));
  bus(1).plugIn(0x62, sensirion("e4b8"));
  bus(1).plugIn(0x48, wordsChip({ 2: [0x80, 0], 3: [0x7f, 0xff] }));
  bus(1).plugIn(0x49, wordsChip({ 2: [0x4b, 0], 3: [0x50, 0] }));
  bus(1).plugIn(0x23, chipWith({}));
  bus(1).plugIn(0x68, chipWith({}));

  const found = await scan();
  assert.deepEqual(
    found.map(({ where, use }) => [where, use]),
    [
      ["i2c-1 0x23", "once configured"],
      ["i2c-1 0x44", "by itself"],
      ["i2c-1 0x45", "by itself"],
      ["i2c-1 0x48", "once configured"],
      ["i2c-1 0x49", "not"],
      ["i2c-1 0x62", "by itself"],
      ["i2c-1 0x68", "not"],
      ["i2c-1 0x76", "by itself"],
      ["i2c-1 0x77", "by itself"],
    ],
  );
  assert.deepEqual(
    found.slice(-2).map(({ settings }) => settings),
    [
      { platform: "bme280", name: "bme280", i2c_bus: 1, address: 0x76 },
      { platform: "bme280", name: "bme280 i2c-1 0x77", i2c_bus: 1, address: 0x77 },
    ],
  );

  const measured = found.filter(({ isCertain }) => isCertain).map(({ where }) => where.slice(-2));
  assert.deepEqual(
    measured,
    ["44", "45", "48", "62", "76", "77"],
    "0x23 may be a board with relays",
  );
});

test("a scan lists kernel devices first, and serial ports last", async () => {
  const { files, bus, scan } = fakePi(0);
  bus(0).plugIn(0x76, chipWith({ 208: [0x58] }));
  files.put("/sys/bus/iio/devices/iio:device0", { name: "bme680", in_temp_input: "1" });
  files.put("/sys/bus/w1/devices/28-0316a2795f3c", { w1_slave: "" });
  files.put("/dev/serial/by-path", { "platform-xhci-hcd.0-usb-0:1:1.0": "" });

  const found = await scan();
  assert.deepEqual(
    found.map(({ settings }) => settings),
    [
      { platform: "iio", name: "bme680", device: "iio:device0" },
      { platform: "w1", name: "28-0316a2795f3c", id: "28-0316a2795f3c" },
      { platform: "bme280", name: "bme280 i2c-0 0x76", i2c_bus: 0, address: 0x76 },
      {
        platform: "serial",
        name: "Serial board",
        path: "/dev/serial/by-path/platform-xhci-hcd.0-usb-0:1:1.0",
      },
    ],
  );
});

test("a scan reports unusable buses, and skips those of HDMI ports", async () => {
  const { files, bus, scan } = fakePi(1, 3, 20);
  bus(1).plugIn(0x76, chipWith({ 208: [0x60] }));
  files.put("/sys/class/i2c-dev/i2c-20", { name: "fef04500.i2c hdmi" });
  bus(3).probe = () => Promise.reject(new I2cError("permission", "no permission on /dev/i2c-3"));

  const found = await scan();
  assert.deepEqual(
    found.map(({ what }) => what),
    ["no permission on /dev/i2c-3", "BME280"],
  );
  assert.equal(bus(20).transactions, 0);
});

test("a chip with a kernel driver is listed once, and only if it measures the room", async () => {
  const { files, bus, scan } = fakePi(1);
  const inUse = new I2cError("in use", "in use");
  const probe = bus(1).probe.bind(bus(1));
  bus(1).probe = (address) =>
    [0x68, 0x76].includes(address) ? Promise.reject(inUse) : probe(address);
  files.put("/sys/class/hwmon/hwmon0", { name: "ds3231", temp1_input: "41250" });
  const air = "/sys/bus/iio/devices/iio:device0";
  files.put(air, { name: "bme680", in_temp_input: "21000" });
  files.link(air, "/sys/devices/i2c-1/1-0076/iio:device0");

  const found = await scan();
  assert.deepEqual(
    found.map(({ where, what, use }) => [where, what, use]),
    [["i2c-1 0x76", "bme680: temperature", "by itself"]],
  );
});

test("a scan says which dtoverlay a chip needs", async () => {
  const { bus, scan } = fakePi(1);
  bus(1).plugIn(0x38, { write: () => {}, read: () => Uint8Array.of(0x1c, 1, 2, 3, 4, 5, 0xff) });
  bus(1).plugIn(0x76, chipWith({ 0: [0x60] }));
  bus(1).plugIn(0x77, chipWith({ 208: [0x61] }));

  const found = await scan();
  const lines = found.map(({ what }) => /add (.*) to \S+config.txt/.exec(what)?.[1]);
  assert.deepEqual(lines, [
    "dtoverlay=i2c-sensor,aht10",
    "dtoverlay=i2c-sensor,bmp380,addr=0x76",
    "dtoverlay=i2c-sensor,bme680,addr=0x77",
  ]);
});

test("the advice for every address is published in full, with lines that can be pasted", async () => {
  const { bus, scan } = fakePi(1);
  for (let address = 0x08; address <= 0x77; address++) bus(1).plugIn(address, chipWith({}));

  const found = await scan();
  for (const chip of found)
    assert.equal(toDiscoveredDevice(EXAMPLE_KEY as NodeId, chip)?.what, chip.what);

  const lines = found.flatMap(({ what }) => what.match(/dtoverlay=.*?(?= to | for |$)/g) ?? []);
  for (const line of lines) assert.match(line, /^dtoverlay=i2c-sensor,\w+(,addr=0x\w\w)?$/);
  assert.ok(lines.includes("dtoverlay=i2c-sensor,hdc100x"));
});

test("a scan covers the pin header of a Pi 3 or Zero 2 W, but not its HDMI port", async () => {
  const { files, bus, scan } = fakePi(1, 2);
  files.put("/sys/class/i2c-dev/i2c-1", { name: "bcm2835 (i2c@7e804000)" });
  files.put("/sys/class/i2c-dev/i2c-2", { name: "bcm2835 (i2c@7e805000)" });
  bus(1).plugIn(0x44, sensirion("f32d"));
  for (const address of [0x37, 0x3a, 0x50]) bus(2).plugIn(address, chipWith({}));

  const found = await scan();
  assert.deepEqual(
    found.map(({ where }) => where),
    ["i2c-1 0x44"],
  );
});

test("other chips at a BH1750's addresses aren't mistaken for one", async () => {
  const { bus, scan } = fakePi(1);
  bus(1).plugIn(0x23, chipWith({ 134: [0x92, 0x05] }));
  bus(1).plugIn(0x5c, wordsChip({ 15: [0xbd] }));

  const found = await scan();
  assert.deepEqual(
    found.map(({ what }) => what),
    ["Unknown chip", "Unknown chip"],
  );
});

/** Imitates a Pi's HDMI bus, where an empty write always succeeds, but a read needs a chip. */
function answersAnywhere(bus: MemoryI2cBus): void {
  const readOnly = (address: number) => (address & 0x78) === 0x30 || (address & 0x70) === 0x50;
  bus.probe = async (address) => {
    if (readOnly(address)) await bus.read(address, 1);
  };
}

test("a scan finds nothing on the HDMI ports of a Pi 4 and a Pi 5", async () => {
  const names = ["fef04500.i2c", "fef09500.i2c", "107d508200.i2c", "107d508280.i2c", "new.i2c"];
  const { files, bus, scan } = fakePi(1, 2, 3, 4, 5);
  for (const [index, name] of names.entries()) {
    files.put(`/sys/class/i2c-dev/i2c-${index + 1}`, { name });
    answersAnywhere(bus(index + 1));
  }
  bus(1).plugIn(0x76, chipWith({ 208: [0x60] }));
  bus(5).plugIn(0x44, sensirion("f32d"));
  bus(5).plugIn(0x23, chipWith({}));

  const found = await scan();
  assert.deepEqual(
    found.map(({ where }) => where),
    ["i2c-5 0x23", "i2c-5 0x44"],
    "real chips are found also on such a bus",
  );
});

test("a scan finds chips through an adapter that can't send an empty write", async () => {
  const { bus, scan } = fakePi(1);
  bus(1).probe = (address) => Promise.reject(i2cError(1, address, "ENOTSUP"));
  bus(1).plugIn(0x62, sensirion("e4b8"));
  bus(1).plugIn(0x76, chipWith({ 208: [0x60] }));

  const found = await scan();
  assert.deepEqual(
    found.map(({ what }) => what),
    ["SCD40 or SCD41", "BME280"],
  );
});

test("a scan reports a bus whose data line is held low", async () => {
  const { bus, scan } = fakePi(1);
  // A faulty circuit can make all higher addresses respond, but not its own.
  for (let address = 5; address < 0x80; address++) bus(1).plugIn(address, chipWith({}));

  const found = await scan();
  assert.equal(found.length, 1);
  assert.match(found[0]?.what ?? "", /^Every address on I2C bus 1 responds\. Check that SDA/);
});

test("a chip that responds on several channels of a multiplexer is listed once", async () => {
  const { files, bus, scan } = fakePi(1, 11, 12);
  for (const channel of [11, 12]) {
    const name = `i2c-1-mux (chan_id ${channel - 11})`;
    files.put(`/sys/class/i2c-dev/i2c-${channel}`, { name });
  }
  const climate = () => chipWith({ 208: [0x60] });
  // 0x77 is on the bus of the multiplexer. 0x76 is on channel 12, which was used last.
  for (const number of [1, 11, 12]) bus(number).plugIn(0x77, climate());
  for (const number of [1, 12]) bus(number).plugIn(0x76, climate());

  const found = await scan();
  assert.deepEqual(
    found.map(({ where, use }) => [where, use]),
    [
      ["i2c-1 0x77", "once configured"],
      ["i2c-12 0x76", "by itself"],
    ],
  );
});

test("a scan finds identical sensors on seven channels of a multiplexer", async () => {
  const channels = [33, 34, 35, 36, 37, 38, 39, 40];
  const { files, bus, scan } = fakePi(1, ...channels);
  for (const [index, channel] of channels.entries()) {
    files.put(`/sys/class/i2c-dev/i2c-${channel}`, { name: `i2c-1-mux (chan_id ${index})` });
    if (index < 7) bus(channel).plugIn(0x23, chipWith({}));
  }

  const found = await scan();
  const buses = found
    .flatMap(({ settings }) => (settings ? sensorConfig({ ...settings, name: "light" }) : []))
    .map((config) => ("i2cBus" in config ? config.i2cBus : undefined));
  assert.deepEqual(buses, channels.slice(0, 7), "with valid settings");
});

test("a USB board is offered by its socket, and keeps that path when its twin arrives", async () => {
  const { files, scan } = fakePi();
  const link = (path: string, port: string) => {
    const folder = path.slice(0, path.lastIndexOf("/"));
    files.put(folder, { [path.slice(folder.length + 1)]: "" });
    files.link(path, `/dev/${port}`);
  };
  const socket = (number: number) =>
    `/dev/serial/by-path/platform-xhci-hcd.${number}-usb-0:1:1.0-port0`;
  const sharedName = "/dev/serial/by-id/usb-1a86_USB_Serial-if00-port0";
  const paths = async () => (await scan()).map(({ settings }) => settings?.path);

  link(sharedName, "ttyUSB0");
  link(socket(1), "ttyUSB0");
  link(socket(1).replace("-usb-", "-usbv2-"), "ttyUSB0");
  link("/dev/serial/by-path/platform-fe201000.serial", "ttyAMA0");
  assert.deepEqual(await paths(), [socket(1)]);
  // A board that was added under one of its other names isn't offered a second time.
  assert.deepEqual((await scan())[0]?.names, ["/dev/ttyUSB0", socket(1), sharedName]);

  link(sharedName, "ttyUSB1");
  link(socket(0), "ttyUSB1");
  assert.deepEqual(await paths(), [socket(0), socket(1)]);
});

test("a serial port is offered with the name of its USB device", async () => {
  const { files, scan } = fakePi();
  const links = {
    "by-id": "usb-ITead_Sonoff_Zigbee_3.0_USB_Dongle_Plus_1a2b-if00-port0",
    "by-path": "platform-xhci-hcd.0-usb-0:1:1.0-port0",
  };
  for (const [folder, name] of Object.entries(links)) {
    files.put(`/dev/serial/${folder}`, { [name]: "" });
    files.link(`/dev/serial/${folder}/${name}`, "/dev/ttyUSB0");
  }

  const [port] = await scan();
  const product = "ITead Sonoff Zigbee 3.0 USB Dongle Plus 1a2b";
  assert.equal(port?.what, englishOf(diagnose("found-named-port", { product })));
  assert.equal(port?.settings?.path, `/dev/serial/by-path/${links["by-path"]}`);
});

test("a kernel chip is offered by its place, whichever number Linux gives it", async () => {
  const chips = [
    { folder: "/sys/bus/iio/devices/iio:device", name: "bme680", file: "in_temp_input" },
    { folder: "/sys/class/hwmon/hwmon", name: "sht3x", file: "temp1_input" },
  ];
  for (const { folder, name, file } of chips) {
    for (const number of [0, 1]) {
      const { files, scan } = fakePi();
      const path = `${folder}${number}`;
      files.put(path, { name, [file]: "21000" });
      files.link(path, `/sys/devices/i2c-1/1-0044/${basename(path)}`);
      assert.equal((await scan())[0]?.settings?.device, "i2c-1 0x44", path);
    }
  }
});

test("no example or text recommends a name that can pass to another device", () => {
  const unstable = /by-id|tty(?:USB|ACM)\d|iio:device\d|hwmon\d|gpiochip\d|hci\d/;
  const texts = readdirSync("src/locales", { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".json"))
    .map((name) => `src/locales/${name}`);
  assert.ok(texts.length > 0);
  for (const path of [...texts, "docs/device-settings.md", "firmware-bridge/firmware/README.md"]) {
    assert.equal(unstable.exec(readFileSync(path, "utf8"))?.[0], undefined, path);
  }
});
