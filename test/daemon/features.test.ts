import assert from "node:assert/strict";
import test from "node:test";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { RoomDocument, RoomTargetDocument } from "#office/rooms/schemas";
import { MemoryOffice } from "../support/memory-office.ts";

const TARGET = "/v1/targets/lab/temperature";

test("a reading reaches another Pi, and so does a target once a network partition ends", async (context) => {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab", "sensors: [{ platform: push, name: desk }]");
  const hall = await office.add("hall-pi", "hall");
  await office.run(10 * SECOND_MS);
  await lab.call("POST /v1/readings", { sensor: "desk", kind: "temperature", value: 19 });
  await office.run(15 * SECOND_MS);
  const room = await hall.call<RoomDocument>("GET /v1/rooms/lab");
  assert.equal(room.readings.temperature?.value, 19);

  const heal = office.partition([lab], [hall]);
  await hall.call(`PUT ${TARGET}`, { value: 21 });
  await office.run(MINUTE_MS);
  await assert.rejects(lab.call(`GET ${TARGET}`), { status: 404 });
  heal();
  await office.run(2 * MINUTE_MS);
  assert.equal((await lab.call<RoomTargetDocument>(`GET ${TARGET}`)).value, 21);
});
