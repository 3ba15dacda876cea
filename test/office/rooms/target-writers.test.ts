import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { writeRecord } from "#mesh/tables/register-write";
import { phoneTable } from "#office/network/tables";
import { phoneChange } from "#office/people/changes";
import type { PersonDocument } from "#office/people/schemas";
import { roomChange, sensorChoice, targetChange } from "#office/rooms/changes";
import { roomsFeature } from "#office/rooms/feature";
import type { RoomDocument } from "#office/rooms/schemas";
import { READY_RULES } from "#office/settings/shared/ready-rules";
import { simSigner } from "../../simulator/trust.ts";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";

const TARGET = "/v1/targets/lab/temperature";
const VISITOR = { ip: "10.0.0.9" };
const PHONE = "02:00:00:00:00:01";
const SPREAD_MS = 15_000;

const room = (pi: MemoryPi, key = "lab") => pi.call<RoomDocument>(`GET /v1/rooms/${key}`);
const degrees = async (pi: MemoryPi, key = "lab") =>
  (await room(pi, key)).targets.temperature?.value;

async function twoPis(context: TestContext) {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab");
  const hall = await office.add("hall-pi", "hall");
  await office.run(SPREAD_MS);
  let version = 2 ** 50;
  /** Writes past all checks of the hall's Pi, and replaces all that came before. */
  const forge = async (key: string, value: unknown) => {
    const order = { version: ++version, below: version - 1, wallMs: 0, counter: 0, seen: [] };
    const write = writeRecord.encode({ ...order, json: JSON.stringify(value), who: "Nora" });
    hall.context.mesh.write(key, write, "durable");
    await office.run(SPREAD_MS);
  };
  return { office, lab, hall, forge };
}

test("clearing a target has a name and an undo, which a visitor can't falsify", async (context) => {
  const { lab } = await twoPis(context);
  await lab.change([targetChange("lab", "temperature", 18, null)]);
  const hidden = { changes: [targetChange("lab", "temperature", null, null)] };
  await assert.rejects(lab.call("POST /v1/changes", hidden, VISITOR), /has just changed/);
  const deleted = { changes: [{ key: "target/lab/temperature" }] };
  await assert.rejects(lab.call("POST /v1/changes", deleted, VISITOR), /may not/);
  await lab.call(`DELETE ${TARGET}`, undefined, VISITOR);
  await assert.rejects(lab.call(`GET ${TARGET}`), { status: 404 });
  const { targets, cleared } = await room(lab);
  assert.deepEqual(
    [targets, cleared.temperature?.who, cleared.temperature?.undo],
    [{}, VISITOR.ip, 18],
  );

  for (const value of [18, 19, 20]) await lab.call(`PUT ${TARGET}`, { value }, VISITOR);
  await lab.call(`PUT ${TARGET}`, { value: 21 }, { ip: "10.0.0.8" });
  await lab.call(`PUT ${TARGET}`, { value: 22 }, { ip: "10.0.0.8" });
  assert.equal((await room(lab)).targets.temperature?.undo, 20, "two steps are undone together");
  await assert.rejects(lab.call(`PUT ${TARGET}`, { value: 29 }, VISITOR), /from 15 to 28 °C/);
  const attic = lab.call("PUT /v1/targets/attic/temperature?create=yes", { value: 20 }, VISITOR);
  await assert.rejects(attic, /there is no room "attic"/);
});

test("a hacked Pi can set only the targets that a visitor may, and not by name", async (context) => {
  const { lab, forge } = await twoPis(context);
  const key = "target/lab/temperature";
  await lab.change([targetChange("lab", "temperature", 18, null)]);
  await forge(key, { value: 35, before: null });
  await forge(key, undefined);
  assert.equal(await degrees(lab), 18);
  await forge(key, { value: 25, before: null });
  const { value, who, anonymous } = (await room(lab)).targets.temperature ?? {};
  assert.deepEqual([value, who, anonymous], [25, "a visitor", true]);

  await lab.setOffice({ access: { visitors: "view" } });
  await forge(key, { value: 26, before: null });
  assert.equal(await degrees(lab), 25);
  await lab.setOffice({ mqtt: { url: "mqtt://broker" } });
  assert.equal(await degrees(lab), 26, "readers can't tell it from MQTT");
});

