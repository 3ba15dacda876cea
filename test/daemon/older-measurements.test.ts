// The conversion of version 0.8.0's list of measurements. `test/system/upgrade.long.test.ts` does
// the same with real Pis of that version.

import assert from "node:assert/strict";
import test from "node:test";
import { SECOND_MS } from "#base/time/time";
import { currentSettings, officeMeasurements, settingsTable } from "#office/settings/tables";
import { MemoryOffice, type MemoryPi } from "../support/memory-office.ts";
import { restartAs } from "./older-pi.ts";

const LIST = ["Nível (percent)", "Gas (m³)", "Consumption (L)", "custom_pH_index"];
const CONVERTED = [
  "custom_Consumption_L: Own Consumption (L)",
  "custom_Gas_m3: Gas (m³)",
  "custom_Nivel_percent: Nível (%)",
  "custom_pH_index: pH ()",
];

/** Lets a Pi store the list as version 0.8.0, and then updates it. */
async function updateWithOldList(pi: MemoryPi): Promise<void> {
  await restartAs(pi, "0.8.0");
  settingsTable.set(pi.context, "office.measurements", { value: LIST });
  await restartAs(pi, "0.9.0");
}

function listMeasurements({ context }: MemoryPi): string[] {
  return officeMeasurements(context.replica).map(
    ({ kind, name, unit }) => `${kind}: ${name} (${unit})`,
  );
}

test("a Pi that converts the list later undoes neither a rename nor a removal", async (context) => {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab", "lab");
  const hall = await office.add("hall", "hall");
  const heal = office.partition([lab], [hall]);

  await updateWithOldList(lab);
  await office.run(SECOND_MS);
  assert.deepEqual(listMeasurements(lab), CONVERTED);
  await lab.setOffice({ measurements: { gas: { name: "Boiler gas" }, pH: null } });
  const edited = listMeasurements(lab);

  await updateWithOldList(hall);
  await office.run(SECOND_MS);
  heal();
  await office.run(60 * SECOND_MS);

  for (const pi of [lab, hall]) {
    assert.deepEqual(listMeasurements(pi), edited);
    assert.equal(currentSettings(pi.context.replica).refused.size, 0);
    assert.deepEqual(settingsTable.conflicts(pi.context.replica), []);
  }
});

test("an exported file keeps its keys, so that its rules still work", async (context) => {
  const lab = await new MemoryOffice(context).add("lab", "lab");
  const rules = { low: { kind: "custom_Nivel_percent", below: 10, say: "Refill." } };
  await lab.call("PUT /v1/office-file", { office: { measurements: LIST }, rules });

  assert.deepEqual(listMeasurements(lab), CONVERTED);
  assert.ok(currentSettings(lab.context.replica).applied.has("rules.low"));
});

test("a script that uses the measurements of version 0.8.0 is told the new way", async (context) => {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab", "lab");
  await assert.rejects(
    lab.call("PATCH /v1/settings", { office: { measurements: ["Tank level (L)"] } }),
    /replaced by "measurements"\. .* "measurements\.Tank level\.unit"/,
  );

  await lab.call("PATCH /v1/settings", { measurements: { "Tank level": { unit: "L" } } });
  for (const sensor of ["roof", "cellar"]) {
    await lab.call(`PUT /v1/devices/${sensor}`, { platform: "push", name: sensor });
    await lab.call("POST /v1/readings", { sensor, kind: "Tank level", value: 812 });
  }
  await office.run(SECOND_MS);
  for (const path of ["/v1/history/rooms?", "/v1/history?room=lab&"]) {
    const request = office.wait(lab.call(`GET ${path}kind=Tank%20level`));
    await assert.rejects(request, /GET \/v1\/history with "device"/);
  }
});
