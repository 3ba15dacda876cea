import assert from "node:assert/strict";
import test from "node:test";
import { englishOf } from "#base/problems/diagnosis";
import { mqttClimate } from "#firmware-bridge/mqtt/climate";
import { MqttDiscovery } from "#firmware-bridge/mqtt/discovery";
import { offersOf } from "#firmware-bridge/mqtt/offers";
import type { DetectedDevice } from "#office/devices/discovered-devices";
import { FakeAirConditioner } from "../../support/fakes/air-conditioner.ts";
import { FakeBroker } from "../../support/fakes/broker.ts";

async function fixture(announced: object = {}, settings: { readonly may_heat?: boolean } = {}) {
  const broker = new FakeBroker();
  const unit = new FakeAirConditioner(broker, "split", announced);
  const deps = {
    openBroker: broker.opener({ host: { process: 1 } }),
    clock: { monotonicMs: () => 0, wallMs: () => 0 },
    timers: { set: () => () => {} },
  };
  const discovery = MqttDiscovery.follow(deps, {});
  await discovery.connect();

  const discoveredDevices = () =>
    [...discovery.devices.values()].flatMap((device): DetectedDevice[] => offersOf(device));
  return {
    broker,
    unit,
    discoveredDevices,
    driver: mqttClimate({ ...unit.settings, ...settings }, deps),
  };
}

