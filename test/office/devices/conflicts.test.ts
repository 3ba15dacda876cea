import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { SECOND_MS } from "#base/time/time";
import { EXAMPLE_KEY } from "#feature/fields";
import { devicesFeature } from "#office/devices/feature";
import { PINS } from "#office/devices/pins";
import type { DeviceDocument, PinDocument } from "#office/devices/schemas";
import { deviceTable } from "#office/devices/tables";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";

const MOTION = { platform: "gpio", kind: "motion", pin: 17 };
const RELAY = { platform: "relay", kind: "heating" };
const DOOR = { platform: "door_counter", pin_outside: 27 };
const PLUG = { platform: "shelly", kind: "heating", address: "192.0.2.50" };
const MAC = "a8:03:2a:be:54:dc";
const OTHER_MAC = "a8:03:2a:be:54:dd";

async function twoPis(context: TestContext) {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab");
  const hall = await office.add("hall-pi", "hall");
  await office.run(5 * SECOND_MS);
  return { office, lab, hall };
}

function deviceOn(pi: MemoryPi, name: string, settings: object) {
  return deviceTable.change(name, { platform: "", name, pi: pi.host.id, ...settings });
}

/**
 * Returns why a Pi would refuse these devices, or "none". They are named a, b and c, and aren't
 * stored.
 */
function refusal(pi: MemoryPi, ...devices: readonly object[]): string {
  const changes = devices.map((settings, index) => deviceOn(pi, "abc".charAt(index), settings));
  try {
    const asker = { kind: "root", role: "admin", host: undefined } as const;
    devicesFeature.checkChanges?.(changes, pi.use(devicesFeature), asker);
    return "none";
  } catch (error) {
    return (error as Error).message;
  }
}

test("the pin header lists GPIO0 to GPIO27 once each, at the right positions", () => {
  const lines = PINS.flatMap(({ gpio }) => gpio ?? []).sort((left, right) => left - right);
  assert.deepEqual(lines, [...Array(28).keys()]);

  const places = (wanted: string) =>
    PINS.filter(({ label }) => label === wanted).map(({ position }) => position);
  assert.deepEqual(places("GND"), [6, 9, 14, 20, 25, 30, 34, 39]);
  assert.deepEqual([places("3.3 V"), places("5 V")].flat(), [1, 17, 2, 4]);
  assert.deepEqual(
    lines.flatMap((line) => places(`GPIO${line}`)).join(" "),
    "27 28 3 5 7 29 31 26 24 21 19 23 32 33 8 10 36 11 12 35 38 40 15 16 18 22 37 13",
  );
});

