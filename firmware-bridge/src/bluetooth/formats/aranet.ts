// Decodes the packets of the Aranet4 CO₂ monitor, as described in Anrijs/Aranet4-Python.

import { type Decoder, dataOf } from "./format.ts";

/** The manufacturer ID in Aranet's Bluetooth advertisements. */
export const ARANET_ID = 0x0702;
/** Other Aranet models have other lengths. */
const BYTES_WITH_VALUES = 22;
const BYTES_WITHOUT_VALUES = 7;
/** The flag for the "Smart Home integrations" setting, without which no values are sent. */
const INTEGRATIONS_ON = 0x20;

export const decodeAranet: Decoder = ({ name = "", manufacturerData }) => {
  const data = dataOf(manufacturerData, ARANET_ID);
  if (data.length !== BYTES_WITH_VALUES && data.length !== BYTES_WITHOUT_VALUES) return undefined;
  if (/^Aranet[^4]/.test(name)) return undefined;

  const model = "Aranet4";
  if (data.length === BYTES_WITHOUT_VALUES || !(data.readUInt8(0) & INTEGRATIONS_ON)) {
    return { model, values: [], problem: "integrations-off" };
  }

  /** Returns NaN if a high bit marks the value as not measured, for example during calibration. */
  const read = (offset: number, lowestErrorValue: number) => {
    const number = data.readUInt16LE(offset);
    return number < lowestErrorValue ? number : Number.NaN;
  };
  return {
    model,
    values: [
      { kind: "co2", value: read(8, 0x8000) },
      { kind: "temperature", value: read(10, 0x4000) / 20 },
      { kind: "pressure", value: read(12, 0x8000) / 10 },
      { kind: "humidity", value: data.readUInt8(14) },
    ],
    battery: data.readUInt8(15),
  };
};
