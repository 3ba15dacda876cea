// Home Assistant's device classes, which ESPHome and MQTT discovery use too, as our kinds.

import { conversionOf } from "#base/readings/convert-unit";
import { KIND_NAMES, type Kind } from "#base/readings/kind";

export interface DescribedEntity {
  /** Only "sensor" and "binary_sensor" have a meaning. */
  readonly component: string;
  readonly name?: string | undefined;
  readonly deviceClass?: string | undefined;
  readonly unit?: string | undefined;
  /** It describes the device and not the room, like the temperature of a chip. */
  readonly isDiagnostic: boolean;
}

export interface EntityMeaning {
  readonly kind: Kind | "battery" | "signal";
  /** From the entity's unit to ours. A binary sensor gives 1 for on. NaN stays NaN. */
  convert(value: number): number;
}

/** The classes of the component "sensor" for each kind. Binary sensors and VOC have rules below. */
const SENSOR_CLASSES: Readonly<Record<Kind, readonly string[]>> = {
  temperature: ["temperature"],
  humidity: ["humidity"],
  pressure: ["pressure", "atmospheric_pressure"],
  co2: ["carbon_dioxide"],
  pm25: ["pm25"],
  sound: ["sound_pressure"],
  light: ["illuminance"],
  power: ["power"],
  energy: ["energy"],
  voc: [],
  voltage: [],
  motion: [],
  contact: [],
  leak: [],
  count: [],
  relay: [],
  booked: [],
  heating: [],
  cooling: [],
  failure: [],
  setpoint: [],
};
const MOTION = ["motion", "occupancy", "presence"];
/** These are on when open, and our contact is 1 when closed. */
const OPENINGS = ["door", "garage_door", "opening", "window"];
/** Rain sensors share the class "moisture" with leak sensors, but are meant to get wet. */
const RAIN = /(?<![a-z])rain/i;

/** Undefined if we have no such kind, or can't convert the unit. */
export function meaningOf(entity: DescribedEntity): EntityMeaning | undefined {
  const { component, name = "", deviceClass = "", unit = "" } = entity;
  if (component === "binary_sensor" && !entity.isDiagnostic) {
    if (MOTION.includes(deviceClass)) return { kind: "motion", convert: Number };
    if (OPENINGS.includes(deviceClass)) return { kind: "contact", convert: (on) => 1 - on };
    if (deviceClass === "moisture" && !RAIN.test(name)) return { kind: "leak", convert: Number };
  }
  if (component === "binary_sensor" && deviceClass === "battery") {
    return { kind: "battery", convert: (isLow) => 100 * (1 - isLow) };
  }
  if (component !== "sensor") return undefined;
  if (deviceClass === "battery" && unit === "%") return { kind: "battery", convert: Number };
  if (deviceClass === "signal_strength" && unit === "dBm") {
    return { kind: "signal", convert: Number };
  }
  // The VOC index has no class of its own.
  const isVocIndex = ["", "aqi"].includes(deviceClass) && /voc/i.test(name) && !/raw/i.test(name);
  const kind = isVocIndex
    ? "voc"
    : KIND_NAMES.find((one) => SENSOR_CLASSES[one].includes(deviceClass));
  if (!kind || entity.isDiagnostic) return undefined;
  const convert = conversionOf(kind, unit);
  return convert && { kind, convert };
}
