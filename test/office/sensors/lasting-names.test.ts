import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import "#firmware-bridge/buses/serial/lasting-port";
import "#firmware-bridge/mqtt/topic-sensor";
import "#firmware-bridge/sensors/drivers/iio";
import "#firmware-bridge/sensors/serial";
import { SECOND_MS } from "#base/time/time";
import { SENSOR_PLATFORMS } from "#firmware-bridge/sensors/drivers/catalogue";
import type { Platform } from "#firmware-bridge/sensors/platform";
import type { RoomDocument } from "#office/rooms/schemas";
import { MemoryDevice } from "#test/support/fakes/byte-stream";
import { MemoryOffice, type MemoryPi } from "#test/support/memory-office";

const TOPIC = "tele/hall/SENSOR";
const LAB_PROBE = "0000048EC41A";
const HALL_PROBE = "0000048EC42B";
const SOCKETS = ["1.1", "1.2"].map((socket) => `/dev/serial/by-path/pci-usb-0:${socket}:1.0`);
const SHARED_NAME = "/dev/serial/by-id/usb-1a86_USB_Serial-if00-port0";
const UNIQUE_NAME = "/dev/serial/by-id/usb-FTDI_FT232R_USB_UART_A10KZP45-if00-port0";

async function temperatureOf(pi: MemoryPi) {
  return (await pi.call<RoomDocument>("GET /v1/rooms/lab")).readings.temperature?.value;
}

async function restart(office: MemoryOffice, pi: MemoryPi): Promise<void> {
  pi.kill("powerCut");
  await pi.start();
  await office.run(10 * SECOND_MS);
}

async function startTasmota(context: TestContext, field: string) {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab", "lab");
  const sensor = { id: "probe", name: "Probe", room: "lab", platform: "mqtt_sensor" };
  await pi.addDevices({ sensors: [{ ...sensor, topic: TOPIC, field }] });
  await office.run(5 * SECOND_MS);

  /** Publishes the temperatures of the probes, which Tasmota numbers in this order. */
  const publish = async (probes: Record<string, number>, how?: "retained") => {
    const numbered = Object.entries(probes).map(([Id, Temperature], index) => [
      `DS18B20-${index + 1}`,
      { Id, Temperature },
    ]);
    office.broker.publish(TOPIC, { ...Object.fromEntries(numbered), TempUnit: "C" }, how);
    await office.run(15 * SECOND_MS);
  };
  return { office, pi, publish };
}

for (const field of ["DS18B20-1", "ds18b20-1.Temperature"]) {
  test(`the field ${field} keeps its probe when Tasmota numbers them anew`, async (context) => {
    const { office, pi, publish } = await startTasmota(context, field);
    await publish({ [LAB_PROBE]: 20, [HALL_PROBE]: 19 });
    await publish({ [HALL_PROBE]: 19 });
    assert.equal(await temperatureOf(pi), 20);

    await restart(office, pi);
    await publish({ [HALL_PROBE]: 19, [LAB_PROBE]: 20.5 });
    assert.equal(await temperatureOf(pi), 20.5);
  });
}

test("a Pi that takes over reads the same probe, even after the first is removed", async (context) => {
  const { office, pi, publish } = await startTasmota(context, "DS18B20-1");
  await publish({ [LAB_PROBE]: 20, [HALL_PROBE]: 19 });
  const other = await office.add("hall", "hall");
  await office.run(10 * SECOND_MS);

  pi.kill();
  await office.run(60 * SECOND_MS);
  await other.call("DELETE /v1/nodes/lab");
  await office.run(10 * SECOND_MS);
  await publish({ [HALL_PROBE]: 19, [LAB_PROBE]: 20.5 });
  assert.equal(await temperatureOf(other), 20.5);
});

test("an edited field is pinned anew, and never by a retained message", async (context) => {
  const { office, pi, publish } = await startTasmota(context, "DS18B20-1");
  await publish({ [LAB_PROBE]: 20, [HALL_PROBE]: 19 }, "retained");
  for (const field of ["DS18B20-2", "DS18B20-1"]) {
    await pi.call("PATCH /v1/devices/probe", { field });
    await office.run(5 * SECOND_MS);
  }

  await publish({ [HALL_PROBE]: 19, [LAB_PROBE]: 20 });
  assert.equal(await temperatureOf(pi), 19);
});

