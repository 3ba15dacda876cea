import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "#base/time/time";
import { BY_MQTT } from "#feature/author";
import type { ActuatorDocument, SwitchEventDocument } from "#office/control/schemas";
import { roomsFeature } from "#office/rooms/feature";
import type { RoomTargetDocument } from "#office/rooms/schemas";
import { thermostatsFeature } from "#office/thermostats/feature";
import type { ThermostatDocument } from "#office/thermostats/schemas";
import { MemoryOffice } from "../../support/memory-office.ts";
import { sentenceOf } from "../../support/problems.ts";
import { summaryOf } from "./summary.ts";

const UNRESTRICTED_RELAY = { platform: "relay", min_run_time: "0s", min_off_time: "0s" };
const HEATER = { name: "heater", kind: "heating", pin: 17, ...UNRESTRICTED_RELAY };
const COOLER = { name: "ac", kind: "cooling", pin: 27, room: "lab", ...UNRESTRICTED_RELAY };
const BOILER = { ...HEATER, name: "boiler", for_rooms: ["hall"] };
const PLUG = { platform: "shelly", address: "192.0.2.50" };
const VISITOR = { ip: "192.0.2.99" };

/** Two Pis on Monday, 5 January, at 8:00. `lab` has the heater and the thermometer. */
async function heatedLab(context: TestContext, onDesk: readonly object[] = []) {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-0", "lab", `actuators: ${JSON.stringify([HEATER])}`);
  const desk = await office.add("desk-1", "desk", `actuators: ${JSON.stringify(onDesk)}`);
  await office.run(5 * SECOND_MS);
  await desk.setOffice({ office: { time_zone: "UTC" } });

  const set = (update: object, sender?: object) =>
    desk.call<ThermostatDocument>("PATCH /v1/thermostats/lab", update, sender);

  /** Sets a target, and turns the thermostat on for all of the room's devices. */
  const target = async (value: number) => {
    await desk.call("PUT /v1/targets/lab/temperature", { value });
    const { modes } = await desk.call<ThermostatDocument>("GET /v1/thermostats/lab");
    await set({ mode: modes.at(-1) });
  };

  /**
   * Reports a temperature, waits briefly, and returns the states of the heater and the thermostat.
   */
  const at = async (degC: number) => {
    lab.measure(degC);
    await office.run(16 * SECOND_MS);
    const thermostat = await desk.call<ThermostatDocument>("GET /v1/thermostats/lab");
    return `${lab.device("heater").state}: ${summaryOf(thermostat)}`;
  };

  const jumpTo = async (time: string) => {
    for (const { host } of office.pis) {
      host.parts.clock.step(Date.parse(time) - host.parts.clock.wallMs());
    }
    // The Pis learn each other's time from their entries.
    for (const pi of office.pis) pi.measure(50, { kind: "humidity" });
    await office.run(11 * SECOND_MS);
  };

  return { office, lab, desk, set, target, at, jumpTo };
}

test("a new thermostat is off, and heats only on working days once it is on", async (context) => {
  const { desk, set, at, jumpTo } = await heatedLab(context);
  assert.equal(await at(18), "off: off");
  await set({ mode: "heat" });
  assert.equal(await at(18), "on: working 21 until 01-05 18:00");

  await jumpTo("2026-01-10T10:00Z");
  assert.equal(await at(19.5), "off: eco 16 until 01-12 06:30");
  assert.match(await at(15), /^on: eco [^,]*$/);

  await desk.setOffice({ week: { holidays: ["01-12"] } });
  await jumpTo("2026-01-12T10:00Z");
  assert.equal(await at(19), "off: eco 16 until 01-13 06:00");

  await jumpTo("2026-01-13T06:00Z");
  assert.equal(await at(19), "on: early 21 until 01-13 08:00");
  assert.match(await at(20.5), /^on: early [^,]*$/);
});

test("a room can have its own hours, and is also heated outside them while it is occupied", async (context) => {
  const { lab, set, at } = await heatedLab(context);
  const { hours } = await set({ mode: "heat" });
  const roomHours = { hours: { ...hours, monday: "14:00-16:00" } };
  await assert.rejects(set(roomHours, VISITOR), { status: 401 });
  await set(roomHours);
  assert.equal(await at(19), "off: eco 16 until 01-05 12:00");

  lab.measure(1, { kind: "motion", sensor: "pir" });
  assert.equal(await at(19), "on: occupied 21");
});