test("an air conditioner is offered without its other entities, or refused with a reason", async () => {
  for (const [announced, expected] of [
    [{}, /^mqtt_climate$/],
    [{ modes: ["cool", "heat"] }, /no "off" mode\.$/],
    [{ mode_stat_t: undefined }, /its mode can't be set and read/],
    [{ temp_cmd_tpl: "{{ value * 10 }}" }, /its setpoint can't be set and read/],
  ] as const) {
    const { broker, discoveredDevices } = await fixture(announced);
    const other = { dev: { ids: ["split"] }, stat_t: "other" };
    const outside = { ...other, dev_cla: "temperature", unit_of_meas: "°C" };
    broker.publish("homeassistant/sensor/outside/config", outside);
    broker.publish("homeassistant/switch/quiet/config", { ...other, cmd_t: "quiet" });

    const offered = discoveredDevices().map(
      ({ settings, what }) => settings?.platform ?? englishOf(what),
    );
    assert.equal(offered.length, 1);
    assert.match(offered.join(), expected);
  }
});

test("a unit gets only needed commands, within its limits, and heats only if allowed", async () => {
  const { unit, driver } = await fixture();
  await driver.read();
  await assert.rejects(driver.set(21, "heating"), /Turn on "Also use for heating"/);
  await driver.set(23.3);
  await driver.set(7);
  await driver.turnOff?.();
  await driver.set(16);
  await driver.close();
  assert.deepEqual(unit.commands, ["cool", "23.5", "16", "off", "cool"]);

  const coolOnly = await fixture({ modes: ["off", "cool"] }, { may_heat: true });
  await assert.rejects(coolOnly.driver.set(21, "heating"));
});

test("a unit in Fahrenheit confirms the nearest setpoint", async () => {
  const { unit, driver } = await fixture({
    temp_unit: "F",
    min_temp: 61,
    max_temp: 88,
    temp_step: 1,
  });
  await driver.set(24);
  const { setpoint, nearestSetpoint } = await driver.read();
  assert.deepEqual([unit.setpoint, setpoint, nearestSetpoint(24)], [75, 23.89, 23.89]);
});

test("cooling and heating each set one end of a range, moving the other end first if needed", async () => {
  const low = { temp_lo_cmd_t: "low/set", temp_lo_stat_t: "low" };
  const high = { temp_hi_cmd_t: "high/set", temp_hi_stat_t: "high" };
  const range = { ...low, ...high, temp_cmd_t: undefined };
  const { broker, driver } = await fixture(range, { may_heat: true });
  const sent: string[] = [];
  broker.publish("low", 20, "retained");
  broker.onPublish = (topic, text) => {
    sent.push(`${topic.split("/").at(-2)} ${text}`);
    broker.publish(topic.replace("/set", ""), text);
  };

  await driver.set(24);
  await driver.set(25, "heating");
  assert.deepEqual(sent, ["mode cool", "high 24", "mode heat", "high 28", "low 25"]);
  assert.equal((await driver.read()).setpoint, 25);
});

test("without an action topic, cooling is inferred only from a known mode", async () => {
  const { unit, driver } = await fixture({ act_t: undefined });
  for (const [mode, ...expected] of [
    ["off", "off", false],
    ["cool", "regulating", true],
    ["heat", "regulating", false],
    ["heat_cool", "wrong", undefined],
    ["turbo", "unknown", undefined],
  ] as const) {
    unit.remote({ mode });
    const status = await driver.read();
    assert.deepEqual([status.mode, status.unit?.isCooling], expected, mode);
  }
});

test("a command accounts for only one change, and later ones are attributed to the remote", async () => {
  const { unit, driver } = await fixture();
  await driver.read();
  await driver.set(24);
  assert.equal((await driver.read()).isByProgram, true);

  for (const mode of ["off", "cool"]) {
    unit.remote({ mode });
    assert.equal((await driver.read()).isByProgram, false, mode);
  }
});

test("a Faikin that lists no modes isn't mistaken for a radiator valve", async () => {
  const { discoveredDevices } = await fixture({ modes: undefined, fan_mode_cmd_t: "~/fan" });
  assert.equal(discoveredDevices()[0]?.settings?.platform, "mqtt_climate");

  const valve = await fixture({ modes: undefined });
  assert.equal(valve.discoveredDevices()[0]?.settings?.platform, "mqtt_valve");
});

test("mitsubishi2MQTT's conditional templates are read without their fallback values", async () => {
  const has = (key: string) => `value_json is defined and value_json.${key} is defined`;
  const whole = "value_json.temperature|int";
  const limited =
    `{% if (${has("temperature")}) %}{% if (${whole} >= 16.00 and ${whole} <= 31.00) %}` +
    `{{ value_json.temperature }}{% elif (${whole} < 16.00) %}16.00` +
    `{% elif (${whole} > 31.00) %}31.00{% endif %}{% else %}22.00{% endif %}`;
  const announced = {
    mode_stat_t: "state",
    mode_stat_tpl: `{{ value_json.mode if (${has("mode")} and value_json.mode|length) else 'off' }}`,
    temp_stat_t: "state",
    temp_stat_tpl: limited,
  };
  const { broker, driver, discoveredDevices } = await fixture(announced);
  assert.equal(discoveredDevices()[0]?.settings?.platform, "mqtt_climate");

  for (const [state, ...expected] of [
    [{ mode: "cool", temperature: 23.5 }, "regulating", 23.5],
    [{ mode: "off", temperature: 0 }, "off", undefined],
  ] as const) {
    broker.publish("state", state, "retained");
    const { mode, setpoint } = await driver.read();
    assert.deepEqual([mode, setpoint], expected);
  }

  for (const program of [
    limited.replace(whole, "value_json.id|int"),
    limited.replace("}}", "/ 2 }}"),
  ]) {
    const refused = await fixture({ ...announced, temp_stat_tpl: program });
    assert.equal(refused.discoveredDevices()[0]?.settings, undefined);
  }
});

test("a unit that keeps rounding gets whole degrees, until it reports a fraction", async () => {
  const { unit, driver } = await fixture();
  const nearestSetpoint = async () => (await driver.read()).nearestSetpoint(23.5);
  unit.remote({ mode: "cool", setpoint: 23 });
  unit.isDeaf = true;

  for (const expected of [23.5, 23.5, 24]) {
    await driver.set(23.5);
    assert.equal(await nearestSetpoint(), expected);
  }

  unit.remote({ setpoint: 22.5 });
  assert.equal(await nearestSetpoint(), 23.5);
});
