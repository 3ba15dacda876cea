import assert from "node:assert/strict";
import test from "node:test";
import { labelChange } from "#office/network/changes";
import { phoneChange } from "#office/people/changes";
import { BY_MQTT, checkWatches, visitorAddress, writerOf } from "#office/people/phones";
import { Site } from "../../support/office-site.ts";

const MAC = "02:00:00:00:00:01";
const WATCHED = labelChange(MAC, { name: "Printer", watched: true });

test("only a registered phone writes under its MAC address, and MQTT keeps its name", () => {
  const device = { mac: MAC, ip: "10.0.0.9" };
  assert.equal(visitorAddress({ ...device, owner: "Ana" }, device.ip), MAC);
  assert.equal(visitorAddress({ ...device, owner: undefined }, device.ip), device.ip);
  const { replica } = new Site(1, "a");
  assert.deepEqual(writerOf(replica, { author: undefined, who: BY_MQTT }), { who: BY_MQTT });
});

test("a device of nobody can be watched, also in the request that takes it from its person", () => {
  const site = new Site(1, "a");
  checkWatches(site.replica, [WATCHED]);
  site.change(phoneChange(MAC, "Ana"), 0);
  assert.throws(() => checkWatches(site.replica, [WATCHED]), { status: 409 });
  checkWatches(site.replica, [phoneChange(MAC), WATCHED]);
});
