// Recognises Xiaomi thermometers with their stock firmware, so that we can tell the user how to
// make them work. We don't decode their values, because most are encrypted with a key from Xiaomi's
// cloud. The model ids are listed in Bluetooth-Devices/xiaomi-ble.

import { type Decoder, dataOf } from "./format.ts";

export const XIAOMI_UUID = 0xfe95;
/** The thermometers by model id. Watches and scales use the same service, and must be ignored. */
export const XIAOMI_MODELS: ReadonlyMap<number, string> = new Map([
  [0x055b, "LYWSD03MMC"],
  [0x0387, "MHO-C401"],
  [0x2832, "MJWSD05MMC"],
  [0x4c47, "MJWSD05MMC"],
  [0x55b5, "MJWSD06MMC"],
  [0x5bea, "MJWSD06MMC"],
  [0x16e4, "LYWSD02MMC"],
  [0x2542, "LYWSD02MMC"],
  [0x045b, "LYWSD02"],
  [0x01aa, "LYWSDCGQ"],
]);

export const decodeXiaomi: Decoder = ({ serviceData }) => {
  const data = dataOf(serviceData, XIAOMI_UUID);
  const model = data.length < 5 ? undefined : XIAOMI_MODELS.get(data.readUInt16LE(2));
  return model ? { model: `Xiaomi ${model}`, values: [], problem: "needs-bthome" } : undefined;
};
