import assert from "node:assert/strict";
import test from "node:test";
import { findableOf, PLATFORMS } from "#firmware-bridge/catalogue";
import { isWiredFind, namesOnlyHardware } from "#office/devices/changes";

const NAMED = { name: "New", pi: "did:key:z1" };

test("a client may adopt all that a Pi can find, and nothing with a bound or a room", () => {
  for (const platform of Object.keys(PLATFORMS)) {
    const found = { ...findableOf(platform)?.settings, ...NAMED, platform };
    assert.ok(namesOnlyHardware(found), platform);
    for (const field of ["safe", "longest_run", "room", "offsets", "pin"]) {
      assert.ok(!namesOnlyHardware({ ...found, [field]: "" }), field);
    }
  }
});

test("a plug does not pass for a wired sensor", () => {
  assert.ok(isWiredFind({ ...NAMED, platform: "bme280", i2c_bus: 1, address: 0x76 }));
  assert.ok(!isWiredFind({ ...NAMED, platform: "shelly", address: "192.168.1.50" }));
  assert.ok(!isWiredFind({ ...NAMED, platform: "simulated_switch", kind: "heating" }));
});
