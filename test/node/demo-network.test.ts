import assert from "node:assert/strict";
import test from "node:test";
import { MINUTE_MS } from "../../src/base/time/time.ts";
import { DemoNetworks, PHONES } from "../../src/node/demo/network.ts";

test("in the demo's first minutes a phone leaves and comes back, at any time of day", async () => {
  for (let hour = 0; hour < 24; hour++) {
    const startMs = new Date(2026, 10, 23, hour).getTime();
    let nowMs = startMs;
    const networks = new DemoNetworks({ startMs, piCount: 3, piNumber: 0 }, () => nowMs);
    const silentAt = async (minutes: number) => {
      nowMs = startMs + minutes * MINUTE_MS;
      for (const { ip } of PHONES) networks.ask(ip);
      const table = await networks.neighbours();
      const silent = PHONES.filter(({ mac }) => !table.some((one) => one.mac === mac));
      return silent.map(({ person }) => person);
    };

    assert.deepEqual(
      [await silentAt(0), await silentAt(3), await silentAt(7)],
      [[], ["Diego"], []],
    );
  }
});
