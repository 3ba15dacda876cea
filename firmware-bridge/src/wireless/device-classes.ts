// Home Assistant's device classes, which ESPHome and MQTT discovery use too, as our kinds.

import { convertUnit } from "../../../src/base/readings/convert-unit.ts";
import type { Kind } from "../../../src/base/readings/kind.ts";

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

const SENSORS = new Map<string, Kind>([
  ["temperature", "temperature"],
  ["humidity", "humidity"],
  ["pressure", "pressure"],
  ["atmospheric_pressure", "pressure"],
  ["carbon_dioxide", "co2"],
  ["pm25", "pm25"],
  ["sound_pressure", "sound"],
  ["illuminance", "light"],
  ["power", "power"],
  ["energy", "energy"],
]);
const MOTION = ["motion", "occupancy", "presence"];
/** These are on when open, and our contact is 1 when closed. */
const OPENINGS = ["door", "garage_door", "opening", "window"];

/** Undefined if we have no such kind, or can't convert the unit. */
export function meaningOf(entity: DescribedEntity): EntityMeaning | undefined {
  const { component, name = "", deviceClass = "", unit = "" } = entity;
  if (component === "binary_sensor" && !entity.isDiagnostic) {
    if (MOTION.includes(deviceClass)) return { kind: "motion", convert: Number };
    if (OPENINGS.includes(deviceClass)) return { kind: "contact", convert: (on) => 1 - on };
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
  const kind = isVocIndex ? "voc" : SENSORS.get(deviceClass);
  if (!kind || entity.isDiagnostic || convertUnit(kind, 0, unit) === undefined) return undefined;
  return { kind, convert: (value) => convertUnit(kind, value, unit) ?? Number.NaN };
}
