// Govee thermometers and air monitors. The layouts are described in Bluetooth-Devices/govee-ble.
import type { Measurement } from "../../sensors/polled-sensor.ts";
import { type BluetoothFormat, type Decoded, dataOf, manufacturerPattern } from "./format.ts";

const OLD_COMPANY = 0xec88;
/** This id belongs to Nokia, and many makers use it. Only the name shows that it is a Govee. */
const NEW_COMPANY = 0x0001;
const MODEL_IN_NAME = /^(?:GVH?|Govee_H)(5\d{3})/;
const THERMOMETERS = /^51(?:0[0-5]|10|74|77|79)$/;
/** Some models append an iBeacon to their data. */
const BEACON_TEXT = "INTELLI_ROCKS";
const BEACON_BYTES = 25;
const ERROR_FLAG = 0x80;

type Content = Pick<Decoded, "values" | "battery">;

export const govee: BluetoothFormat = {
  name: "govee",
  patterns: [manufacturerPattern(OLD_COMPANY), manufacturerPattern(NEW_COMPANY)],
  decode({ name = "", manufacturerData }) {
    const number = MODEL_IN_NAME.exec(name)?.[1];
    const old = withoutBeacon(dataOf(manufacturerData, OLD_COMPANY));
    if (old.length === 6) {
      const model = `Govee H${number ?? "5075"}`;
      return { model, ...readThermometer(old.subarray(1)), needsScanResponse: true };
    }
    if (old.length === 7) {
      return { model: "Govee H5074", ...readH5074(old), needsScanResponse: true };
    }
    if (number === undefined) return undefined;

    const model = `Govee H${number}`;
    const data = withoutBeacon(dataOf(manufacturerData, NEW_COMPANY)).subarray(2);
    if (data.length === 4 && THERMOMETERS.test(number)) {
      return { model, ...readThermometer(data), needsScanResponse: number === "5179" };
    }
    if (data.length === 4 && number === "5106") return { model, values: readH5106(data) };
    if (data.length === 6 && number === "5140") return { model, values: readH5140(data) };
    return undefined;
  },
};

function withoutBeacon(data: Buffer): Buffer {
  return data.includes(BEACON_TEXT) ? data.subarray(0, -BEACON_BYTES) : data;
}

function readThermometer(data: Buffer): Content {
  const status = data.readUInt8(3);
  const values = climate(data, data.readUIntBE(0, 3) & 0x7fffff);
  return { values: status & ERROR_FLAG ? failed(values) : values, battery: status & ~ERROR_FLAG };
}

function readH5074(data: Buffer): Content {
  const values: Measurement[] = [
    { kind: "temperature", value: data.readInt16LE(1) / 100 },
    { kind: "humidity", value: data.readUInt16LE(3) / 100 },
  ];
  return { values, battery: data.readUInt8(5) };
}

/** Three more decimal digits hold the particles. */
function readH5106(data: Buffer): Measurement[] {
  const digits = data.readUInt32BE(0) & 0x7fffffff;
  return climate(data, Math.floor(digits / 1_000), { kind: "pm25", value: digits % 1_000 });
}

function readH5140(data: Buffer): Measurement[] {
  const co2: Measurement = { kind: "co2", value: data.readUInt16BE(3) };
  const values = climate(data, data.readUIntBE(0, 3) & 0x7fffff, co2);
  return data.readUInt8(5) === 0 ? values : failed(values);
}

/**
 * The decimal digits 215456 mean 21.5 °C and 45.6 %. The first bit of the data is the sign.
 * A failed sensor sends temperatures such as 484 °C, and then no value of the packet counts.
 */
function climate(data: Buffer, digits: number, ...others: Measurement[]): Measurement[] {
  const degrees = Math.floor(digits / 1_000) / (data.readInt8(0) < 0 ? -10 : 10);
  const values: Measurement[] = [
    { kind: "temperature", value: degrees },
    { kind: "humidity", value: (digits % 1_000) / 10 },
    ...others,
  ];
  return degrees >= -40 && degrees <= 100 ? values : failed(values);
}

function failed(values: readonly Measurement[]): Measurement[] {
  return values.map(({ kind }) => ({ kind, value: Number.NaN }));
}
