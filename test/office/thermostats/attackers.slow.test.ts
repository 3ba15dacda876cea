// Tests what visitors, links, wrong clocks and false readings can do to a thermostat.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { DAY_MS, MINUTE_MS, SECOND_MS, WALL_MS_MAX } from "#base/time/time";
import { carryChanges } from "#office/access/changes";
import { switchChange } from "#office/control/changes";
import type { SwitchableDocument } from "#office/control/schemas";
import { hoursChange, modeChange, presetChange, usualChanges } from "#office/thermostats/changes";
import { thermostatsFeature } from "#office/thermostats/feature";
import type { ThermostatDocument } from "#office/thermostats/schemas";
import { simSigner } from "../../simulator/trust.ts";
import { MemoryOffice } from "../../support/memory-office.ts";
import { signAt } from "../../support/office-site.ts";

const BOUNDS = { shortest_run: "0s", longest_run: "1min", shortest_pause: "1min" };
const HEATER = { platform: "relay", name: "heater", kind: "heating", pin: 17, ...BOUNDS };
const VISITOR = { ip: "192.0.2.99" };
const TARGET = "PUT /v1/targets/lab/temperature";

/** Two Pis on a Monday at 8:00. `lab` has a wired heater. */
async function twoPis(context: TestContext) {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-0", "lab", `outputs: ${JSON.stringify([HEATER])}`);
  const hall = await office.add("hall-1", "hall");
  await office.run(5 * SECOND_MS);
  const shown = () => lab.call<ThermostatDocument>("GET /v1/thermostats/lab");
  const heater = () => lab.device("heater").state;
  /** The Pis learn each other's time from their entries. */
  const compareClocks = async () => {
    for (const pi of office.pis) pi.measure(50, { kind: "humidity" });
    await office.run(11 * SECOND_MS);
  };
  const addLink = async (name: string, room: string) => {
    const signer = simSigner(name);
    const value = { role: "use", endsMs: null, name, room };
    await lab.change([{ key: `link/${signer.id}`, value }]);
    return signer;
  };
  return { office, lab, hall, shown, heater, compareClocks, addLink };
}

test("visitors and MQTT set a thermostat only while they may", async (context) => {
  const { office, lab, hall, shown } = await twoPis(context);
  await lab.change([modeChange("lab", "off")]);
  await lab.call("PUT /v1/thermostats/lab", { usual: 20 }, VISITOR);

  await lab.setOffice({ access: { visitors: "view" }, mqtt: { url: "mqtt://a", targets: "read" } });
  await office.run(SECOND_MS);
  await assert.rejects(lab.call("PUT /v1/thermostats/lab", { mode: "heat" }, VISITOR));
  assert.ok(!hall.use(thermostatsFeature).set("lab", { preset: "usual" }, "MQTT").ok);

  const { mode, usual, target } = await shown();
  assert.deepEqual([mode, usual, target], ["off", 20, 20]);
});

test("a link sets the thermostat of its room only, and never the hours", async (context) => {
  const { lab, shown, addLink } = await twoPis(context);
  const own = await addLink("Rui", "lab");
  const other = await addLink("Eva", "hall");
  const changes = [modeChange("lab", "heat"), presetChange("lab", "usual", null)];
  for (const change of [...changes, ...usualChanges("lab", 30)]) {
    await assert.rejects(lab.change([change], other), /may not/);
    await lab.change([change], own);
  }
  await assert.rejects(lab.change([hoursChange("lab", (await shown()).hours)], own), /may not/);
  await lab.change([{ key: `link/${own.id}` }]);
  const { mode, usual } = await shown();
  assert.deepEqual([mode, usual], ["off", 21]);
});

for (const [days, target] of [
  [0, 28],
  [1, 21],
] as const) {
  test(`a visitor's target keeps its end when visitors lose their rights on day ${days}`, async (context) => {
    const { office, lab, shown, compareClocks } = await twoPis(context);
    await lab.call(TARGET, { value: 28 }, VISITOR);
    for (const { host } of office.pis) host.parts.clock.step(days * DAY_MS);
    await compareClocks();
    await lab.setOffice({ access: { visitors: "view" } });
    const now = await shown();
    assert.deepEqual([now.mode, now.target], ["heat", target]);
  });
}

test("an impossible clock does not become the time of a Pi that has none", async (context) => {
  const { lab, hall, shown, compareClocks } = await twoPis(context);
  await lab.change([modeChange("lab", "heat")]);
  lab.host.parts.clock.startIn1970();
  hall.host.parts.clock.step(WALL_MS_MAX);
  await compareClocks();
  assert.equal((await shown()).state, "no-clock");
});

test("a clock that is set ahead does not stop an administrator from ending a target", async (context) => {
  const { lab, hall, compareClocks } = await twoPis(context);
  await lab.call(TARGET, { value: 28 }, VISITOR);
  hall.host.parts.clock.step(2 * DAY_MS);
  await compareClocks();
  await lab.change([...usualChanges("lab", 19), presetChange("lab", undefined, 28)]);
  await lab.setOffice({ access: { visitors: "view" } });
});

test("a false frost reading runs a heater that is off only within its safety limits", async (context) => {
  const { office, lab, hall, heater } = await twoPis(context);
  await lab.switch("lab", "heater", { state: "off" });
  hall.measure(0, { room: "lab" });
  await office.run(10 * SECOND_MS);
  assert.equal(heater(), "on");
  await office.run(MINUTE_MS);
  assert.equal(heater(), "off");
});

test("an overheard off can't be played again, and one that was kept back is over", async (context) => {
  const { office, lab, compareClocks } = await twoPis(context);
  await lab.change([modeChange("lab", "heat")]);
  lab.measure(17);
  const signOff = async () => {
    const output = await lab.call<SwitchableDocument>("GET /v1/outputs/lab/heater");
    return signAt(lab.context, switchChange(output, { state: "off" }));
  };
  const overheard = await signOff();
  carryChanges(lab.context, [overheard]);
  await office.run(SECOND_MS);
  await lab.switch("lab", "heater", { state: "auto" });
  assert.throws(() => carryChanges(lab.context, [overheard]), { status: 409 });
  await office.run(5 * SECOND_MS);
  const keptBack = await signOff();
  await office.run(6 * MINUTE_MS);
  for (const { host } of office.pis) host.parts.clock.step(DAY_MS);
  await compareClocks();
  carryChanges(lab.context, [keptBack]);
  await office.run(5 * SECOND_MS);
  const { mode } = await lab.call<SwitchableDocument>("GET /v1/outputs/lab/heater");
  assert.equal(mode, "automatic");
});
