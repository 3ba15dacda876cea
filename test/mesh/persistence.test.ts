import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { equalBytes } from "#base/bytes/bytes";
import { MINUTE_MS } from "#base/time/time";
import { OTHERS_FLUSH_MS, SELDOM_FLUSH_MS } from "#mesh/persistence";
import { sampleTable } from "#office/devices/tables";
import { subnetTable } from "#office/network/tables";
import { MemoryOffice, type MemoryPi } from "../support/memory-office.ts";

const KEY = sampleTable.entryKey("climate");

/** Two Pis that have saved everything, and then a new reading of the first. */
async function officeWithNewReading(context: TestContext) {
  const office = new MemoryOffice(context, { features: [] });
  const lab = await office.add("lab", "lab");
  const hall = await office.add("hall", "hall");
  await office.run(2 * MINUTE_MS);
  lab.measure(21);
  await office.run(2 * OTHERS_FLUSH_MS);
  const { body } = lab.context.replica.get(lab.host.id, KEY)?.entry ?? assert.fail();
  const hasIt = ({ host }: MemoryPi) =>
    host.disk
      .load()
      .origins.some(({ entries }) => entries.some((one) => equalBytes(one.body, body)));
  return { office, lab, saved: () => [lab, hall].map(hasIt) };
}

test("a reading alone reaches the cards after 15 minutes", async (context) => {
  const { office, saved } = await officeWithNewReading(context);
  assert.deepEqual(saved(), [false, false]);
  await office.run(SELDOM_FLUSH_MS);
  assert.deepEqual(saved(), [true, true]);
});

test("any other change of a Pi is saved soon, and takes its readings along", async (context) => {
  const { office, lab, saved } = await officeWithNewReading(context);
  subnetTable.set(lab.context, "10.0.0.0/24", { role: "off", macs: [], sweptUpTo: 0 });
  await office.run(OTHERS_FLUSH_MS + 5_000);
  assert.deepEqual(saved(), [true, true]);
});

test("a Pi that stops saves its readings", async (context) => {
  const { lab, saved } = await officeWithNewReading(context);
  await lab.stop();
  assert.deepEqual(saved(), [true, false]);
});
