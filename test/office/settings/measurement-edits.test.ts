// Checks that no edit silently changes what a measurement's readings or names mean.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { refusal } from "#base/problems/refusals";
import { SECOND_MS } from "#base/time/time";
import type { Refused } from "#feature/operation";
import type { ReadingDocument } from "#office/rooms/schemas";
import { settingsFeature } from "#office/settings/feature";
import type { SettingsDocument } from "#office/settings/schemas";
import { settingsTable } from "#office/settings/tables";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";

const TANK = "custom_Tank_level_L";
const BOX = { id: "box", name: "Box", platform: "push" };

const listMeasurements = (pi: MemoryPi) => pi.use(settingsFeature).now.measurements;
const isUnitQuestion = ({ errors }: Refused) => errors?.[0]?.type === "measurement-has-readings";

async function push(pi: MemoryPi, values: object): Promise<void> {
  await pi.call("POST /v1/readings", { sensor: "box", ...values });
  await pi.office.run(5 * SECOND_MS);
}

async function listReadings(pi: MemoryPi): Promise<string[]> {
  const readings = await pi.call<ReadingDocument[]>("GET /v1/readings");
  return readings.map(({ kind_name, value, unit }) => `${kind_name}: ${value} ${unit}`).sort();
}

async function labWith(context: TestContext, measurements: object): Promise<MemoryPi> {
  const lab = await new MemoryOffice(context).add("lab", "lab");
  await lab.addDevices({ sensors: [BOX] });
  await lab.setOffice({ measurements });
  await lab.office.run(SECOND_MS);
  return lab;
}

for (const request of ["PATCH /v1/settings", "PUT /v1/office-file"]) {
  test(`${request} only changes the unit of readings if that corrects a label`, async (context) => {
    const lab = await labWith(context, { "Tank level": { unit: "L" } });
    const edit = (fields: object) => lab.call(request, { measurements: { [TANK]: fields } });
    await edit({ unit: "l" });
    await edit({ unit: "L" });
    await push(lab, { tank_level: 812 });

    for (const fields of [{ unit: "m³" }, { unit: null }, { unit: "m³", relabel_from: "kg" }]) {
      await assert.rejects(edit(fields), isUnitQuestion, JSON.stringify(fields));
    }
    await edit({ name: "Cistern", unit: "L" });
    assert.deepEqual(await listReadings(lab), ["Cistern: 812 L"]);

    await edit({ unit: "litres", relabel_from: "L" });
    assert.deepEqual(await listReadings(lab), ["Cistern: 812 litres"]);
    // Version 0.9.0 would refuse a measurement with this field.
    const readRow = () => settingsTable.row(lab.context.replica, `measurements.${TANK}`);
    const row = readRow();
    assert.doesNotMatch(JSON.stringify(row?.value), /relabel_from/);

    // A confirmation that stays in a file changes nothing, and doesn't cover the next change.
    await edit({ unit: "litres", relabel_from: "L" });
    assert.equal(readRow(), row);
    await assert.rejects(edit({ unit: "m³", relabel_from: "L" }), isUnitQuestion);
  });
}

test("a removed measurement's readings keep their unit when its name is used again", async (context) => {
  const lab = await labWith(context, { "Tank level": { unit: "L" } });
  await push(lab, { tank_level: 812 });
  await lab.setOffice({ measurements: { [TANK]: null } });

  const fields = { name: "Tank level", unit: "m³" };
  await assert.rejects(lab.setOffice({ measurements: { [TANK]: fields } }), isUnitQuestion);
  await lab.setOffice({ measurements: { "Tank level": fields } });
  assert.equal(listMeasurements(lab)[0]?.kind, "custom_Tank_level_m3");
});

test("punctuation between digits tells measurements apart", async (context) => {
  const lab = await labWith(context, { "Dust 1.0": { unit: "a" } });
  // Version 0.9.0 derived the same key.
  assert.equal(listMeasurements(lab)[0]?.kind, "custom_Dust_1_0_xbrfj_a");
  await assert.rejects(push(lab, { kind: "Dust 10", value: 5 }));

  await lab.setOffice({ measurements: { "Dust 10": { unit: "b" }, "PM1.0": { unit: "c" } } });
  await push(lab, { dust_1_0: 1, dust10: 2, pm1_0: 3 });
  assert.deepEqual(await listReadings(lab), ["Dust 1.0: 1 a", "Dust 10: 2 b", "PM1.0: 3 c"]);
  await push(lab, { line: "Dust 1.0: 4 a, Dust 10: 5 b, PM1.0: 6" });
  assert.deepEqual(await listReadings(lab), ["Dust 1.0: 4 a", "Dust 10: 5 b", "PM1.0: 6 c"]);

  const diagnosis = refusal("measurement-taken", { text: "PM2.5" });
  await assert.rejects(lab.setOffice({ measurements: { "PM2.5": {} } }), { diagnosis });
});

test("a name that is added on both sides of a partition raises an alert", async (context) => {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab", "lab");
  const hall = await office.add("hall", "hall");
  await office.run(5 * SECOND_MS);
  const heal = office.partition([lab], [hall]);
  await lab.setOffice({ measurements: { "Tank level": { unit: "L" } } });
  await hall.setOffice({ measurements: { "Tank Level": { unit: "L" } } });
  heal();
  await office.run(60 * SECOND_MS);

  for (const pi of [lab, hall]) {
    assert.match(JSON.stringify(await pi.call("GET /v1/alerts")), /settings-refused/);
    const { refused } = await pi.call<SettingsDocument>("GET /v1/settings");
    assert.deepEqual(
      refused.map(({ key }) => key),
      [`measurements.${TANK}`],
    );
    // Devices and rules hold keys, so those of both measurements must keep working.
    assert.equal(listMeasurements(pi).length, 2);
  }

  await lab.setOffice({ measurements: { [TANK]: { name: "Cistern" } } });
  await office.run(30 * SECOND_MS);
  assert.doesNotMatch(JSON.stringify(await hall.call("GET /v1/alerts")), /settings-refused/);
});
