import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { SeededRandom } from "#base/random";
import { SECOND_MS } from "#base/time/time";
import type { DeviceDetailsDocument } from "#office/devices/schemas";
import { passwordTable } from "#office/devices/tables";
import type { RoomDocument } from "#office/rooms/schemas";
import { ask, serve } from "../../support/api-harness.ts";
import { MemoryOffice } from "../../support/memory-office.ts";

const DESK = { platform: "push", name: "Desk" };
const MOTION = { platform: "gpio", name: "Door", kind: "motion", pin: 17 };
const PLUG = { platform: "shelly", name: "Heater", kind: "heating", address: "192.0.2.50" };
const VISITOR = { ip: "192.0.2.77" };

async function labPi(context: TestContext) {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab-pi", "lab");
  office.addPlug(PLUG.address, "tasmota");
  const send = (request: string, body?: unknown) => pi.call<DeviceDetailsDocument>(request, body);
  return { office, pi, send };
}

test("a device is added, changed, replaced and removed", async (context) => {
  const { pi, send } = await labPi(context);
  const added = await send("POST /v1/devices", { ...DESK, device_id: "desk" });
  assert.deepEqual([added.id, added.room, added.node], ["desk", "lab", pi.host.id]);

  await send("PATCH /v1/devices/desk", { offsets: { temperature: -1, humidity: 2 } });
  const patched = await send("PATCH /v1/devices/desk", { offsets: { humidity: null } });
  assert.deepEqual(patched.settings, { ...DESK, node: pi.host.id, offsets: { temperature: -1 } });

  const replaced = await send("PUT /v1/devices/desk", { ...DESK, name: "Table" });
  assert.deepEqual(replaced.settings, { ...DESK, name: "Table", node: pi.host.id });

  await send("DELETE /v1/devices/desk");
  await assert.rejects(send("GET /v1/devices/desk"), { status: 404 });
  await assert.rejects(send("PATCH /v1/devices/desk", {}), { status: 404 });
  await assert.rejects(send("DELETE /v1/devices/desk"), { status: 404 });
});

test("a generated ID is readable, and is never that of a deleted device", async (context) => {
  const { pi, send } = await labPi(context);
  const addWithSameSeed = () => {
    const random = new SeededRandom(1);
    pi.context.random.next = () => random.next();
    return send("POST /v1/devices", { ...DESK, name: "Desk (Küche)" });
  };

  const first = await addWithSameSeed();
  assert.match(first.id, /^desk-kuche-\w{4}$/);
  await send(`DELETE /v1/devices/${first.id}`);
  assert.notEqual((await addWithSameSeed()).id, first.id);

  for (const name of ["v1.2", "Prototype", "温度", `${"a".repeat(31)} b`]) {
    assert.equal((await send("POST /v1/devices", { ...DESK, name })).name, name);
  }
});

test("a script can use a sensor's name, unless two sensors share it", async (context) => {
  const { send } = await labPi(context);
  const reading = { sensor: "desk", kind: "temperature", value: 20 };
  await send("POST /v1/devices", DESK);
  await send("POST /v1/readings", reading);

  await send("POST /v1/devices", DESK);
  await assert.rejects(send("POST /v1/readings", reading), /desk-\w{4}, desk-\w{4}/);
});

test("a device's Pi and room can be given by name, and replacing the device keeps its Pi", async (context) => {
  const { office, pi, send } = await labPi(context);
  const hall = await office.add("hall-pi", "hall");
  await office.run(10 * SECOND_MS);

  const added = await send("PUT /v1/devices/desk", { ...DESK, node: "hall-pi", room: "Sala Três" });
  assert.equal(added.node, hall.host.id);
  assert.equal((await pi.call<RoomDocument>(`GET /v1/rooms/${added.room}`)).name, "Sala Três");

  assert.equal((await send("PATCH /v1/devices/desk", { room: null })).room, "hall");
  assert.equal((await send("PUT /v1/devices/desk", DESK)).node, hall.host.id);
});

test("a password in a URL becomes the device's password, also in an import", async (context) => {
  const { pi, send } = await labPi(context);
  const lamp = (password: string) => {
    const [on_url, off_url] = ["on", "off"].map((path) => `http://me:${password}@lamp/${path}`);
    return { platform: "http", name: "Lamp", kind: "light", node: pi.host.id, on_url, off_url };
  };
  const assertStored = async (password: string) => {
    assert.deepEqual((await send("GET /v1/devices/lamp")).settings, lamp("{password}"));
    assert.equal(passwordTable.get(pi.context.replica, "lamp"), password);
  };

  await send("PUT /v1/devices/lamp", lamp("a%2Fb@c"));
  await assertStored("a/b@c");

  await send("PUT /v1/devices/lamp", lamp("{password}"));
  await assertStored("a/b@c");

  await send("PUT /v1/office-file", { devices: { lamp: lamp("imported") } });
  await assertStored("imported");
});

