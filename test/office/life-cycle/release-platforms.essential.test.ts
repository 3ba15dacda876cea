// Walks over all actuator platforms, and checks what edits and removals do to their hardware.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { ACTUATOR_PLATFORMS, type ActuatorPlatform } from "#firmware-bridge/actuators/catalogue";
import { mqttClimate } from "#firmware-bridge/mqtt/climate";
import "#firmware-bridge/mqtt/valve";
import { deviceTable } from "#office/devices/tables";
import { devicesOf } from "../../support/devices.ts";
import { FakeAirConditioner } from "../../support/fakes/air-conditioner.ts";
import { MemoryOffice } from "../../support/memory-office.ts";
import {
  ALWAYS_OPEN,
  assertReleased,
  ESPHOME_BOARD,
  holdsPassword,
  listReleaseAlerts,
  NETWORK_SWITCHES,
  PATH,
  runningFreezer,
  WIRED_SWITCHES,
} from "./release-office.ts";

const THERMOSTATS = {
  mqtt_valve: { discovery_id: "unit", entity: "climate" },
  mqtt_climate: { discovery_id: "unit", entity: "climate", may_heat: true },
  esphome_climate: { ...ESPHOME_BOARD, entity: "climate", may_heat: true },
};

test("every actuator platform is checked here, and names its hardware unless it is wired", () => {
  const titles = Object.keys({ ...NETWORK_SWITCHES, ...WIRED_SWITCHES, ...THERMOSTATS });
  const checked = new Set(titles.map((title) => title.split(" ")[0]));
  assert.deepEqual(checked, new Set(Object.keys(ACTUATOR_PLATFORMS)));

  for (const [name, platform] of Object.entries<ActuatorPlatform>(ACTUATOR_PLATFORMS)) {
    assert.ok(
      platform.hardware ?? platform.discoverable ?? platform.failSafe.type === "wiring",
      name,
    );
  }
});

for (const [title, connect] of Object.entries({ ...NETWORK_SWITCHES, ...WIRED_SWITCHES })) {
  test(`${title}: a removal leaves it safe`, async (context) => {
    const { office, hall, hardware } = await runningFreezer(context, connect);
    await hall.call(`DELETE ${PATH}`);
    await office.run(6 * SECOND_MS);
    assertReleased(hardware);
    await office.run(2 * MINUTE_MS);
    assert.deepEqual([await listReleaseAlerts(hall), office.pis.some(holdsPassword)], [[], false]);
  });

  test(`${title}: the old hardware is left safe when the device gets other hardware`, async (context) => {
    const { office, hall, hardware } = await runningFreezer(context, connect);
    await hall.call(`PATCH ${PATH}`, hardware.elsewhere);
    await office.run(15 * SECOND_MS);
    // A fake driver is found by the device's ID, so the new driver may switch it on again.
    assert.deepEqual([hardware.changes().slice(0, 2), hardware.hasTimer()], [["on", "off"], false]);
    // The new hardware may not exist, and a Pi only stops once its last call has timed out.
    for (const pi of office.pis) await office.wait(pi.stop());
  });
}

