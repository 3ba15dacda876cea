import assert from "node:assert/strict";
import test from "node:test";
import { fault } from "#base/problems/fault";
import { MINUTE_MS } from "#base/time/time";
import { checkPoorWifi, heatedOffice, listAt } from "./poor-wifi.ts";

for (const dying of ["broker", "plug", "pi"] as const) {
  test(`poor Wi-Fi is no problem, but a dead ${dying} is`, (context) =>
    checkPoorWifi(context, 4 * MINUTE_MS, dying));
}

test("the only Pi that can't reach the broker is blamed for that", async (context) => {
  const { office, steady, unsteady } = await heatedOffice(context);
  office.broker.refused.add(unsteady);
  // Its link to Home Assistant says this.
  unsteady.context.run({ faults: () => [fault("broker-unreachable", { reason: "timeout" })] });
  await office.run(2 * MINUTE_MS);

  const causes = new Set(listAt(steady).map(({ cause }) => cause));
  assert.deepEqual([...causes], [`pi/${unsteady.host.id}/pi-without-broker`]);
});
