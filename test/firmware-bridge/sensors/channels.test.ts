import assert from "node:assert/strict";
import test from "node:test";
import { pickAmbient, pickChannels } from "#firmware-bridge/wireless/channels";

const named = (kind: string, names: string) => names.split(" ").map((name) => ({ kind, name }));

test("the ambient channel is picked by its name, and none is picked if that is ambiguous", () => {
  const cases: readonly (readonly [kind: string, names: string, counts?: string])[] = [
    ["temperature", "dew_point temperature", "temperature"],
    ["temperature", "humidex wind_chill apparent_temperature temperature", "temperature"],
    ["temperature", "external_temperature temperature_probe temperature", "temperature"],
    ["temperature", "dew-point bme280-temperature", "bme280-temperature"],
    ["temperature", "0d12_am2301_dewpoint 0d12_am2301_temperature", "0d12_am2301_temperature"],
    ["temperature", "a4c1-tempc2 a4c1-tempf a4c1-tempc", "a4c1-tempc"],
    ["temperature", "cpu temperature_max room", "room"],
    ["humidity", "soil_humidity humidity", "humidity"],
    ["motion", "presence occupancy", "presence"],
    ["temperature", "out room"],
    ["temperature", "bme280-temperature scd40-temperature"],
    ["temperature", "temperature_1 temperature_2"],
    ["temperature", "dew_point"],
  ];
  for (const [kind, names, expected] of cases) {
    const { picked, choices } = pickChannels(named(kind, names), {});
    assert.deepEqual([picked[0]?.name, choices[0]?.used], [expected, expected], names);
  }
});

test("a probe doesn't replace an unreadable ambient channel or a missing chosen channel", () => {
  const probe = named("temperature", "probe");
  const unread = { kind: "temperature", name: "temperature", isUnread: true };

  assert.deepEqual(pickChannels([unread, ...probe], {}).picked, []);
  assert.deepEqual(pickChannels(probe, { temperature: "room" }).picked, []);
  assert.deepEqual(pickChannels(probe, {}), { picked: probe, choices: [] });
});

test("a board keeps all its meters and contacts", () => {
  const channels = [...named("power", "0 1"), ...named("contact", "left right")];
  assert.deepEqual(pickAmbient(channels, {}), { picked: channels, choices: [] });
});
