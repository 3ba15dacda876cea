import assert from "node:assert/strict";
import test from "node:test";
import { englishOf } from "#base/problems/diagnosis";
import { problemSentence } from "#base/problems/sentence";
import { airGradient } from "#firmware-bridge/wifi/airgradient";
import { probeShelly, shellySensor } from "#firmware-bridge/wifi/shelly-sensor";
import type { WirelessDriver } from "#firmware-bridge/wireless/wireless-sensor";
import { textPattern } from "../../support/catalogue-texts.ts";
import { PlugNetwork } from "../../support/fakes/plug-network.ts";
import { FakePlug, type PlugModel, type PlugOptions } from "../../support/fakes/plugs.ts";
import { json } from "../../support/fakes/shelly-api.ts";
import { AIRGRADIENT, FIRST_SENSORS, LATER_SENSORS } from "../../support/fakes/wifi-sensors.ts";
import { ManualClock, ManualTimers } from "../../support/manual-time.ts";
import { settle } from "../../support/settle.ts";

const CONFIG = { name: "a", updateIntervalMs: 10_000, address: "one", mac: "A8032ABE54DC" };

function setUp(model: PlugModel = "shelly-plus", options: PlugOptions = {}) {
  const clock = new ManualClock();
  const lan = new PlugNetwork();
  const timers = new ManualTimers(clock);
  const plug = lan.add("one", new FakePlug(model, options));
  /** Returns a function that gives the result of the next poll. */
  const listen = (driver: WirelessDriver) => {
    let last: unknown;
    driver.listen({
      hear: ({ values, signal }) => {
        const named = values.map(({ part, kind, value }) => [`${part ?? ""}.${kind}`, value]);
        last = { ...Object.fromEntries(named), signal };
      },
      resume: () => {},
      fail: (found) => (last = problemSentence(found, "en")),
    });
    return async () => {
      timers.advance(CONFIG.updateIntervalMs);
      await settle();
      return last;
    };
  };
  const deps = { clock, timers, request: lan.request, addressOf: lan.addressOf };
  return { lan, plug, deps, listen };
}

test("a Shelly Plus reports its meter and add-on with one login, even at a new address", async () => {
  const password = "secret";
  const { lan, plug, deps, listen } = setUp("shelly-plus", { password });
  plug.more = LATER_SENSORS;
  const next = listen(
    shellySensor({ ...CONFIG, password, channels: { temperature: "101" } }, deps),
  );
  const first = { ".power": 1_512.5, ".energy": 123.4567, signal: -57 };
  assert.deepEqual(await next(), { ...first, ".temperature": 4.5 });

  lan.add("two", new FakePlug("shelly-plus", { mac: "A8032A000002" }));
  lan.swap("one", "two");
  plug.more = { ...LATER_SENSORS, "temperature:101": { id: 101, tC: null, errors: ["read"] } };
  assert.deepEqual(await next(), { ...first, ".temperature": Number.NaN });
  assert.equal(plug.shelly.nonceCount, 1);

  plug.more = {
    "pm1:0": { id: 0, apower: 12.5, aenergy: { total: 2_500 } },
    "em1:1": { id: 1, act_power: 80 },
    "em1data:1": { id: 1, total_act_energy: 500 },
  };
  assert.deepEqual(await listen(shellySensor({ ...CONFIG, password }, deps))(), {
    "0.power": 12.5,
    "0.energy": 2.5,
    "1.power": 80,
    "1.energy": 0.5,
    signal: undefined,
  });
});

test("a Shelly meter that redirects to HTTPS is offered and read", async () => {
  const { plug, deps, listen } = setUp("shelly-plus", { usesHttps: true });
  plug.more = { "pm1:0": { id: 0, apower: 12.5, aenergy: { total: 2_500 } } };
  const offers = (await probeShelly("one", deps)).map(({ settings }) => settings?.platform);
  assert.deepEqual(offers, ["shelly", "shelly_sensor"]);

  const next = listen(shellySensor(CONFIG, deps));
  assert.deepEqual(await next(), { ".power": 12.5, ".energy": 2.5, signal: undefined });
});

