import assert from "node:assert/strict";
import test from "node:test";
import type { RoomTargetDocument } from "#office/rooms/schemas";
import { heatedLab } from "./heated-office.ts";

const ENDINGS = [{ preset: "schedule" }, { preset: "eco" }, { comfort: 22 }];

test("undo never brings back a target that had already ended", async (context) => {
  const { desk, set } = await heatedLab(context);
  const olivia = await desk.addAdministrator();
  const choose = (value: number) =>
    desk.call<RoomTargetDocument>("PUT /v1/targets/lab/temperature", { value }, olivia);

  for (const ending of ENDINGS) {
    await choose(28);
    await set(ending, olivia);
    assert.equal((await choose(21.5)).undo, null, JSON.stringify(ending));
  }
});
