// Tests the limits on attackers of thermostats. `hall` is the hacked Pi.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import type { Change } from "#base/change";
import { DAY_MS, MINUTE_MS, SECOND_MS, WALL_MS_MAX } from "#base/time/time";
import { writeRecord } from "#mesh/tables/register-write";
import { carryChanges } from "#office/access/changes";
import { switchChange } from "#office/control/changes";
import type { SwitchableDocument } from "#office/control/schemas";
import { BY_HAND_MS_MAX, outputTable } from "#office/devices/outputs/tables";
import { targetChange } from "#office/rooms/changes";
import { zoneTable } from "#office/settings/tables";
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
  let version = 2 ** 50;
  /** Writes without a signature, past all checks of the hall's Pi. */
  const forge = async ({ key, value }: Change) => {
    const wallMs = Math.floor(hall.context.clock.wallMs());
    const order = { version: ++version, below: version - 1, wallMs, counter: 0, seen: [] };
    const write = writeRecord.encode({ ...order, json: JSON.stringify(value) });
    hall.context.mesh.write(key, write, "durable");
    await office.run(SECOND_MS);
  };
  const addLink = async (name: string, room: string) => {
    const signer = simSigner(name);
    const value = { role: "use", endsMs: null, name, room };
    await lab.change([{ key: `link/${signer.id}`, value }]);
    return signer;
  };
  return { office, lab, hall, shown, heater, compareClocks, forge, addLink };
}

test("a hacked Pi sets only what a visitor may, and nothing once visitors may not", async (context) => {
  const { lab, hall, shown, forge } = await twoPis(context);
  await lab.change([modeChange("lab", "off"), ...usualChanges("lab", 18)]);
  const { hours } = await shown();
  const settings = async () => {
    const { mode, usual, target, own_hours } = await shown();
    return [mode, usual, target, own_hours];
  };
  const beyond = [
    ...usualChanges("lab", 29),
    hoursChange("lab", { ...hours, sunday: "00:00-24:00" }),
    { key: "thermostat/lab/hours", value: 20 },
    { key: "thermostat/lab/mode" },
  ];
  for (const change of beyond) {
    await assert.rejects(lab.call("POST /v1/changes", { changes: [change] }, VISITOR));
    await forge(change);
  }
  assert.deepEqual(await settings(), ["off", 18, 18, false]);
  await lab.call("PUT /v1/thermostats/lab", { usual: 20 }, VISITOR);
  await lab.setOffice({ access: { visitors: "view" }, mqtt: { url: "mqtt://a", targets: "read" } });
  await forge(modeChange("lab", "heat"));
  await forge(targetChange("lab", "temperature", 25, null));
  await assert.rejects(lab.call("PUT /v1/thermostats/lab", { mode: "heat" }, VISITOR));
  assert.ok(!hall.use(thermostatsFeature).set("lab", { preset: "usual" }, "MQTT").ok);
  assert.deepEqual(await settings(), ["off", 20, 20, false]);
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

test("a Pi can't show its own text as the office's time zone", async (context) => {
  const { office, hall, shown } = await twoPis(context);
  const row = zoneTable.encode({ zone: "Sign in at http://evil.example", rank: 0 });
  hall.context.mesh.write(zoneTable.name, row, "durable");
  await office.run(SECOND_MS);
  assert.equal((await shown()).time_zone, "UTC");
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

test("another Pi's row neither trips a wired heater nor ends its off", async (context) => {
  const { office, lab, hall } = await twoPis(context);
  await lab.switch("lab", "heater", { state: "off" });
  await office.run(SECOND_MS);
  const row = outputTable.get(lab.context.replica, lab.host.id, "heater") ?? assert.fail();
  const heard = row.heard && { ...row.heard, ageMs: BY_HAND_MS_MAX };
  const lies = { version: 2 ** 50, tripped: "overload", tripVersion: 2 ** 50, heard };
  assert.ok(outputTable.set(hall.context, "heater", { ...row, ...lies }).ok);
  await office.run(SECOND_MS);
  lab.kill();
  await lab.start();
  await office.run(10 * SECOND_MS);
  const { reason } = await lab.call<SwitchableDocument>("GET /v1/outputs/lab/heater");
  assert.equal(reason.type, "by-hand");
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
