// Decodes Ruuvi's data formats 5 (RuuviTag) and 6 (Ruuvi Air). See
// https://docs.ruuvi.com/communication/bluetooth-advertisements.

import type { Measurement } from "../../sensors/polled-sensor.ts";
import { type Decoder, dataOf } from "./format.ts";

export const RUUVI_ID = 0x0499;
/**
 * A RuuviTag only reports its battery voltage, so we estimate the percentage. Ruuvi recommends
 * replacing the battery below 2.5 V, which is 10% on this scale.
 */
const EMPTY_MILLIVOLTS = 2_450;
const FULL_MILLIVOLTS = 2_950;

export const decodeRuuvi: Decoder = ({ manufacturerData }) => {
  const data = dataOf(manufacturerData, RUUVI_ID);

  // The first byte is the number of the format.
  if (data[0] === 5 && data.length === 24) {
    // A RuuviTag Pro may have no sensors for humidity and pressure. That is not a failure.
    const values = readClimate(data).filter(
      ({ kind, value }) => kind === "temperature" || !Number.isNaN(value),
    );
    return { model: "RuuviTag", values, battery: readBattery(data) };
  }
  if (data[0] === 6 && data.length >= 20) {
    return { model: "Ruuvi Air", values: [...readClimate(data), ...readAir(data)] };
  }
  return undefined;
};

/** Returns the number, or NaN if it is the field's code for "not available". */
function nanIf(notAvailable: number, number: number): number {
  return number === notAvailable ? Number.NaN : number;
}

function readClimate(data: Buffer): Measurement[] {
  return [
    { kind: "temperature", value: nanIf(-0x8000, data.readInt16BE(1)) / 200 },
    { kind: "humidity", value: nanIf(0xffff, data.readUInt16BE(3)) / 400 },
    { kind: "pressure", value: (nanIf(0xffff, data.readUInt16BE(5)) + 50_000) / 100 },
  ];
}

function readAir(data: Buffer): Measurement[] {
  // The VOC index has nine bits, and the lowest is stored in the flags byte.
  const voc = (data.readUInt8(11) << 1) | ((data.readUInt8(16) >> 6) & 1);
  return [
    { kind: "pm25", value: nanIf(0xffff, data.readUInt16BE(7)) / 10 },
    { kind: "co2", value: nanIf(0xffff, data.readUInt16BE(9)) },
    { kind: "voc", value: nanIf(0x1ff, voc) },
  ];
}

function readBattery(data: Buffer): number | undefined {
  // The upper 11 bits of this field are the voltage above 1,600 mV.
  const millivolts = nanIf(0x7ff, data.readUInt16BE(13) >> 5) + 1_600;
  if (Number.isNaN(millivolts)) return undefined;
  const share = (millivolts - EMPTY_MILLIVOLTS) / (FULL_MILLIVOLTS - EMPTY_MILLIVOLTS);
  return Math.round(100 * Math.min(1, Math.max(0, share)));
}
