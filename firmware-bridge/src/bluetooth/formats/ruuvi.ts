// Ruuvi's data formats 5 and 6: https://docs.ruuvi.com/communication/bluetooth-advertisements
import type { Measurement } from "../../sensors/polled-sensor.ts";
import { type Decoder, dataOf } from "./format.ts";

export const RUUVI_ID = 0x0499;
/** A tag sends only its voltage. Ruuvi advises a new cell below 2.5 V, which is 10 % here. */
const EMPTY_MILLIVOLTS = 2_450;
const FULL_MILLIVOLTS = 2_950;

export const decodeRuuvi: Decoder = ({ manufacturerData }) => {
  const data = dataOf(manufacturerData, RUUVI_ID);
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

/** Each field has one number that means "not available". */
function unless(notAvailable: number, number: number): number {
  return number === notAvailable ? Number.NaN : number;
}

function readClimate(data: Buffer): Measurement[] {
  return [
    { kind: "temperature", value: unless(-0x8000, data.readInt16BE(1)) / 200 },
    { kind: "humidity", value: unless(0xffff, data.readUInt16BE(3)) / 400 },
    { kind: "pressure", value: (unless(0xffff, data.readUInt16BE(5)) + 50_000) / 100 },
  ];
}

function readAir(data: Buffer): Measurement[] {
  // The lowest of the index's nine bits is among the flags.
  const voc = (data.readUInt8(11) << 1) | ((data.readUInt8(16) >> 6) & 1);
  return [
    { kind: "pm25", value: unless(0xffff, data.readUInt16BE(7)) / 10 },
    { kind: "co2", value: unless(0xffff, data.readUInt16BE(9)) },
    { kind: "voc", value: unless(0x1ff, voc) },
  ];
}

function readBattery(data: Buffer): number | undefined {
  const millivolts = unless(0x7ff, data.readUInt16BE(13) >> 5) + 1_600;
  if (Number.isNaN(millivolts)) return undefined;
  const share = (millivolts - EMPTY_MILLIVOLTS) / (FULL_MILLIVOLTS - EMPTY_MILLIVOLTS);
  return Math.round(100 * Math.min(1, Math.max(0, share)));
}
