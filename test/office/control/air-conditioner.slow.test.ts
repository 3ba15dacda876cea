import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import "#firmware-bridge/mqtt/climate";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { WEEKDAYS } from "#base/time/week";
import type { ActuatorDocument } from "#office/control/schemas";
import { thermostatTable } from "#office/rooms/targets/tables";
import type { ThermostatDocument } from "#office/thermostats/schemas";
import { FakeAirConditioner } from "../../support/fakes/air-conditioner.ts";
import { MemoryOffice } from "../../support/memory-office.ts";

const HEATER = { platform: "simulated_switch", name: "heater", kind: "heating" };

/**
 * Creates a lab at 27 °C during working hours. Its air conditioner, `unit`, isn't added to the
 * office until the test calls `adopt`.
 */
async function warmLab(context: TestContext) {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-0", "lab");
  const unit = new FakeAirConditioner(office.broker, "unit");
  await lab.setOffice({ week: Object.fromEntries(WEEKDAYS.map((day) => [day, "00:00-24:00"])) });
  await lab.addDevices({ sensors: [{ platform: "push", name: "air", update_interval: "1min" }] });

  const air = { degC: 27, intakeError: 0 };

  /** Lets this many minutes pass, while the unit and the room's sensor report the temperature. */
  const pass = async (minutes: number) => {
    for (let minute = 0; minute < minutes; minute++) {
      unit.measure(air.degC + air.intakeError);
      const reading = { sensor: "air", kind: "temperature", value: air.degC };
      await lab.call("POST /v1/readings", [reading, reading]);
      await office.run(MINUTE_MS);
    }
  };

  const adopt = async (settings: object = {}, pi = lab) => {
    await pi.addDevices({
      actuators: [{ ...unit.settings, name: "unit", room: "lab", ...settings }],
    });
    await pass(1);
  };

  const set = async (update: object) => {
    await lab.call("PATCH /v1/thermostats/lab", update);
    await pass(1);
    return lab.call<ThermostatDocument>("GET /v1/thermostats/lab");
  };

  const shown = (id = "unit") => lab.call<ActuatorDocument>(`GET /v1/actuators/lab/${id}`);

  /** Returns the modes and setpoints that the unit has received since the last call, sorted. */
  const sent = () =>
    unit.commands
      .splice(0)
      .map((text) => Number(text) || text)
      .sort();

  return { office, lab, unit, air, pass, adopt, set, shown, sent };
}

test("a new unit is left alone at first, and then obeys the thermostat, a window and its remote", async (context) => {
  const { lab, unit, air, pass, adopt, set, shown, sent } = await warmLab(context);
  air.intakeError = 2;
  unit.remote({ mode: "dry" });
  await adopt();
  await pass(62);
  assert.deepEqual([sent(), (await shown()).reason.type], [[], "left-alone"]);

  const { setpoint, action, modes } = await set({ mode: "cool" });
  assert.deepEqual([setpoint, action, modes], [24, "cooling", ["off", "cool"]]);
  assert.deepEqual(sent(), [25.5, "cool"]);

  lab.measure(0, { kind: "contact", sensor: "window" });
  await pass(1);
  lab.measure(1, { kind: "contact", sensor: "window" });
  await pass(3);
  assert.deepEqual(sent(), ["off"], "its compressor rests");
  await pass(2);
  assert.deepEqual(sent(), ["cool"]);

  for (const mode of ["off", "fan_only", "heat"]) {
    unit.remote({ mode, setpoint: 31 });
    await pass(6);
    const { unit_mode, reason } = await shown();
    assert.deepEqual([sent(), unit_mode, reason.type], [[], mode, "at-device"]);
  }
  assert.deepEqual([(await shown()).kind, (await shown()).state], ["heating", "on"]);
  await pass(55);
  assert.deepEqual(sent(), ["off"], "it rests between heating and cooling");
  await pass(6);
  assert.equal(unit.mode, "cool");
});

test("a unit keeps its settings when it is added, and never works against a heater", async (context) => {
  const { lab, unit, air, pass, adopt, set, shown, sent } = await warmLab(context);
  await lab.addDevices({ actuators: [HEATER] });
  await set({ mode: "off", comfort: 20 });
  unit.remote({ mode: "cool" });
  await adopt();
  assert.deepEqual(sent(), []);
  assert.equal((await set({ mode: "auto" })).setpoint, 24);
  assert.deepEqual(sent(), [23.5]);

  unit.isDeaf = true;
  air.degC = 18;
  await pass(3);
  assert.equal((await shown("heater")).reason.type, "opposite");

  unit.isDeaf = false;
  await pass(10);
  assert.deepEqual([unit.mode, (await shown("heater")).state], ["off", "on"]);
});

