import assert from "node:assert/strict";
import test from "node:test";
import { sensorsFeature } from "#office/sensors/feature";
import { WifiDiscovery } from "#office/sensors/wireless/wifi-discovery";
import { actuatorConfig } from "../../support/devices.ts";
import { MemoryOffice } from "../../support/memory-office.ts";

test("a plug that announces an outdated address is also tried at the address the Pis have seen", async (context) => {
  const mac = "a8:03:2a:be:54:dc";
  const pi = await new MemoryOffice(context).add("lab-0", "lab");
  context.mock.method(WifiDiscovery.prototype, "addressOf", () => "192.168.1.50");
  pi.see(mac, "10.0.0.50");
  const config = actuatorConfig({
    platform: "shelly",
    name: "fan",
    kind: "switch",
    address: "fan",
  });

  const tried = new Set(
    Array.from({ length: 20 }, () => pi.use(sensorsFeature).addressOf(mac, config)),
  );
  assert.deepEqual([...tried].sort(), ["10.0.0.50", "192.168.1.50"]);
});