test("a hacked Pi can change neither settings, nor rooms, nor their sensors", async (context) => {
  const { lab, hall, forge } = await twoPis(context);
  lab.measure(21);
  await forge("setting/access.visitors", { value: "none" });
  await forge("room/lab", { name: "Hacked" });
  await lab.addDevices({ sensors: [{ platform: "push", name: "desk" }] });
  lab.measure(21, { sensor: "lab-pi-desk" });
  await hall.addDevices({ sensors: [{ platform: "push", name: "desk" }] });
  hall.measure(45, { room: "lab", sensor: "hall-pi-desk" });
  const choice = sensorChoice("lab", "temperature", "hall-pi-desk");
  await forge(choice.key, choice.value);
  const { name, readings } = await room(lab);
  assert.deepEqual([name, readings.temperature?.value], ["Lab", 21]);
  assert.deepEqual((await lab.call<{ values: object }>("GET /v1/settings")).values, {
    advice: { stuffy: READY_RULES.stuffy },
  });
  await lab.change([choice]);
  assert.equal((await room(lab)).readings.temperature?.value, 45);
});

test("a link sets any target in its room or on its floor, and nowhere else", async (context) => {
  const { lab } = await twoPis(context);
  const desk = simSigner("desk");
  const wall = simSigner("wall");
  const viewer = simSigner("viewer");
  const link = { role: "use", endsMs: null };
  await lab.change([
    { key: `link/${desk.id}`, value: { ...link, name: "Desk", room: "lab" } },
    { key: `link/${wall.id}`, value: { ...link, name: "Wall", floor: "2" } },
    { key: `link/${viewer.id}`, value: { ...link, name: "Viewer", role: "view" } },
    roomChange({ room: "hall" }, { floor: "2" }),
  ]);
  const set = (key: string, signer = desk) =>
    lab.change([targetChange(key, "temperature", 30, null)], signer);
  await assert.rejects(set("hall"), /may not/);
  await assert.rejects(set("lab", wall), /may not/);
  await assert.rejects(set("lab", viewer), /may not/);
  await Promise.all([set("lab"), set("hall", wall)]);
  assert.equal((await room(lab, "hall")).targets.temperature?.who, "Wall");
  await lab.change([{ key: `link/${desk.id}` }]);
  assert.deepEqual([await degrees(lab), await degrees(lab, "hall")], [undefined, 30]);
});

test("the targets and phones of visitors stay when visitors may no longer change them", async (context) => {
  const { office, lab, hall } = await twoPis(context);
  await lab.change(["lab", "hall"].map((key) => targetChange(key, "temperature", 18, null)));
  await lab.change([phoneChange("02:00:00:00:00:02", "Gone")]);
  const off = await office.add("off-pi", "hall");
  await office.run(2 * SPREAD_MS);
  const heal = office.cut([off], [lab, hall]);
  await hall.call(`PUT ${TARGET}`, { value: 23 }, VISITOR);
  await hall.call("DELETE /v1/targets/hall/temperature", undefined, VISITOR);
  assert.ok(phoneTable.setAsVisitor(hall.context, PHONE, { person: "Ana" }).ok);
  assert.ok(phoneTable.deleteAsVisitor(hall.context, "02:00:00:00:00:02").ok);
  await office.run(SPREAD_MS);
  await lab.setOffice({ access: { visitors: "none" } });
  heal();
  await office.run(8 * SPREAD_MS);
  for (const pi of [lab, hall, off]) {
    assert.deepEqual([await degrees(pi), await degrees(pi, "hall")], [23, undefined]);
    const people = await pi.call<PersonDocument[]>("GET /v1/people");
    assert.deepEqual(
      people.map(({ person }) => person),
      ["Ana"],
    );
    await assert.rejects(pi.call(`PUT ${TARGET}`, { value: 20 }, VISITOR));
    assert.ok(!pi.use(roomsFeature).targets.set("lab", "temperature", 20, "Home Assistant").ok);
  }
});
