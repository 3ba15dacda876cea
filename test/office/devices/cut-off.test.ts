// A heater that nothing would stop needs the statement that it has its own thermostat or cut-off.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import type { DeviceDetailsDocument } from "#office/devices/schemas";
import { zigbeeId } from "../../support/fakes/zigbee.ts";
import { MemoryOffice } from "../../support/memory-office.ts";

const URLS = { platform: "http", on_url: "http://192.0.2.9/on", off_url: "http://192.0.2.9/off" };
const ZIGBEE = { platform: "mqtt_switch", discovery_id: zigbeeId(1), entity: "switch" };
const HEATER = { name: "Heater", kind: "heating" };
const REFUSED = /might keep heating/;

const addLab = (context: TestContext) => new MemoryOffice(context).add("lab-0", "lab");

test("a device only becomes a heater that nothing stops with the statement", async (context) => {
  const lab = await addLab(context);
  await assert.rejects(lab.call("PUT /v1/devices/one", { ...URLS, ...HEATER }), REFUSED);

  await lab.call("PUT /v1/devices/one", { ...URLS, ...HEATER, kind: "switch" });
  const edit = (patch: object) => lab.call<DeviceDetailsDocument>("PATCH /v1/devices/one", patch);
  await assert.rejects(edit({ kind: "heating", has_cut_off: false }), REFUSED);

  await edit({ kind: "heating", on_url: `${URLS.on_url}?for={seconds}` });
  await assert.rejects(edit({ on_url: URLS.on_url }), REFUSED);

  // A Pi with version 0.9.0 would ignore a device that has an unknown setting.
  const { settings = {} } = await edit({ on_url: URLS.on_url, has_cut_off: true });
  assert.equal("has_cut_off" in settings, false);
});

test("an MQTT heater needs no statement if its broker outlives the Pis", async (context) => {
  const lab = await addLab(context);
  const add = () => lab.call("PUT /v1/devices/one", { ...ZIGBEE, ...HEATER });
  await lab.call("PATCH /v1/settings", { mqtt: { url: "mqtt://localhost" } });
  await assert.rejects(add(), REFUSED);

  await lab.call("PATCH /v1/settings", { mqtt: { url: "mqtt://192.0.2.200" } });
  await add();
});

test("a heater that is already set up can be edited and replaced without the statement", async (context) => {
  const lab = await addLab(context);
  await lab.addDevices({ actuators: [{ ...URLS, name: "old", kind: "heating" }] });
  await lab.call("PATCH /v1/devices/old", { max_run_time: "2h" });
  await lab.call("PUT /v1/devices/next", { ...ZIGBEE, name: "New", kind: "switch" });
  await lab.call("DELETE /v1/devices/old?successor=next");
});

test("a plug without a timer only replaces one with a timer after the statement", async (context) => {
  const lab = await addLab(context);
  await lab.call("PUT /v1/devices/old", { ...HEATER, platform: "shelly", address: "192.0.2.50" });
  await lab.call("PUT /v1/devices/next", { ...URLS, name: "New", kind: "switch" });
  await assert.rejects(lab.call("DELETE /v1/devices/old?successor=next"), REFUSED);

  await lab.call("DELETE /v1/devices/old?successor=next&has_cut_off=yes");
  assert.equal(
    (await lab.call<DeviceDetailsDocument>("GET /v1/devices/next")).may_keep_heating,
    true,
  );
});
