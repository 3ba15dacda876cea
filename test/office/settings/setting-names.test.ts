import assert from "node:assert/strict";
import test from "node:test";
import { Formats } from "#base/language/formats";
import { SettingNames } from "#office/settings/shared/setting-names";

const names = new SettingNames(new Formats("en"), "F");

test("a setting's title uses the reader's temperature unit", () => {
  assert.equal(
    names.fullTitle("thermostat.early_start"),
    "“Time to heat or cool by 1.8\u00a0°F” (Thermostats)",
  );
});

test("the help text only mentions the broker for an MQTT destination", () => {
  assert.match(names.help("notifications.a.url", "mqtt") ?? "", /the MQTT broker/);
  assert.doesNotMatch(names.help("notifications.a.url", "teams") ?? "", /broker/);
  assert.match(names.help("notifications.a.rooms", "teams") ?? "", /these rooms/);
});
