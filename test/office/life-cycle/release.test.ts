import assert from "node:assert/strict";
import test from "node:test";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import {
  ADDRESS,
  assertReleased,
  connectPlug,
  holdsPassword,
  listReleaseAlerts,
  NETWORK_SWITCHES,
  PATH,
  runningFreezer,
} from "./release-office.ts";

test("a heater that is removed while it is away is switched off when it returns", async (context) => {
  const { office, hall, hardware } = await runningFreezer(context, NETWORK_SWITCHES.mqtt_switch);
  hardware.setContact("away");
  await hall.call(`DELETE ${PATH}`);
  await office.run(30 * SECOND_MS);
  assert.equal((await listReleaseAlerts(hall)).length, 1);

  hardware.setContact("back");
  await office.run(45 * SECOND_MS);
  assertReleased(hardware);
  assert.deepEqual(await listReleaseAlerts(hall), []);
});

test("a freezer stays on through a new address and a new safe state", async (context) => {
  const { office, hall, hardware } = await runningFreezer(context, connectPlug("tasmota"));
  office.lan.swap(ADDRESS, "192.0.2.52");
  await hall.call(`PATCH ${PATH}`, { address: "192.0.2.52", safe: "on" });
  await office.run(2.5 * MINUTE_MS);
  assert.deepEqual([hardware.changes(), hardware.hasTimer()], [["on"], false]);
});

test("a plug is released while its Pi is off, and its password is erased", async (context) => {
  const { office, hall, attic, hardware } = await runningFreezer(context, connectPlug("tasmota"));
  attic.kill("powerCut");
  assert.ok(holdsPassword(hall));
  await hall.call(`DELETE ${PATH}`);
  await office.run(40 * SECOND_MS);
  assertReleased(hardware);
  assert.ok(!holdsPassword(hall));
});