for (const [title, connect] of Object.entries({ ...NETWORK_SWITCHES, ir: WIRED_SWITCHES.ir })) {
  test(`${title}: no edit switches it while it stays in use`, async (context) => {
    const { office, hall, hardware } = await runningFreezer(context, connect);
    const edits = [
      { name: "Big freezer" },
      { room: "attic" },
      { max_run_time: "7d", min_off_time: "5min" },
      ...(title === "ir" ? [] : [{ password: "frozen-peas" }, { node: hall.host.id }]),
      { safe: "on" },
    ];
    for (const edit of edits) {
      await hall.call(`PATCH ${PATH}`, edit);
      await office.run(20 * SECOND_MS);
      assert.deepEqual(hardware.changes(), ["on"], JSON.stringify(edit));
    }

    await office.run(3 * MINUTE_MS);
    assert.deepEqual([hardware.changes(), hardware.hasTimer()], [["on"], false]);
    await hall.call(`DELETE ${PATH}`);
    await office.run(3 * MINUTE_MS);
    assert.deepEqual([hardware.changes(), hardware.hasTimer()], [["on"], false]);
  });

  test(`${title}: another device takes the hardware over without switching it`, async (context) => {
    const { office, hall, attic, hardware } = await runningFreezer(context, connect);
    const successor = { ...hardware.settings, name: "successor", kind: "switch", room: "hall" };
    const added = devicesOf(attic.host, { actuators: [successor] });
    await hall.change([deviceTable.change("freezer"), ...added]);
    await office.run(3 * MINUTE_MS);
    assert.deepEqual(hardware.changes(), ["on"]);

    await hall.call("DELETE /v1/devices/successor");
    await office.run(10 * SECOND_MS);
    assertReleased(hardware);
  });

  test(`${title}: it is released although it misses a command`, async (context) => {
    const { office, hall, hardware } = await runningFreezer(context, connect);
    hardware.loseCommand();
    await hall.call(`DELETE ${PATH}`);
    await office.run(45 * SECOND_MS);
    assertReleased(hardware);
  });

  test(`${title}: it has an alert while it is away, and is released later`, async (context) => {
    const { office, hall, hardware } = await runningFreezer(context, connect);
    hardware.setContact("away");
    await hall.call(`DELETE ${PATH}`);
    await office.run(30 * SECOND_MS);
    assert.equal((await listReleaseAlerts(hall))[0]?.figures.device, "Freezer");

    hardware.setContact("back");
    await office.run(2 * MINUTE_MS);
    assertReleased(hardware);
    assert.deepEqual(await listReleaseAlerts(hall), []);
  });

  test(`${title}: it is released although its Pi was off`, async (context) => {
    const { office, hall, attic, hardware } = await runningFreezer(context, connect);
    attic.kill("powerCut");
    await hall.call(`DELETE ${PATH}`);
    await office.run(40 * SECOND_MS);
    if (title !== "ir") assertReleased(hardware);

    await attic.start();
    await office.run(MINUTE_MS);
    assertReleased(hardware);
  });
}

/** Heats a room to 21 °C with a device whose own thermometer reads 3 °C too much. */
async function shiftedDevice(context: TestContext, platform: string, settings: object) {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab");
  const announced = platform === "mqtt_valve" ? { modes: ["off", "heat"], min_temp: 5 } : {};
  const unit = new FakeAirConditioner(office.broker, "unit", announced);
  // The two platforms for air conditioners only differ in how they transport the values.
  const create: ActuatorPlatform["create"] = async (config, deps) =>
    mqttClimate({ ...config, ...unit.settings }, deps);
  context.mock.method(ACTUATOR_PLATFORMS.esphome_climate, "create", create);

  unit.measure(23);
  lab.measure(20, { everyMs: 60 * MINUTE_MS });
  await lab.setOffice({ week: ALWAYS_OPEN });
  await lab.addDevices({ actuators: [{ platform, name: "unit", ...settings }] });
  await office.run(15 * SECOND_MS);
  await lab.call("PATCH /v1/thermostats/lab", { mode: "heat", comfort: 21 });
  await office.run(MINUTE_MS);
  assert.ok(unit.mode === "heat" && unit.setpoint >= 24, `${unit.mode} ${unit.setpoint}`);
  return { office, lab, unit };
}

for (const [platform, settings] of Object.entries(THERMOSTATS)) {
  test(`${platform}: it keeps heating without our shift, although it was away`, async (context) => {
    const { office, lab, unit } = await shiftedDevice(context, platform, settings);
    unit.commands.length = 0;
    await lab.call("PATCH /v1/devices/unit", { name: "Radiator" });
    await office.run(MINUTE_MS);
    assert.equal(unit.commands.length, 0);

    unit.isDeaf = true;
    await lab.call("DELETE /v1/devices/unit");
    await office.run(11 * MINUTE_MS);
    assert.equal((await listReleaseAlerts(lab))[0]?.figures.device, "Radiator");
    assert.ok(unit.commands.length <= 6, "each command costs battery, or makes the unit beep");

    unit.isDeaf = false;
    await office.run(10 * MINUTE_MS);
    assert.deepEqual([unit.mode, unit.setpoint, await listReleaseAlerts(lab)], ["heat", 21, []]);
  });

  test(`${platform}: a release doesn't turn it on after someone has turned it off`, async (context) => {
    const { office, lab, unit } = await shiftedDevice(context, platform, settings);
    await lab.call("DELETE /v1/devices/unit");
    await office.run(SECOND_MS);
    unit.remote({ mode: "off" });
    await office.run(MINUTE_MS);
    assert.equal(unit.mode, "off");
  });
}