test("a password stays until it is deleted, and no response shows it", async (context) => {
  const { pi, send } = await labPi(context);
  const stored = () => passwordTable.get(pi.context.replica, "heater");

  const responses = [
    await send("PUT /v1/devices/heater", { ...PLUG, password: "hush-hush" }),
    await send("PUT /v1/devices/heater", PLUG),
    await send("PATCH /v1/devices/heater", { name: "Radiator" }),
  ];
  assert.ok(responses.every(({ has_password }) => has_password));
  assert.equal(stored(), "hush-hush");
  const lists = [await send("GET /v1/device-settings"), await send("GET /v1/audit-log")];
  assert.doesNotMatch(JSON.stringify([responses, lists]), /hush/);

  await send("PATCH /v1/devices/heater", { password: null });
  assert.equal(stored(), undefined);

  await send("PATCH /v1/devices/heater", { password: "hush-hush" });
  await send("DELETE /v1/devices/heater");
  assert.equal(stored(), undefined);
});

test("only administrators see the settings of a device", async (context) => {
  const { pi, send } = await labPi(context);
  await send("PUT /v1/devices/heater", PLUG);

  const seen = await pi.call<DeviceDetailsDocument>("GET /v1/devices/heater", undefined, VISITOR);
  assert.deepEqual([seen.name, seen.settings], ["Heater", undefined]);
});

test("a refused device stores nothing, not even its new room", async (context) => {
  const { pi, send } = await labPi(context);
  await send("PUT /v1/devices/door", MOTION);
  const state = async () => ({
    devices: await send("GET /v1/device-settings"),
    rooms: (await pi.call<RoomDocument[]>("GET /v1/rooms")).map(({ room }) => room),
  });
  const before = await state();

  const refusals: [request: string, body: object, status: number][] = [
    ["POST /v1/devices", { name: "Desk" }, 400],
    ["POST /v1/devices", { ...DESK, platform: "toaster" }, 422],
    ["POST /v1/devices", { ...DESK, platform: "constructor" }, 422],
    ["POST /v1/devices", { ...DESK, colour: "red" }, 422],
    ["POST /v1/devices", { ...DESK, node: "attic-pi" }, 422],
    ["POST /v1/devices", { ...DESK, device_id: "door" }, 409],
    ["POST /v1/devices", { ...DESK, device_id: "a/b" }, 422],
    ["POST /v1/devices", { ...DESK, device_id: "constructor" }, 422],
    ["POST /v1/devices", { ...PLUG, password: "" }, 422],
    ["POST /v1/devices", { ...MOTION, name: "Window" }, 409],
    ["PUT /v1/devices/Desk", DESK, 400],
    ["PUT /v1/devices/__proto__", DESK, 400],
    ["PUT /v1/devices/constructor", DESK, 422],
    ["PATCH /v1/devices/door", { pin: 99 }, 422],
    ["PATCH /v1/devices/door", { name: null }, 422],
    ["PATCH /v1/devices/door", { node: { toString: 1 } }, 400],
  ];
  for (const [request, body, status] of refusals) {
    const sent = pi.call(request, { ...body, room: "Attic" });
    await assert.rejects(sent, { status }, `${request} ${JSON.stringify(body)}`);
  }
  assert.deepEqual(await state(), before);
});

test("a key called __proto__ is never stored with a device", async (context) => {
  const { pi, send } = await labPi(context);
  await send("PUT /v1/devices/desk", DESK);

  const ignored = await send("PATCH /v1/devices/desk", JSON.parse('{"__proto__":{"room":"x"}}'));
  assert.deepEqual(ignored.settings, { ...DESK, node: pi.host.id });

  const nested = JSON.parse('{"offsets":{"__proto__":{"temperature":5}}}');
  await assert.rejects(send("PATCH /v1/devices/desk", nested), { status: 422 });
});

test("If-Match notices a changed setting of a device, but not a new reading", async (context) => {
  const { pi, send } = await labPi(context);
  await send("PUT /v1/devices/desk", DESK);
  const { port } = await serve(context, { pi });
  const { etag = "" } = (await ask(port, "/v1/devices/desk", { as: "administrator" })).headers;
  const conditional = { from: "socket", headers: { "if-match": etag } } as const;

  await send("POST /v1/readings", { sensor: "desk", kind: "temperature", value: 20 });
  await pi.call("PATCH /v1/devices/desk", { name: "Table" }, conditional);

  await assert.rejects(pi.call("PUT /v1/devices/desk", DESK, conditional), { status: 412 });
  await assert.rejects(pi.call("DELETE /v1/devices/desk", undefined, conditional), { status: 412 });
});
