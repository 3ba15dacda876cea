import assert from "node:assert/strict";
import test from "node:test";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { calendarTable } from "#office/calendars/tables";
import { deviceTable } from "#office/devices/tables";
import type { RoomDocument } from "#office/rooms/schemas";
import { placeTable } from "#office/rooms/tables";
import { thermostatTable } from "#office/rooms/targets/tables";
import { settingsFeature } from "#office/settings/feature";
import { comfortChanges } from "#office/thermostats/changes";
import { withoutProtective } from "../../support/default-rules.ts";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";

const VISITOR = { ip: "192.0.2.77" };

const names = async (pi: MemoryPi) =>
  (await pi.call<RoomDocument[]>("GET /v1/rooms")).map(({ name }) => name).sort();
const add = (pi: MemoryPi, name: string) => pi.call<RoomDocument>("POST /v1/rooms", { name });
const sensorIn = (room: string, pi: MemoryPi) =>
  deviceTable.change("air", { platform: "push", name: "Air", pi: pi.host.id, room });
const heaterIn = (room: string, pi: MemoryPi) =>
  deviceTable.change("heater", {
    platform: "simulated_switch",
    name: "Heater",
    kind: "heating",
    pi: pi.host.id,
    room,
  });

test("a script adds, changes and deletes a room, and a visitor does not", async (context) => {
  const pi = await new MemoryOffice(context).add("lab-pi", "lab");
  const { room } = await add(pi, "図書室");
  await add(pi, "会議室");
  await pi.call(`PATCH /v1/rooms/${room}`, { floor: "2", bookable: false });
  const changed = await pi.call<RoomDocument>(`PATCH /v1/rooms/${room}`, { name: "Küche" });
  assert.deepEqual([changed.room, changed.floor, changed.bookable], [room, "2", false]);

  for (const name of ["kuche", "LAB", "会議室"]) {
    await assert.rejects(add(pi, name), { status: 409 }, name);
  }
  await assert.rejects(pi.call(`DELETE /v1/rooms/${room}`, undefined, VISITOR), { status: 401 });

  await pi.call(`DELETE /v1/rooms/${room}`);
  assert.deepEqual(await names(pi), ["Lab", "会議室"]);
});

test("the Pi refuses to delete a room with a Pi or a device, and names them", async (context) => {
  const pi = await new MemoryOffice(context).add("lab-pi", "lab");
  await pi.change([sensorIn("lab", pi)]);
  const refusal = { status: 409, message: /"Lab" still contains "lab-pi", "Air"/ };
  await assert.rejects(pi.call("DELETE /v1/rooms/lab"), refusal);
  await assert.rejects(pi.change([{ key: "room/lab", value: { deleted: true } }]), refusal);
});

test("a room stays when its last device leaves, also with its Pi", async (context) => {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab-pi", "lab");
  await pi.change([sensorIn("hall", pi)]);
  await pi.change([sensorIn("attic", pi)]);
  await pi.change([deviceTable.change("air")]);
  await pi.change([deviceTable.change("desk", { platform: "push", name: "Desk", pi: pi.host.id })]);
  await pi.change([{ key: `pi/${pi.host.id}`, value: { room: "hall" } }]);
  await office.run(5 * SECOND_MS);
  assert.deepEqual(await names(pi), ["Attic", "Hall", "Lab"]);

  await pi.call("DELETE /v1/rooms/attic");
  await pi.call("DELETE /v1/rooms/lab");
  assert.deepEqual(await names(pi), ["Hall"]);
});

test("nothing that was set for a deleted room stays", async (context) => {
  const pi = await new MemoryOffice(context).add("lab-pi", "lab");
  await pi.change([heaterIn("hall", pi)]);
  await pi.change([
    thermostatTable.change({ room: "hall", field: "mode" }, "heat"),
    ...comfortChanges("hall", 23),
    placeTable.change("hall", { x: 0.5, y: 0.5 }),
    calendarTable.change({ room: "hall" }, "https://calendar.example/hall.ics"),
  ]);
  const eva = await pi.createToken({ name: "Eva", role: "use", room: "hall" });
  await pi.call("PUT /v1/targets/hall/temperature", { value: 22 }, VISITOR);
  await pi.change([deviceTable.change("heater")]);
  await pi.call("DELETE /v1/rooms/hall");

  const { mesh, replica } = pi.context;
  const left = mesh.tables.lwwMaps.flatMap((table) =>
    table.rows(replica).map(({ key }) => table.entryKey(key)),
  );
  const about = left.filter((key) => key.includes("hall"));
  assert.deepEqual(about, ["room/hall", "kept-room/hall"]);
  await assert.rejects(pi.call("GET /v1/rooms", undefined, eva), { status: 401 });
  assert.deepEqual(await names(pi), ["Lab"]);
});

test("readings that were pushed for a deleted room don't bring it back", async (context) => {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab-pi", "lab");
  pi.measure(20, { room: "attic" });
  await pi.addDevices({ sensors: [{ platform: "push", name: "desk" }] });
  await pi.call("DELETE /v1/rooms/attic");
  assert.deepEqual(await names(pi), ["Lab"]);
  assert.deepEqual(await pi.call("GET /v1/readings"), []);

  const reading = { sensor: "desk", kind: "temperature", value: 20, room: "attic" };
  await assert.rejects(pi.call("POST /v1/readings", reading), /has been deleted/);
});

test("a device in the other half keeps a deleted room, and a target does not", async (context) => {
  const office = new MemoryOffice(context);
  const left = await office.add("left-pi", "lab");
  const right = await office.add("right-pi", "lab");
  const { room } = await add(left, "図書室");
  await add(left, "Attic");
  await office.run(10 * SECOND_MS);

  const heal = office.partition([left], [right]);
  await left.call(`DELETE /v1/rooms/${room}`);
  await left.call("DELETE /v1/rooms/attic");
  await right.change([sensorIn(room, right)]);
  await right.call("PUT /v1/targets/attic/temperature", { value: 22 }, VISITOR);
  for (const pi of [left, right]) await add(pi, "Hall");
  heal();
  await office.run(2 * MINUTE_MS);
  for (const pi of [left, right]) assert.deepEqual(await names(pi), ["Hall", "Lab", "図書室"]);

  assert.deepEqual((await add(left, "Attic")).targets, {});
});

test("the rules for a deleted room go with it, and the others stay", async (context) => {
  const pi = await new MemoryOffice(context).add("lab-pi", "lab");
  await add(pi, "Attic");
  const rule = { kind: "co2", above: 900, say: "Open a window." };
  await pi.setOffice({
    rules: [
      { ...rule, room: "attic" },
      { ...rule, room: "lab" },
    ],
  });
  await pi.change([{ key: "setting/rules.stuffy", value: { value: { ...rule, room: "attic" } } }]);
  const ruled = () => withoutProtective(pi.use(settingsFeature).now.rules).map(({ room }) => room);
  assert.deepEqual(ruled().sort(), ["attic", "attic", "lab"]);

  await pi.call("DELETE /v1/rooms/attic");
  assert.deepEqual(ruled(), ["lab"]);
});
