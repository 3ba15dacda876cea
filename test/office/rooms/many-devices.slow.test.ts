import assert from "node:assert/strict";
import test from "node:test";
import { QUOTAS } from "#mesh/protocol/replica/origin-limits";
import { deviceTable, sampleTable } from "#office/devices/tables";
import type { HistoryDocument } from "#office/history/schemas";
import { roomsFeature } from "#office/rooms/feature";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";
import { LargeOffice } from "./large-office.ts";

for (const pis of [8, 200]) {
  test(`1,000 devices on ${pis} Pis fit, and a change computes only its room again`, () => {
    const office = new LargeOffice(pis, 1_000);
    assert.equal([...office.index.all()].length, 3_000);
    assert.deepEqual([...office.limits], []);
    const { replica, self } = office.main;
    assert.ok((replica.state(self)?.filled ?? 1) < QUOTAS.measurements / 2);
    const computedAfter = (change: () => void) => {
      const before = new Set(office.rooms());
      change();
      return office.rooms().flatMap((one) => (before.has(one) ? [] : one.room));
    };
    assert.deepEqual(
      computedAfter(() => office.measure(7, 22)),
      ["room-1"],
    );
    assert.deepEqual(
      computedAfter(() => office.rename(12, "Window")),
      ["room-2"],
    );
  });
}

const DEVICES = Array.from({ length: 1_000 }, (_, at) => at);

test("1,000 devices that were signed through one of 8 Pis reach no limit", async (context) => {
  const office = new MemoryOffice(context);
  for (let at = 0; at < 8; at++) await office.add(`pi-${at}`, "hall");
  const piOf = (at: number) => office.pis[at % 8] as MemoryPi;
  const roomOf = (at: number) => `room-${at % 200}`;
  await office.run(5_000);
  await piOf(0).change(
    DEVICES.map((at) => {
      const settings = { platform: "push", name: `Desk ${at}`, pi: piOf(at).host.id };
      return deviceTable.change(`desk-${at}`, { ...settings, room: roomOf(at) });
    }),
  );
  await office.run(5_000);
  const readings = ["temperature", "humidity", "sound"].map((kind) => ({ kind, value: 21 }));
  for (const at of DEVICES) {
    sampleTable.set(piOf(at).context, `desk-${at}`, {
      room: roomOf(at),
      everyMs: 60_000,
      readings,
    });
  }
  await office.run(3_000);
  for (const pi of office.pis) {
    assert.equal(pi.use(roomsFeature).readings().length, 3_000);
    assert.deepEqual(pi.context.faults(), []);
  }
  const chart = await office.wait(
    piOf(0).call<HistoryDocument>("GET /v1/history?device=desk-999&kind=sound"),
  );
  assert.equal(chart.points[0]?.[1], 21);
});
