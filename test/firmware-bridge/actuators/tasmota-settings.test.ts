// Tests Tasmota plugs whose settings someone has changed from the defaults.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import test from "node:test";
import { settingFault } from "#base/problems/fault-error";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { PlugNetwork } from "../../support/fakes/plug-network.ts";
import { FakePlug, type PlugOptions } from "../../support/fakes/plugs.ts";
import { driverFor } from "./plug-driver.ts";

function setUp(options: PlugOptions = {}) {
  const lan = new PlugNetwork();
  const plug = lan.add("plug", new FakePlug("tasmota", options));
  const config = { address: "plug", password: options.password };
  return { plug, driver: driverFor("tasmota", config, { request: lan.request }) };
}

test("a Tasmota works with any StateText, in old and new versions", async () => {
  for (const [off, on, bitsAs] of [
    ["0", "1", "digits"],
    ["AUS", "EIN", "digits"],
    ["closed", "open", "number"],
  ] as const) {
    const { plug, driver } = setUp();
    Object.assign(plug.tasmota, { stateText: { off, on }, bitsAs });
    for (const state of ["on", "off"] as const) {
      await driver.switch(state, MINUTE_MS);
      assert.equal((await driver.read()).state, state, on);
    }
  }
});

test("the error for an old Tasmota with WebLog 0 blames that setting, not the password", async () => {
  for (const options of [{}, { password: "secret" }]) {
    const { plug, driver } = setUp(options);
    plug.tasmota.needsWebLog = true;
    await assert.rejects(driver.read(), {
      fault: settingFault("plug-setting-wrong", { command: "WebLog 2" }),
    });
    plug.tasmota.needsWebLog = false;
    assert.equal((await driver.read()).state, "off");
  }
});

test("the error for a Tasmota whose HTTP API is off names the setting that turns it on", async (context) => {
  const server = createServer(({ socket }) => socket.end()).listen(0, "127.0.0.1");
  context.after(() => server.close());
  await once(server, "listening");
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  await assert.rejects(driverFor("tasmota", { address }).read(), {
    fault: settingFault("plug-setting-wrong", { command: "SetOption128 1" }),
  });
});

test("the timer ends the run of a Tasmota that ignores repeated commands to switch off", async () => {
  for (const stateText of [
    { off: "OFF", on: "ON" },
    { off: "AUS", on: "EIN" },
  ]) {
    for (const hasTimer of [true, false]) {
      let nowMs = 0;
      const { plug, driver } = setUp({ nowMs: () => nowMs });
      plug.tasmota.stateText = stateText;
      if (hasTimer) await driver.switch("on", 2 * MINUTE_MS);
      else plug.press();

      plug.fault = "locked";
      for (; nowMs < 3 * MINUTE_MS; nowMs += 5 * SECOND_MS) await driver.switch("off", MINUTE_MS);
      assert.deepEqual(plug.history.at(-1), { state: "off", atMs: 2 * MINUTE_MS, source: "timer" });
    }
  }
});

test("a Tasmota keeps a PowerOnState that its other relays share, or that locks it on", async () => {
  for (const settings of [{ otherRelays: { POWER2: "ON" } }, { powerOnState: 4 }]) {
    const { plug, driver } = setUp();
    Object.assign(plug.tasmota, settings);
    await driver.read();
    assert.equal(plug.revision, 0);
  }
});
