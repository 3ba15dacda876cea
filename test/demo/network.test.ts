import assert from "node:assert/strict";
import test from "node:test";
import { HOUR_MS } from "#base/time/time";
import { DemoNetworks, phonesOf } from "#demo/network";
import { SMALL_OFFICE } from "#demo/offices/small";

const PHONES = phonesOf(SMALL_OFFICE);

test("the demo's phones answer while their owners are in the office", async () => {
  const startMs = new Date(2026, 10, 23).getTime();
  let nowMs = startMs;
  const networks = new DemoNetworks(
    { startMs, size: "small", piCount: 3, piNumber: 0 },
    () => nowMs,
  );
  const answeringAt = async (hours: number) => {
    nowMs = startMs + hours * HOUR_MS;
    for (const { ip } of PHONES) networks.ask(ip);
    const table = await networks.neighbours();
    const answering = PHONES.filter(({ mac }) => table.some((neighbour) => neighbour.mac === mac));
    return answering.map(({ person }) => person);
  };

  assert.deepEqual(await answeringAt(1), ["Ana", "Chloé"], "overtime around the start");
  assert.deepEqual(await answeringAt(5), []);
  assert.deepEqual(await answeringAt(10), ["Ana", "Ben", "Chloé", "Diego", "Mei"]);
  assert.deepEqual(await answeringAt(11.5), ["Ana", "Ben", "Chloé", "Mei"]);
  assert.deepEqual(await answeringAt(19.5), ["Mei"]);
  assert.deepEqual(await answeringAt(5 * 24 + 10), []);
});
