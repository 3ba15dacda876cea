// Decodes the packets of ThermoPro thermometers, as described in Bluetooth-Devices/thermopro-ble.
//
// The temperature is at offset 1, in tenths of a °C. The humidity is at offset 3, and the battery
// level is in the lowest two bits at offset 4.

import { climate, type Decoder, dataWithId, failed } from "./format.ts";

export const THERMOPRO_NAMES = ["TP35", "TP39"];
/** The first byte of every model's packets. */
export const THERMOPRO_HEADER = 0xc2;
const MODEL_IN_NAME = /^TP3[59]\dS?/;
/** The percentages for the three levels that a sensor reports: empty, half and full. */
const BATTERY_LEVELS = [1, 50, 100];
const ERROR_CODE = 0xff_ffff;

export const decodeThermopro: Decoder = ({ name = "", manufacturerData }) => {
  const modelNumber = MODEL_IN_NAME.exec(name)?.[0];
  if (modelNumber === undefined) return undefined;

  // These sensors need active scanning, because a passive scan doesn't receive all their data.
  const sender = { model: `ThermoPro ${modelNumber}`, needsScanResponse: true };
  // ThermoPro uses the two bytes of the manufacturer ID for data, so the offsets include them.
  const data = dataWithId(manufacturerData);
  if (data.length < 6) return { ...sender, values: [] };

  const values = climate(data.readInt16LE(1) / 10, data.readUInt8(3));
  return {
    ...sender,
    values: data.readUIntLE(1, 3) === ERROR_CODE ? failed(values) : values,
    battery: BATTERY_LEVELS[data.readUInt8(4) & 0x03],
  };
};
