import assert from "node:assert/strict";
import test from "node:test";
import { thermostatTable } from "#office/rooms/targets/tables";
import { ServedPlug } from "../../support/fakes/plug-network.ts";
import { FakePlug } from "../../support/fakes/plugs.ts";
import { threeRooms } from "../../support/three-rooms.ts";
import { until } from "../../support/until.ts";

/** Speeds up the plug's clock, so that its two-minute timer expires after 20 s. */
const SPEED = 6;

test("a heater's plug turns itself off soon after all three Pis are killed", async (context) => {
  const plug = new FakePlug("shelly-plus", { password: "secret", speed: SPEED });
  const served = await ServedPlug.start(plug);
  context.after(() => served.stop());
  const limits = { min_run_time: "0s", min_off_time: "0s" };
  const heater = { platform: "shelly", name: "heater", kind: "heating", room: "lab" };
  const actuators = [{ ...heater, ...limits, address: served.address, password: "secret" }];
  const rooms = await threeRooms(context, { actuators });

  assert.equal(await rooms.push("kitchen", "temperature", 18, { room: "lab" }), 202);
  const [first] = rooms.nodes;
  const target = { method: "PUT", headers: { "content-type": "application/json" } };
  const path = `${first.api}/v1/targets/lab/temperature`;
  const reply = await fetch(path, { ...target, body: JSON.stringify({ value: 22 }) });
  assert.ok(reply.ok, await reply.text());
  await first.change([thermostatTable.change({ room: "lab", field: "mode" }, "heat")]);
  await until("the plug is on", async () => plug.isOn);

  await Promise.all(rooms.nodes.map((node) => node.end("SIGKILL")));
  await until("the plug is off", async () => !plug.isOn);
  assert.deepEqual(plug.changes, ["on", "off"]);
});
