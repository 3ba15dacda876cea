// A Pi continues a plug from the newest row of any Pi, so a hacked one can write what it continues.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { ReceiptDocument } from "#office/control/schemas";
import { officeDevices } from "#office/devices/devices";
import {
  BY_HAND_MS_MAX,
  type OutputRecord,
  outputTable,
  rowsOf,
} from "#office/devices/outputs/tables";
import { ADDRESS, heatedByPlug, PAUSE_MS } from "./plug-office.ts";

const HIGHEST = Number.MAX_SAFE_INTEGER;

/** The heater's Pi restarts, while `hall` has written a newer row with these lies. */
async function deceived(context: TestContext) {
  const heated = await heatedByPlug(context, "shelly-plus");
  const { lab, hall, run } = heated;
  const ownRow = () => outputTable.get(lab.context.replica, lab.host.id, "heater") ?? assert.fail();
  const restartAfter = async (lies: Partial<OutputRecord>) => {
    const row = { ...ownRow(), version: ownRow().version + 1_000, ...lies };
    assert.ok(outputTable.set(hall.context, "heater", row).ok);
    await run(2 * SECOND_MS);
    lab.kill();
    await lab.start();
    await run(15 * SECOND_MS);
  };
  return { ...heated, ownRow, restartAfter };
}

test("a hacked Pi can't invent a request, or make one last longer", async (context) => {
  const { plug, desk, shown, run, ownRow, restartAfter } = await deceived(context);
  await desk.switch("lab", "heater", { state: "on", forMs: 5 * MINUTE_MS });
  await run(5 * SECOND_MS);
  const { who } = await shown();
  const week = { state: "off", leftMs: BY_HAND_MS_MAX } as const;
  await restartAfter({ request: { ...week, state: "on", who } });
  assert.ok((ownRow().request?.leftMs ?? Infinity) <= 5 * MINUTE_MS);
  await restartAfter({ request: { ...week, who: "Ana" } });
  assert.deepEqual([plug.isOn, (await shown()).mode], [true, "automatic"]);
  // Like a press of the button, which any Pi can fake by switching the plug itself.
  await restartAfter({ request: week });
  assert.ok((ownRow().request?.leftMs ?? Infinity) <= HOUR_MS);
});

test("a hacked Pi can't tie a device to another plug", async (context) => {
  const { office, shown, restartAfter } = await deceived(context);
  const other = office.addPlug("192.0.2.51", "shelly-plus", { mac: "A8032A000001" });
  await restartAfter({ plug: { address: ADDRESS, mac: "a8:03:2a:00:00:01" } });
  assert.deepEqual([other.requests, (await shown()).state], [[], "on"]);
});

test("the highest numbers freeze neither the handover nor the receipts", async (context) => {
  const { lab, desk, hall, run, ownRow, restartAfter } = await deceived(context);
  await restartAfter({ version: HIGHEST, decision: { ...ownRow().decision, number: HIGHEST } });
  const receipts = () => desk.call<ReceiptDocument[]>("GET /v1/outputs/lab/heater/receipts");
  for (const state of ["off", "on", "off"] as const) {
    await desk.switch("lab", "heater", { state });
    await run(state === "on" ? PAUSE_MS : 10 * SECOND_MS);
  }
  const states = (await receipts()).map(({ state }) => state);
  assert.deepEqual(states.slice(0, 3), ["off", "on", "off"]);
  for (const pi of [lab, desk, hall]) {
    const device = officeDevices(pi.context.replica).get("heater");
    assert.ok(device?.role === "output");
    assert.equal(rowsOf(pi.context.replica, device)[0]?.origin, lab.host.id);
  }
});

test("a false trip with the highest version ends when an administrator resets it", async (context) => {
  const { plug, desk, hall, run, runUntil, ownRow } = await deceived(context);
  const row = { ...ownRow(), version: 1, tripped: "overload", tripVersion: HIGHEST };
  assert.ok(outputTable.set(hall.context, "heater", row).ok);
  await runUntil("off", 15 * SECOND_MS);
  await desk.switch("lab", "heater", { state: "auto" });
  await run(PAUSE_MS + 10 * SECOND_MS);
  assert.ok(plug.isOn);
});