test("neither of a Shelly's two probes is used until someone chooses one", async () => {
  const { plug, deps, listen } = setUp();
  plug.more = LATER_SENSORS;
  const driver = shellySensor(CONFIG, deps);

  assert.deepEqual(await listen(driver)(), { ".power": 1_512.5, ".energy": 123.4567, signal: -57 });
  assert.deepEqual(driver.choices?.(), [
    { kind: "temperature", names: ["100", "101"], used: undefined },
  ]);
});

test("a first-generation Shelly reports its meters and its add-on", async () => {
  const { plug, deps, listen } = setUp("shelly1");
  const next = listen(shellySensor(CONFIG, deps));
  assert.match(String(await next()), /no power meter or sensor add-on/);

  plug.more = FIRST_SENSORS;
  assert.deepEqual(await next(), {
    "0.power": -620.5,
    "0.energy": 401.5,
    "1.power": Number.NaN,
    "1.energy": Number.NaN,
    ".temperature": 21.4,
    ".humidity": 48.6,
    signal: -70,
  });
});

test("probing a Shelly offers relays and sensors separately, and detects sleeping models", async () => {
  const { plug, deps } = setUp();
  const offers = async () =>
    (await probeShelly("one", deps)).map(
      ({ name, settings }) => settings?.platform ?? englishOf(name),
    );
  assert.deepEqual(await offers(), ["shelly"]);

  plug.more = LATER_SENSORS;
  assert.deepEqual(await offers(), ["shelly", "shelly_sensor"]);

  plug.more = { sys: { wakeup_period: 7_200 } };
  assert.match((await offers()).join(), /sleeps .* Bluetooth or MQTT instead\.$/);

  plug.answer = () => json({ mac: plug.mac, gen: 2, app: "Pro3EM", auth_en: true });
  assert.deepEqual(await offers(), ["shelly_sensor"], "a locked meter has no relay");
});

test("a Shelly's outputs are only offered if they are relays that can be switched", async () => {
  const { plug, deps } = setUp("shelly1");
  for (const [info, relayCount] of [
    [{ type: "SHPLG-S", num_outputs: 1 }, 1],
    [{ type: "SHSW-25", num_outputs: 2, mode: "relay" }, 2],
    [{ type: "SHSW-25", num_outputs: 2, mode: "roller" }, 0],
    [{ type: "SHEM-3", num_outputs: 1 }, 1],
    [{ type: "SHVIN-1", num_outputs: 1 }, 0],
    [{ type: "SHIX3-1" }, 0],
    [{ gen: 2, app: "Plus2PM", profile: "cover" }, 0],
  ] as const) {
    plug.answer = () => json({ mac: plug.mac, auth: true, ...info });
    const offers = await probeShelly("one", deps);
    const relays = offers.filter(({ settings }) => settings?.platform === "shelly");
    assert.equal(relays.length, relayCount, JSON.stringify(info));
  }
});

test("a discovered Shelly doesn't show the power of a failed meter", async () => {
  const { plug, deps } = setUp("shelly1");
  plug.more = { meters: [{ power: 800, is_valid: false, timestamp: 0 }] };
  const [offer] = await probeShelly("one", deps);
  assert.deepEqual(offer?.values?.at(-1), { kind: "power", value: Number.NaN });
});

test("a bad signal strength doesn't cost an AirGradient its readings", async () => {
  const { deps, listen } = setUp();
  const config = { ...CONFIG, mac: AIRGRADIENT.serialno };
  const request = async () => json({ serialno: config.mac, rco2: 612, wifi: "weak" });
  const next = listen(airGradient(config, { ...deps, request }));
  assert.deepEqual(await next(), { ".co2": 612, signal: undefined });
});

test("an AirGradient reports compensated values, and a missing field counts as failed", async () => {
  const { deps, listen } = setUp();
  let measures: object = AIRGRADIENT;
  const config = { ...CONFIG, mac: AIRGRADIENT.serialno };
  const next = listen(airGradient(config, { ...deps, request: async () => json(measures) }));
  const values = { ".temperature": 23.1, ".humidity": 49, ".pm25": 0, ".voc": 104, signal: -46 };
  assert.deepEqual(await next(), { ...values, ".co2": 612 });

  measures = { ...AIRGRADIENT, rco2: undefined };
  assert.deepEqual(await next(), { ...values, ".co2": Number.NaN });

  measures = { ...AIRGRADIENT, serialno: "ecda3b000002" };
  assert.match(String(await next()), textPattern("diagnoses", "device-address-taken"));
});