test("a person's target ends at midnight, unless they make it the comfort temperature", async (context) => {
  const { desk, set, target, at, jumpTo } = await heatedLab(context);
  const shown = async () => {
    const { value, comfort } = await desk.call<RoomTargetDocument>(
      "GET /v1/targets/lab/temperature",
    );
    return [value, comfort];
  };

  await target(23);
  await jumpTo("2026-01-05T23:50Z");
  assert.equal(await at(22), "on: today 23 until 01-06 00:00");
  assert.deepEqual(await shown(), [23, false]);

  await jumpTo("2026-01-06T00:00Z");
  assert.match(await at(22), /^off: eco [^,]*$/);
  assert.deepEqual(await shown(), [21, true]);

  await target(23);
  await set({ comfort: 23 });
  assert.match(await at(22), /^on: today 23 [^,]*$/, "she stays warm outside working hours");

  await jumpTo("2026-01-07T09:00Z");
  assert.equal(await at(22), "on: working 23 until 01-07 18:00");
  assert.equal((await set({ comfort: 22 })).state, "working");

  await set({ preset: "eco" }, VISITOR);
  assert.equal(await at(22), "off: today 16 until 01-08 00:00, eco");
});

test("a Pi with a wrong clock refuses a target, instead of losing it", async (context) => {
  const { desk, target, at } = await heatedLab(context);
  desk.host.parts.clock.startIn1970();
  await at(18);
  await assert.rejects(target(23), /This Pi's clock is wrong/);
  assert.equal(desk.use(roomsFeature).targets.set("lab", "temperature", 23, BY_MQTT).ok, false);
  assert.equal(desk.use(thermostatsFeature).set("lab", { preset: "comfort" }, BY_MQTT).ok, false);
});

test("a Pi whose clock says tomorrow refuses a target, which would last two days", async (context) => {
  const { office, desk, target, at } = await heatedLab(context);
  await office.add("hall-2", "hall");
  desk.host.parts.clock.step(20 * HOUR_MS);
  await at(18);
  await assert.rejects(target(23), /This Pi's clock is wrong/);
});

test("Monday is heated although one of two Pis still has Friday's time after a power cut", async (context) => {
  const { lab, desk, target, at, jumpTo } = await heatedLab(context);
  await jumpTo("2026-01-09T09:00Z");
  await target(15);

  lab.kill("powerCut");
  await lab.start();
  desk.host.parts.clock.step(3 * DAY_MS);
  desk.measure(50, { kind: "humidity" });
  assert.equal(await at(18), "on: working 21 until 01-12 18:00");
});

test("if all Pis start without a clock, neither working hours nor an old target apply", async (context) => {
  const { office, target, at, jumpTo } = await heatedLab(context);
  await target(28);
  await jumpTo("2026-01-06T09:00Z");

  for (const pi of office.pis) {
    pi.kill("powerCut");
    pi.host.parts.clock.startIn1970();
  }
  for (const pi of office.pis) await pi.start();
  await office.run(MINUTE_MS);
  assert.equal(await at(18), "off: no-clock 16");

  await target(22);
  assert.match(await at(18), /^on: today 22[^,]*$/);
});

test("a thermostat stays off after a restart, keeps its target, and protects against frost", async (context) => {
  const { office, lab, set, target, at } = await heatedLab(context);
  await target(12);
  await set({ mode: "off" });
  await at(10);

  for (const pi of office.pis) pi.kill("powerCut");
  for (const pi of office.pis) await pi.start();
  assert.equal(await at(10), "off: off");

  await lab.switch("lab", "heater", { state: "off" });
  assert.equal(await at(6.5), "on: frost 8");
  assert.match(await at(7.5), /^on/);
  assert.match(await at(8), /^off/);

  assert.equal((await set({ mode: "heat" })).target, 12);
  await assert.rejects(set({ mode: "cool" }), /has no device that can cool/);
});

test("an open window pauses a heater despite a manual override, and the events say why", async (context) => {
  const { lab, desk, target, at } = await heatedLab(context);
  await target(21);
  await at(17);

  await desk.switch("lab", "heater", { state: "on" });
  lab.measure(0, { kind: "contact", sensor: "window" });
  assert.equal(await at(17), "off: window");
  assert.match(await at(6), /^on/);

  const switchEvents = await desk.call<SwitchEventDocument[]>(
    "GET /v1/actuators/lab/heater/events",
  );
  assert.deepEqual(
    switchEvents.map(({ reason, valid }) => valid && reason),
    [
      { type: "frost", kind: "temperature", value: 6 },
      { type: "window" },
      { type: "thermostat", aim: "today", kind: "temperature", value: 17, target: 21 },
    ],
  );
});

test("a heater and an air conditioner on two Pis never run together, even if switched by hand", async (context) => {
  const { office, lab, desk, target } = await heatedLab(context, [COOLER]);
  const running = async (degC: number) => {
    lab.measure(degC);
    let on: readonly string[] = [];
    for (let ranMs = 0; ranMs < MINUTE_MS; ranMs += SECOND_MS) {
      await office.run(SECOND_MS);
      const devices = [...lab.devices, ...desk.devices];
      on = devices.flatMap(([name, { state }]) => (state === "on" ? name : []));
      assert.ok(on.length < 2);
    }
    return on.join();
  };

  await target(21);
  assert.equal(await running(20.5), "heater");

  await desk.switch("lab", "ac", { state: "on" });
  assert.equal(await running(20.5), "ac");
  await lab.switch("lab", "heater", { state: "on" });
  assert.equal(await running(20.5), "heater");
  await lab.switch("lab", "heater", { state: "auto" });
  assert.equal(await running(20.5), "ac");

  // Neither Pi knows what the other one does.
  const heal = office.partition([lab], [desk]);
  assert.equal(await running(20.5), "heater");

  heal();
  await desk.switch("lab", "ac", { state: "auto" });
  assert.equal(await running(22.5), "");
  assert.equal(await running(24.5), "ac");
});

test("an air conditioner does not finish its minimum run time while a heater may be on", async (context) => {
  const { office, lab, desk, target } = await heatedLab(context, [
    { ...COOLER, min_run_time: "5min" },
  ]);
  await target(21);
  lab.measure(25);
  await office.run(MINUTE_MS);
  lab.measure(21);
  await office.run(10 * SECOND_MS);
  assert.equal(desk.device("ac").state, "on");

  office.partition([lab], [desk]);
  await office.run(20 * SECOND_MS);
  assert.equal(desk.device("ac").state, "off");
});

test("a thermostat stays off after a power cut, even if the Pi that turned it off stays down", async (context) => {
  const { office, lab, desk, set } = await heatedLab(context);
  await set({ mode: "heat" });
  await office.run(5 * SECOND_MS);
  lab.context.mesh.saveAll();

  await set({ mode: "off" });
  await office.run(3 * SECOND_MS);

  for (const pi of [lab, desk]) pi.kill("powerCut");
  await lab.start();
  assert.equal((await lab.call<ThermostatDocument>("GET /v1/thermostats/lab")).mode, "off");
});

test("a shared boiler runs while any of its rooms needs it", async (context) => {
  const boiler = { ...HEATER, name: "boiler", for_rooms: ["lab", "hall"] };
  const { lab, desk, target, at } = await heatedLab(context, [boiler]);
  const boilerAt = async (inLab: number, inHall: number) => {
    lab.measure(inHall, { room: "hall", sensor: "hall" });
    await at(inLab);
    const { state, reason } = await lab.call<ActuatorDocument>("GET /v1/actuators/desk/boiler");
    return { state, ...reason };
  };

  await boilerAt(22, 22);
  const thermostats = await desk.call<ThermostatDocument[]>("GET /v1/thermostats");
  assert.deepEqual(
    thermostats.map(({ room }) => room),
    ["hall", "lab"],
  );

  await target(21);
  await desk.call("PATCH /v1/thermostats/hall", { mode: "heat" });
  assert.deepEqual(await boilerAt(18, 22), { state: "on", type: "needed", room: "lab" });
  assert.deepEqual(await boilerAt(22, 18), { state: "on", type: "needed", room: "hall" });
  assert.deepEqual(await boilerAt(22, 22), { state: "off", type: "not-needed" });
});

test("a boiler does not run for a valve that fails to open, or has stopped answering", async (context) => {
  const valve = { name: "valve", kind: "heating", room: "hall", ...PLUG };
  const { office, lab, desk } = await heatedLab(context, [BOILER, valve]);
  const boilerAfter = async (spanMs: number) => {
    await office.run(spanMs);
    return desk.device("boiler").state;
  };

  lab.measure(18, { room: "hall", sensor: "hall" });
  desk.device("valve").isBroken = true;
  await desk.call("PATCH /v1/thermostats/hall", { mode: "heat" });
  assert.equal(await boilerAfter(15 * SECOND_MS), "off");

  desk.device("valve").isBroken = false;
  assert.equal(await boilerAfter(15 * SECOND_MS), "on");

  desk.device("valve").isBroken = true;
  assert.equal(await boilerAfter(140 * SECOND_MS), "off");
  assert.equal((await desk.call<ThermostatDocument>("GET /v1/thermostats/hall")).action, "idle");
});

test("sharing a lamp, or sharing a boiler with an unknown room, is reported as a problem", async (context) => {
  const lamp = { ...BOILER, name: "lamp", kind: "light", pin: 18 };
  const { desk, at } = await heatedLab(context, [BOILER, lamp]);
  await at(18);
  const actuators = await desk.call<ActuatorDocument[]>("GET /v1/actuators");
  assert.deepEqual(
    actuators.flatMap(({ problem }) => problem ?? []),
    [sentenceOf("shared-room-unknown", { room: "hall" }), sentenceOf("sharing-impossible")],
  );
});

test('the heater stops when the Pi of a cooler whose safe state is "on" goes offline', async (context) => {
  const { office, lab, desk, target, at } = await heatedLab(context, [{ ...COOLER, safe: "on" }]);
  await target(21);
  await at(18);
  await office.run(30 * SECOND_MS);
  assert.equal(lab.device("heater").state, "on");

  desk.kill();
  await office.run(30 * SECOND_MS);
  assert.equal(lab.device("heater").state, "off");
});
