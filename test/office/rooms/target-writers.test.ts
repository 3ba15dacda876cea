import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { BY_MQTT } from "#feature/author";
import { roomsFeature } from "#office/rooms/feature";
import type { RoomDocument } from "#office/rooms/schemas";
import { MemoryOffice, type MemoryPi, type Sender } from "../../support/memory-office.ts";

const TARGET = "/v1/targets/lab/temperature";
const VISITOR = { ip: "10.0.0.9" };
const SPREAD_MS = 15_000;

const room = (pi: MemoryPi, key = "lab") => pi.call<RoomDocument>(`GET /v1/rooms/${key}`);
const degrees = async (pi: MemoryPi, key = "lab") =>
  (await room(pi, key)).targets.temperature?.value;

async function twoPis(context: TestContext) {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab");
  const hall = await office.add("hall-pi", "hall");
  await office.run(SPREAD_MS);
  return { office, lab, hall };
}

test("a visitor's target changes have limits, show their IP address, and can be undone", async (context) => {
  const { lab } = await twoPis(context);
  await lab.call(`PUT ${TARGET}`, { value: 18 });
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
  await assert.rejects(attic, /There is no room called "attic"/);
});

test("a target set over MQTT has a visitor's limits, and is marked as a visitor's", async (context) => {
  const { lab } = await twoPis(context);
  const { targets } = lab.use(roomsFeature);

  assert.equal(targets.set("lab", "temperature", 29, BY_MQTT).ok, false);
  assert.ok(targets.set("lab", "temperature", 28, BY_MQTT).ok);
  const { who, visitor } = (await room(lab)).targets.temperature ?? {};
  assert.deepEqual([who, visitor], [BY_MQTT.name, true]);
});

test("an API token sets any target in its room or on its floor, and nowhere else", async (context) => {
  const { lab } = await twoPis(context);
  await lab.call("PATCH /v1/rooms/hall", { floor: "2" });
  const desk = await lab.createToken({ name: "Desk", role: "use", room: "lab" });
  const wall = await lab.createToken({ name: "Wall", role: "use", floor: "2" });
  const viewer = await lab.createToken({ name: "Viewer", role: "view" });
  const set = (key: string, sender: Sender) =>
    lab.call(`PUT /v1/targets/${key}/temperature?create=yes`, { value: 30 }, sender);

  await assert.rejects(set("hall", desk), { status: 403 });
  await assert.rejects(set("lab", wall), { status: 403 });
  await assert.rejects(set("lab", viewer), { status: 403 });
  await assert.rejects(set("attic", desk), { status: 404 });

  await Promise.all([set("lab", desk), set("hall", wall)]);
  await assert.rejects(lab.call(`DELETE ${TARGET}`, undefined, wall), { status: 403 });

  await lab.call(`DELETE /v1/tokens/${desk.id}`);
  await assert.rejects(set("lab", desk), { status: 401 });
  const { value, who, visitor } = (await room(lab)).targets.temperature ?? {};
  assert.deepEqual([value, who, visitor], [30, "Desk", false]);
});

test("locking visitors out keeps the targets they set, even on a Pi that catches up later", async (context) => {
  const { office, lab, hall } = await twoPis(context);
  await lab.call("PUT /v1/targets/hall/temperature", { value: 18 });
  await office.run(SPREAD_MS);

  const heal = office.partition([lab], [hall]);
  await hall.call(`PUT ${TARGET}`, { value: 23 }, VISITOR);
  await hall.call("DELETE /v1/targets/hall/temperature", undefined, VISITOR);
  await lab.setOffice({ access: { visitors: "none" } });
  heal();
  await office.run(8 * SPREAD_MS);

  for (const pi of [lab, hall]) {
    assert.deepEqual([await degrees(pi), await degrees(pi, "hall")], [23, undefined]);
    await assert.rejects(pi.call(`PUT ${TARGET}`, { value: 20 }, VISITOR), { status: 401 });
  }
});