test("a unit with may_heat heats as well as cools", async (context) => {
  const { unit, air, pass, adopt, set } = await warmLab(context);
  air.degC = 18;
  await adopt({ may_heat: true });
  assert.deepEqual([(await set({ mode: "auto" })).action, unit.mode], ["heating", "heat"]);

  air.degC = 26;
  await pass(4);
  assert.equal(unit.mode, "off");
  await pass(2);
  assert.equal(unit.mode, "cool");
});

test("a failover sends no command, and keeps what the remote has set meanwhile", async (context) => {
  const { office, unit, pass, adopt, set, shown, sent } = await warmLab(context);
  const hall = await office.add("hall-0", "hall");
  await pass(1);
  await adopt({}, hall);
  await set({ mode: "cool" });
  assert.deepEqual(sent(), [23.5, "cool"]);

  for (const [setpoint, why] of [
    [23.5, "unit"],
    [19, "at-device"],
  ] as const) {
    await hall.kill("kill");
    unit.remote({ setpoint });
    await pass(2);
    assert.deepEqual([(await shown()).node_name, (await shown()).reason.type], ["lab-0", why]);
    await hall.start();
    await pass(2);
    assert.deepEqual(
      [(await shown()).node_name, (await shown()).reason.type, sent()],
      ["hall-0", why, []],
    );
  }
});

test('after a partition, a Pi doesn\'t mistake its own "off" for a use of the remote', async (context) => {
  const { office, lab, unit, pass, adopt, set, shown } = await warmLab(context);
  const hall = await office.add("hall-0", "hall");
  await lab.addDevices({ actuators: [HEATER] });
  await pass(1);
  await adopt({}, hall);
  await set({ mode: "cool" });
  assert.equal(unit.mode, "cool");

  // The unit's Pi stops cooling, because it no longer knows the heater's state. The other Pi can't
  // tell who switched the unit off.
  const heal = office.partition([hall], [lab]);
  await pass(1);
  assert.deepEqual([unit.mode, (await shown()).reason.type], ["off", "at-device"]);

  // Heal at a moment when the other Pi hands the unit back before it learns of that command.
  await office.run(4 * SECOND_MS);
  heal();
  await pass(6);
  assert.deepEqual([unit.mode, (await shown()).reason.type], ["cool", "unit"]);
});

test("an on/off cooler uses the comfort temperature for cooling, never the one for heating", async (context) => {
  const { lab, set } = await warmLab(context);
  await lab.addDevices({ actuators: [HEATER, { ...HEATER, name: "cooler", kind: "cooling" }] });
  const coolsTo = async () => (await set({ mode: "cool" })).setpoint;
  assert.equal(await coolsTo(), 24);
  await lab.setOffice({ thermostat: { comfort: 22 } });
  assert.equal(await coolsTo(), 24);
  await lab.change([thermostatTable.change({ room: "lab", field: "comfort" }, 23)]);
  assert.equal(await coolsTo(), 24);

  await set({ mode: "heat", comfort: 20 });
  await lab.setOffice({ thermostat: { comfort_cooling: 26 } });
  assert.equal(await coolsTo(), 26);
  await set({ comfort: 25 });
  assert.deepEqual([await coolsTo(), (await set({ mode: "heat" })).setpoint], [25, 20]);
});

test("adding a unit that may heat doesn't start it in a cold room", async (context) => {
  const { air, pass, adopt, sent } = await warmLab(context);
  air.degC = 12;

  await adopt({ may_heat: true });
  await pass(62);

  assert.deepEqual(sent(), []);
});

test("standby raises a unit's temperature, until someone comes in", async (context) => {
  const { lab, pass, adopt, set, sent } = await warmLab(context);
  await adopt();
  await set({ mode: "cool" });
  const usual = Number(sent()[0]);

  lab.measure(0, { kind: "motion", sensor: "pir" });
  assert.equal((await set({ standby_offset: 2 })).setpoint, 26);
  assert.deepEqual(sent(), [usual + 2]);

  lab.measure(1, { kind: "motion", sensor: "pir" });
  await pass(1);
  assert.deepEqual(sent(), [usual]);
});
