import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { SECOND_MS } from "#base/time/time";
import type { DeviceDocument } from "#office/devices/schemas";
import { calibrated } from "#office/devices/shared/calibration";
import { toApiSettings, toStoredSettings } from "#office/devices/stored-settings";
import { deviceTable, successorTable } from "#office/devices/tables";
import type { ReadingDocument } from "#office/rooms/schemas";
import { MemoryOffice } from "../../support/memory-office.ts";

async function twoPis(context: TestContext) {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab");
  const hall = await office.add("hall-pi", "hall");
  await office.run(5 * SECOND_MS);

  const settle = () => office.run(3 * SECOND_MS);
  const devices = () => hall.call<DeviceDocument[]>("GET /v1/devices");
  const readings = async () =>
    (await hall.call<ReadingDocument[]>("GET /v1/readings")).map(
      ({ device, sensor, room, value }) => `${device} ${sensor} ${room} ${value}`,
    );
  return { office, lab, hall, settle, devices, readings };
}

test("a sensor is added, moved, calibrated and removed through another Pi", async (context) => {
  const { lab, hall, settle, devices, readings } = await twoPis(context);
  const desk = { platform: "push", name: "Desk", pi: lab.host.id };
  const push = async (value: number) => {
    await lab.call("POST /v1/readings", { sensor: "desk", kind: "temperature", value });
    await settle();
  };

  await hall.change([deviceTable.change("air", desk)]);
  await settle();
  await push(21);
  assert.deepEqual(await readings(), ["air lab-pi/Desk lab 21"]);

  const moved = { ...desk, room: "attic" };
  await hall.change([deviceTable.change("air", moved)]);
  await settle();
  assert.deepEqual(await readings(), ["air lab-pi/Desk attic 21"]);

  const corrected = calibrated(toApiSettings(moved), "temperature", { shown: 21, reference: 20.5 });
  await hall.change([deviceTable.change("air", toStoredSettings(corrected))]);
  await settle();
  await push(23);
  assert.deepEqual(await readings(), ["air lab-pi/Desk attic 22.5"]);

  await hall.change([deviceTable.change("air")]);
  await settle();
  assert.deepEqual([await devices(), await readings()], [[], []]);
  await assert.rejects(push(21), /no push sensor/);
});

test("a Pi that replaces another one serves its devices", async (context) => {
  const { office, lab, hall, settle, devices } = await twoPis(context);
  await hall.change([
    deviceTable.change("air", { platform: "push", name: "Desk", pi: lab.host.id }),
  ]);

  lab.kill();
  await office.run(30 * SECOND_MS);
  assert.equal((await devices())[0]?.state, "offline");

  await hall.change([successorTable.change(lab.host.id, hall.host.id)]);
  await settle();
  assert.equal((await devices())[0]?.served_by, hall.host.id);
  await hall.call("POST /v1/readings", { sensor: "air", kind: "temperature", value: 21 });
});

test("a temperature outlier from a script is ignored only if it could start a device", async (context) => {
  const { lab, settle } = await twoPis(context);
  const afterPush = async (value: number) => {
    await lab.call("POST /v1/readings", { sensor: "desk", kind: "temperature", value });
    await settle();
    return (await lab.call<ReadingDocument[]>("GET /v1/readings?kind=temperature"))[0]?.value;
  };

  await lab.addDevices({ sensors: [{ platform: "push", name: "desk" }] });
  await settle();
  assert.deepEqual([await afterPush(22), await afterPush(0), await afterPush(22.4)], [22, 0, 22.4]);

  const heater = { platform: "relay", name: "heater", kind: "heating", pin: 17 };
  await lab.addDevices({ actuators: [heater] });
  assert.deepEqual([await afterPush(0), await afterPush(0)], [22.4, 0]);
  assert.equal(await afterPush(28), 28, "a jump that stops the heater counts at once");
});
