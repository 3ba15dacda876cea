import assert from "node:assert/strict";
import test from "node:test";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { ReadingDocument } from "#office/rooms/schemas";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";

async function readTemperature(pi: MemoryPi) {
  const [reading] = await pi.call<ReadingDocument[]>("GET /v1/readings?kind=temperature");
  return { minutes: Math.floor((reading?.age_s ?? Number.NaN) / 60), stale: reading?.stale };
}

test("a reading has the same age on a Pi that joins later", async (context) => {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab");
  lab.measure(21, { everyMs: HOUR_MS });
  await office.run(10 * MINUTE_MS);

  const hall = await office.add("hall-pi", "hall");
  await office.run(30 * SECOND_MS);
  for (const pi of [lab, hall])
    assert.deepEqual(await readTemperature(pi), { minutes: 10, stale: false });
});

test("a clock that is behind makes a reading neither old nor stale", async (context) => {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab");
  const hall = await office.add("hall-pi", "hall");
  await office.add("attic-pi", "attic");
  await lab.stop();
  lab.host.parts.clock.step(-5 * HOUR_MS);

  await lab.start();
  await office.run(5 * SECOND_MS);
  lab.measure(21);
  await office.run(SECOND_MS);
  assert.equal((await readTemperature(hall)).stale, false);

  await office.run(50 * SECOND_MS);
  assert.deepEqual(await readTemperature(hall), { minutes: 0, stale: false });
});

for (const seconds of [0, 2.5, 5, 7.5]) {
  test(`a new reading is new just after a start, with clocks ${seconds} s into a round ten`, async (context) => {
    const office = new MemoryOffice(context);
    const lab = await office.add("lab-pi", "lab");
    const { clock } = lab.host.parts;
    const startedMs = clock.wallMs() - clock.monotonicMs();
    clock.step(10_000 - (startedMs % 10_000) + seconds * 1_000);

    lab.measure(21);
    const [reading] = await lab.call<ReadingDocument[]>("GET /v1/readings");
    assert.equal(reading?.age_s, 0);
  });
}

test("a script that repeats one value keeps its reading new", async (context) => {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab", "sensors: [{ platform: push, name: desk }]");
  for (let count = 0; count < 15; count++) {
    await lab.call("POST /v1/readings", { sensor: "desk", kind: "temperature", value: 21 });
    await office.run(20 * SECOND_MS);
    assert.deepEqual(await readTemperature(lab), { minutes: 0, stale: false });
  }
});
