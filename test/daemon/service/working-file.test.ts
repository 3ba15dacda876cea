import assert from "node:assert/strict";
import test from "node:test";
import { MINUTE_MS } from "#base/time/time";
import { workingParts } from "#daemon/service/working-file";
import { MemoryOffice } from "../../support/memory-office.ts";

const SENSORS = `sensors:
  - { platform: simulated, name: climate }
  - { platform: bme280, name: unplugged }
  - { platform: push, name: script }`;

test("the updater is told whether the Pi has a neighbour, and which wired sensors work", async (t) => {
  const office = new MemoryOffice(t);
  const lab = await office.add("lab", "lab", SENSORS);
  await office.run(MINUTE_MS);
  assert.deepEqual(workingParts(lab.context), ["sensor lab-climate"]);

  await office.add("hall", "hall");
  await office.run(MINUTE_MS);
  await lab.call("POST /v1/readings", [{ sensor: "lab-script", kind: "light", value: 5 }]);
  assert.deepEqual(workingParts(lab.context), ["joined", "sensor lab-climate"]);
});
