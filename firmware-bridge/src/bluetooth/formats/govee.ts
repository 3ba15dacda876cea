// Decodes the packets of Govee thermometers and air monitors, as described in
// Bluetooth-Devices/govee-ble.

import type { Measurement } from "../../sensors/polled-sensor.ts";
import { climate, type Decoder, dataOf, failed } from "./format.ts";

/**
 * The company id under which older models send their manufacturer data in Bluetooth advertisements.
 */
export const GOVEE_OLD_ID = 0xec88;
/** This id belongs to Nokia, and many makers use it. Only the name shows that it is a Govee. */
export const GOVEE_NEW_ID = 0x0001;
/** Captures the model number in a name such as `GVH5075_1A2B` or `Govee_H5074_1A2B`. */
const MODEL_IN_NAME = /^(?:GVH?|Govee_H)(5\d{3})/;
/** The model numbers 5100 to 5105, 5110, 5174, 5177 and 5179. */
const THERMOMETERS = /^51(?:0[0-5]|10|74|77|79)$/;
/** Some models append an iBeacon to their data. */
const BEACON_TEXT = "INTELLI_ROCKS";
const BEACON_BYTES = 25;
const ERROR_FLAG = 0x80;

export const decodeGovee: Decoder = ({ name = "", manufacturerData }) => {
  const modelNumber = MODEL_IN_NAME.exec(name)?.[1];

  // With the old company id, the length of the data tells the two layouts apart.
  const oldFormat = withoutBeacon(dataOf(manufacturerData, GOVEE_OLD_ID));
  if (oldFormat.length === 6) {
    const model = `Govee H${modelNumber ?? "5075"}`;
    return { model, ...readThermometer(oldFormat.subarray(1)), needsScanResponse: true };
  }
  if (oldFormat.length === 7) {
    const values = climate(oldFormat.readInt16LE(1) / 100, oldFormat.readUInt16LE(3) / 100);
    return {
      model: "Govee H5074",
      values,
      battery: oldFormat.readUInt8(5),
      needsScanResponse: true,
    };
  }
  if (modelNumber === undefined) return undefined;

  const model = `Govee H${modelNumber}`;
  const data = withoutBeacon(dataOf(manufacturerData, GOVEE_NEW_ID)).subarray(2);
  if (data.length === 4 && THERMOMETERS.test(modelNumber)) {
    return { model, ...readThermometer(data), needsScanResponse: modelNumber === "5179" };
  }
  if (data.length === 6 && modelNumber === "5140") return { model, values: readH5140(data) };
  return undefined;
};

function withoutBeacon(data: Buffer): Buffer {
  return data.includes(BEACON_TEXT) ? data.subarray(0, -BEACON_BYTES) : data;
}

/** Reads three bytes of climate data, and one byte with the error flag and the battery level. */
function readThermometer(data: Buffer): { values: Measurement[]; battery: number } {
  const status = data.readUInt8(3);
  const values = readPackedClimate(data);
  return { values: status & ERROR_FLAG ? failed(values) : values, battery: status & ~ERROR_FLAG };
}

/**
 * Reads three bytes of climate data, two bytes of CO₂, and one byte that is 0 unless they failed.
 */
function readH5140(data: Buffer): Measurement[] {
  const values = readPackedClimate(data, { kind: "co2", value: data.readUInt16BE(3) });
  return data.readUInt8(5) === 0 ? values : failed(values);
}

/**
 * Reads the temperature and humidity, which are packed into one decimal number. For example, 215456
 * means 21.5 °C and 45.6%. The highest bit is the temperature's sign. A broken sensor sends
 * temperatures such as 484 °C, in which case all values, including `others`, are marked as failed.
 */
function readPackedClimate(data: Buffer, ...others: Measurement[]): Measurement[] {
  const digits = data.readUIntBE(0, 3) & 0x7fffff;
  const degrees = Math.floor(digits / 1_000) / (data.readInt8(0) < 0 ? -10 : 10);
  const values = [...climate(degrees, (digits % 1_000) / 10), ...others];
  return degrees >= -40 && degrees <= 100 ? values : failed(values);
}
