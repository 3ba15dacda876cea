// Tests that the default temperatures are whole degrees in the office's unit.

import assert from "node:assert/strict";
import test from "node:test";
import { fromCelsius } from "#base/language/degrees";
import { checkSetting, resolve } from "#office/settings/resolve";

function temperaturesWith(values: object): number[] {
  const stored = new Map(
    Object.entries(values).map(([key, value]) => [key, checkSetting(key, value)]),
  );
  const { thermostat, comfort_range, office } = resolve(stored).settings;
  const { comfort, comfortCooling, eco, ecoCooling, frost } = thermostat;
  const all = [comfort, comfortCooling, eco, ecoCooling, frost, comfort_range.temperature_low];
  return all.map((degC) => Number(fromCelsius(degC, office.temperature_unit).toFixed(2)));
}

test("the default temperatures are whole degrees in both units", () => {
  assert.deepEqual(temperaturesWith({}), [21, 24, 16, 28, 7, 19]);
  assert.deepEqual(temperaturesWith({ "office.temperature_unit": "F" }), [70, 75, 61, 82, 45, 66]);
});

test("a temperature that someone has set is never rounded", () => {
  const [comfort] = temperaturesWith({ "office.temperature_unit": "F", "thermostat.comfort": 21 });
  assert.equal(comfort, 69.8);
});
