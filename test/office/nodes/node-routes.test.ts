import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { NodeDocument } from "#office/nodes/schemas";
import { MemoryOffice } from "../../support/memory-office.ts";

async function twoPis(context: TestContext) {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab");
  const hall = await office.add("hall-pi", "hall");
  await office.run(10 * SECOND_MS);
  return { office, lab, hall };
}

test("a Pi can be renamed and moved through another Pi, even while it is offline", async (context) => {
  const { office, lab, hall } = await twoPis(context);
  await hall.stop();

  await lab.call("PATCH /v1/nodes/hall-pi", { room: "Library" });
  const answer = await lab.call<NodeDocument>(`PATCH /v1/nodes/${hall.host.id}`, { name: "books" });
  assert.deepEqual([answer.name, answer.room], ["books", "library"]);

  await hall.start();
  await office.run(MINUTE_MS);
  const { id, room } = await lab.call<NodeDocument>("GET /v1/nodes/books");
  assert.deepEqual([id, room], [hall.host.id, "library"]);
});

test("a rename is refused if the Pi is unknown, or if the name is invalid or taken", async (context) => {
  const { lab } = await twoPis(context);

  await assert.rejects(lab.call("PATCH /v1/nodes/attic-pi", { name: "a" }), { status: 404 });
  await assert.rejects(lab.call("PATCH /v1/nodes/hall-pi", { name: "?!" }), { status: 400 });
  await assert.rejects(lab.call("PATCH /v1/nodes/hall-pi", { name: "lab-pi" }), { status: 409 });
});

test("a Pi without an updater can't be restarted, and has no rollout", async (context) => {
  const { lab } = await twoPis(context);

  await assert.rejects(lab.call("POST /v1/nodes/attic-pi/restart"), { status: 404 });
  await assert.rejects(lab.call("POST /v1/nodes/hall-pi/restart"), { status: 409 });
  await assert.rejects(lab.call("POST /v1/updates/rollout/resume"), { status: 409 });
  await assert.rejects(lab.call("DELETE /v1/updates/rollout"), { status: 404 });

  for (const version of ["", "latest", "1.0; reboot", "1.0\nrestart"]) {
    await assert.rejects(lab.call("POST /v1/updates/rollout", { version }), { status: 400 });
  }
});