test("the ID of a message isn't taken for that of a probe", async (context) => {
  const { office, pi } = await startTasmota(context, "data.0.temperature");
  for (const [id, temperature] of Object.entries({ "message-1": 20, "message-2": 20.5 })) {
    office.broker.publish(TOPIC, { data: [{ id, temperature }] });
    await office.run(15 * SECOND_MS);
  }
  assert.equal(await temperatureOf(pi), 20.5);
});

/** Adds the first of two boards by `path`, then restarts the Pi with `path` leading to the other. */
async function readAfterSwap(context: TestContext, path: string) {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab", "lab");
  const boards = new Map(SOCKETS.map((socket) => [socket, new MemoryDevice()]));
  const byDevice = new Map<string, MemoryDevice>();
  const link = (name: string, device: string) => {
    const slash = name.lastIndexOf("/");
    pi.files.put(name.slice(0, slash), { [name.slice(slash + 1)]: "" });
    pi.files.link(name, device);
  };
  const detect = (sockets: readonly string[]) => {
    for (const [index, socket] of sockets.entries()) {
      link(socket, `/dev/ttyUSB${index}`);
      byDevice.set(`/dev/ttyUSB${index}`, boards.get(socket) ?? assert.fail());
    }
    for (const name of [SHARED_NAME, UNIQUE_NAME]) link(name, "/dev/ttyUSB0");
  };
  const send = async (...temperatures: readonly number[]) => {
    for (const [index, board] of [...boards.values()].entries())
      board.send(`{"kind":"temperature","value":${temperatures[index]}}\n`);
    await office.run(15 * SECOND_MS);
  };

  const serial: Platform = SENSOR_PLATFORMS.serial;
  const { create } = serial;
  const createWithBoards: Platform["create"] = (config, deps) =>
    create(config, {
      ...deps,
      openSerial: (port) => async (events) => {
        const board = byDevice.get(await pi.files.resolve(port.path)) ?? assert.fail();
        return board.open(events);
      },
    });
  context.mock.method(serial, "create", createWithBoards);

  detect(SOCKETS);
  await pi.addDevices({ sensors: [{ name: "board", platform: "serial", path }] });
  await office.run(5 * SECOND_MS);
  await send(20, 19);
  assert.equal(await temperatureOf(pi), 20);

  // The killed program's port is closed by the kernel.
  for (const board of boards.values()) {
    board.unplug("restarted");
    board.plugIn();
  }
  detect(SOCKETS.toReversed());
  await restart(office, pi);
  await send(20.5, 19);
  return temperatureOf(pi);
}

for (const path of ["/dev/ttyUSB0", SHARED_NAME]) {
  test(`a board that was added as ${path} keeps its USB socket`, async (context) => {
    assert.equal(await readAfterSwap(context, path), 20.5);
  });
}

test("a board that is named by its serial number can move to another socket", async (context) => {
  assert.equal(await readAfterSwap(context, UNIQUE_NAME), 19);
});

test("a chip that was added as iio:device0 keeps its bus and address", async (context) => {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab", "lab");
  const detect = (chips: Record<string, number>) => {
    for (const [index, [chip, degC]] of Object.entries(chips).entries()) {
      const folder = `/sys/bus/iio/devices/iio:device${index}`;
      pi.files.put(folder, { name: "mcp980x", in_temp_input: String(degC * 1_000) });
      pi.files.link(folder, `/sys/devices/i2c-1/${chip}/iio:device${index}`);
    }
  };

  detect({ "1-0018": 20, "1-0019": 19 });
  await pi.addDevices({ sensors: [{ name: "chip", platform: "iio", device: "iio:device0" }] });
  await office.run(30 * SECOND_MS);
  assert.equal(await temperatureOf(pi), 20);

  detect({ "1-0019": 19, "1-0018": 20.5 });
  await restart(office, pi);
  await office.run(60 * SECOND_MS);
  assert.equal(await temperatureOf(pi), 20.5);
});