test("two devices can't share a pin, an address, a serial port or a plug's relay", async (context) => {
  const { lab, hall } = await twoPis(context);
  const port = { platform: "serial", path: "/dev/ttyACM0" };
  const input = (channel: number) => ({ platform: "ads1115", channel });
  const cases: readonly (readonly [RegExp, ...object[]])[] = [
    [
      /^The setting "pin_inside" isn't valid\. "a" already uses GPIO17\./,
      MOTION,
      { ...DOOR, pin_inside: 17 },
    ],
    [
      /pin" isn't valid\. "a" already uses GPIO17\./,
      MOTION,
      { ...RELAY, pin: 17, chip: "pinctrl-rp1" },
    ],
    [/^none$/, MOTION, { ...MOTION, chip: "other" }],
    [/^none$/, MOTION, { ...MOTION, pi: hall.host.id }],
    [/pin_inside" isn't valid\. Each beam/, { ...DOOR, pin_inside: 27 }],
    [
      /"a" already uses the address 0x76 on I2C bus 1/,
      { platform: "bme280" },
      { platform: "bme280" },
    ],
    [/^none$/, { platform: "bme280" }, { platform: "bme280", address: "0x77" }],
    [/^none$/, input(0), input(1)],
    [
      /channel" isn't valid\. "b" already uses input 1 of the address 0x48/,
      input(0),
      input(1),
      input(1),
    ],
    [/"a" already uses the address 0x48/, input(0), { platform: "sht3x", address: 0x48 }],
    [/path" isn't valid\. "a" already uses \/dev\/ttyACM0/, port, port],
    [
      /address" isn't valid\. "a" already uses relay 0 of 192.0.2.50/,
      PLUG,
      { ...PLUG, pi: hall.host.id },
    ],
    [/address" isn't valid\. "a" already uses/, { ...PLUG, mac: MAC }, PLUG],
    [
      /mac" isn't valid\. "a"/,
      { ...PLUG, mac: MAC },
      { ...PLUG, mac: MAC.toUpperCase(), address: "other" },
    ],
    [/^none$/, PLUG, { ...PLUG, channel: 1 }],
    [/^none$/, { ...PLUG, mac: MAC }, { ...PLUG, mac: OTHER_MAC }],
    [/off_code" /, { platform: "ir", kind: "cooling", on_code: "nec:0x1", off_code: "nec:0x1" }],
    [
      /off_code" isn't valid\. Both codes come from the same button/,
      {
        platform: "ir",
        kind: "cooling",
        on_code: "+9000 -4500 +560",
        off_code: "+9020 -4480 +570",
      },
    ],
    [
      /^The setting "node" isn't valid\. The office has no Pi with this ID/,
      { ...MOTION, pi: EXAMPLE_KEY },
    ],
  ];

  for (const [expected, ...devices] of cases) assert.match(refusal(lab, ...devices), expected);
});

test("a pin that the header lacks, or that a bus needs, is refused", async (context) => {
  const { lab } = await twoPis(context);
  const console = { platform: "serial", path: "/dev/serial0" };
  const cases: readonly (readonly [RegExp, ...object[]])[] = [
    [
      /pin" isn't valid\. "a" already uses GPIO2/,
      { platform: "bme280" },
      { ...RELAY, pin: 2, inverted: true },
    ],
    [
      /pin" isn't valid\. "a" already uses GPIO4/,
      { platform: "w1" },
      { ...RELAY, pin: 4, inverted: true },
    ],
    [/"a" already uses GPIO15/, { ...MOTION, pin: 15 }, console],
    [/^none$/, { platform: "bme280", i2c_bus: 3 }, { ...MOTION, pin: 2 }],
    [/pin" isn't valid\. The Pi's header has no GPIO40/, { ...RELAY, pin: 40 }],
    [/^none$/, { ...RELAY, pin: 40, chip: "other" }],
    [/pin" isn't valid\. GPIO0 is reserved for the Pi itself/, { ...MOTION, pin: 0 }],
  ];

  for (const [expected, ...devices] of cases) assert.match(refusal(lab, ...devices), expected);
});

test("a relay that is on while the Pi starts gets a warning", async (context) => {
  const { lab } = await twoPis(context);
  const warning = async (settings: object) => {
    await lab.change([deviceOn(lab, "heater", { ...RELAY, ...settings })]);
    return (await lab.call<DeviceDocument[]>("GET /v1/devices"))[0]?.warning ?? "none";
  };

  assert.match(await warning({ pin: 14 }), /^GPIO14 is high while the Pi is starting/);
  assert.match(await warning({ pin: 8 }), /^GPIO8 is high .* from GPIO16 to GPIO27 instead\.$/);
  assert.match(
    await warning({ pin: 17, inverted: true }),
    /^GPIO17 is low .* GPIO5 to GPIO8 instead\.$/,
  );
  assert.match(await warning({ pin: 4, inverted: true }), /^GPIO4 is used by 1-Wire/);
  assert.equal(await warning({ pin: 9 }), "none");
  assert.equal(await warning({ pin: 5, inverted: true }), "none");
  assert.equal(await warning({ pin: 5, safe: "on" }), "none");
});

test("if two devices were given the same pin during a partition, the Pi only opens one", async (context) => {
  const { office, lab, hall } = await twoPis(context);
  const served = () => lab.use(devicesFeature).served();
  const heal = office.partition([lab], [hall]);
  await lab.change([deviceOn(lab, "heater", { ...RELAY, pin: 17 })]);
  await hall.change([deviceOn(lab, "fan", { ...RELAY, pin: 17 })]);

  heal();
  await office.run(60 * SECOND_MS);
  assert.deepEqual(
    served().map(({ id }) => id),
    ["fan"],
  );

  const devices = await hall.call<DeviceDocument[]>("GET /v1/devices");
  const heater = devices.find(({ id }) => id === "heater");
  assert.equal(heater?.state, "failing");
  assert.match(heater.problem ?? "", /"fan" already uses the same pin/);

  await hall.change([deviceTable.change("fan")]);
  await office.run(3 * SECOND_MS);
  assert.deepEqual(
    served().map(({ id }) => id),
    ["heater"],
  );

  const pins = await hall.call<PinDocument[]>(`GET /v1/nodes/${lab.host.id}/pins`);
  assert.deepEqual(
    pins.flatMap(({ position, used_by }) => (used_by === null ? [] : [position, used_by.id])),
    [11, "heater"],
  );
  await assert.rejects(hall.call(`GET /v1/nodes/${EXAMPLE_KEY}/pins`), /no Pi with this ID/);
});
