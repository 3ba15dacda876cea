import assert from "node:assert/strict";
import test from "node:test";
import { deviceChange } from "#office/devices/changes";
import { sampleTable } from "#office/devices/tables";
import type { HistoryDocument } from "#office/history/schemas";
import { roomsFeature } from "#office/rooms/feature";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";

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
      return deviceChange(`desk-${at}`, { ...settings, room: roomOf(at) });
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
