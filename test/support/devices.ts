import assert from "node:assert/strict";
import type { Change } from "#base/change";
import { EXAMPLE_KEY } from "#feature/fields";
import { type ActuatorConfig, parseDevice, type SensorConfig } from "#firmware-bridge/catalogue";
import { deviceTable, passwordTable } from "#office/devices/tables";

/** The devices of a Pi in a test: their settings without `pi`, perhaps with `id` and `password`. */
export interface DeviceLists {
  readonly sensors?: readonly object[] | undefined;
  readonly actuators?: readonly object[] | undefined;
}

/** The push sensor that most Pis of tests have. */
export const BOX: DeviceLists = { sensors: [{ platform: "push", name: "box" }] };

interface Item {
  readonly platform: string;
  readonly name: string;
  readonly id?: string;
  readonly password?: string;
}

/**
 * The changes that add devices to a Pi. By default the id is `PI-NAME`, and `NAME` for actuators.
 */
export function devicesOf(
  pi: { readonly id: string; readonly name: string },
  { sensors = [], actuators = [] }: DeviceLists,
): Change[] {
  const changesOf = (prefix: string) => (item: object) => {
    const { id: given, password, ...settings } = item as Item;
    const id = given ?? prefix + settings.name;
    const change = deviceTable.change(id, { pi: pi.id, ...settings });
    return password === undefined ? [change] : [passwordTable.change(id, password), change];
  };
  return [...sensors.flatMap(changesOf(`${pi.name}-`)), ...actuators.flatMap(changesOf(""))];
}

/** The checked settings of a sensor, for its driver. Its name is its id too. */
export function sensorConfig(settings: object): SensorConfig {
  const device = checked(settings);
  return device.role === "sensor" ? device.config : assert.fail("not a sensor");
}

/** The same for an actuator. */
export function actuatorConfig(item: object): ActuatorConfig {
  const { password, ...settings } = item as Item;
  const device = checked(settings);
  if (device.role !== "actuator") assert.fail("not an actuator");
  return password === undefined ? device.config : { ...device.config, password };
}

function checked(settings: object) {
  const parsed = parseDevice((settings as Item).name, { pi: EXAMPLE_KEY, ...settings });
  return parsed.ok ? parsed.value : assert.fail(JSON.stringify(parsed.error));
}
