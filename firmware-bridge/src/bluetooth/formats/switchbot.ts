// Decodes the packets of SwitchBot meters. See https://github.com/OpenWonderLabs/SwitchBotAPI-BLE.

import { climate, type Decoder, dataOf, failed } from "./format.ts";

export const SWITCHBOT_ID = 0x0969;
/** Old firmware uses the company id of its chip's manufacturer, with only its address as data. */
export const NORDIC_ID = 0x0059;
const UUID = 0xfd3d;
const OLD_FIRMWARE_UUID = 0x0d00;
/** We ignore the case of the model's letter, because it changes while the meter is pairing. */
const LOWER_CASE_BIT = 0x20;
const CO2_MODEL = "5";
const MODELS: Readonly<Record<string, string>> = {
  t: "Meter",
  i: "Meter Plus",
  w: "Indoor/Outdoor Meter",
  "4": "Meter Pro",
  [CO2_MODEL]: "Meter Pro CO2",
};
/** The top of the meter's range. After an error, the meter sends 40,000. */
const CO2_PPM_MAX = 9_999;

export const decodeSwitchbot: Decoder = ({ serviceData, manufacturerData }) => {
  // We need the service data from the scan response to distinguish a meter from a lock or curtain.
  const service = dataOf(serviceData, serviceData.has(UUID) ? UUID : OLD_FIRMWARE_UUID);
  if (service.length < 3) return undefined;

  // The service data has the model's letter in its first byte, and the battery level in its third.
  // Both only use the lower seven bits.
  const letter = String.fromCharCode((service.readUInt8(0) & 0x7f) | LOWER_CASE_BIT);
  const model = MODELS[letter];
  // The three climate bytes start at byte 8 of the manufacturer data, or at byte 3 of the service
  // data. Prefer the manufacturer data, which is more recent because it comes with every packet.
  const data = dataOf(manufacturerData, SWITCHBOT_ID);
  const measured = data.length >= 11 ? data.subarray(8) : service.subarray(3);
  if (model === undefined || measured.length < 3) return undefined;

  // The three climate bytes hold the tenths of a degree, the whole degrees and the humidity. The
  // highest bit of the whole degrees is set for a positive temperature.
  const tenths = (measured.readUInt8(1) & 0x7f) * 10 + (measured.readUInt8(0) & 0x0f);
  const sign = measured.readUInt8(1) & 0x80 ? 1 : -1;
  const humidity = measured.readUInt8(2) & 0x7f;
  const values = climate((sign * tenths) / 10, humidity);
  if (letter === CO2_MODEL && data.length >= 15) {
    const ppm = data.readUInt16BE(13);
    values.push({ kind: "co2", value: ppm <= CO2_PPM_MAX ? ppm : Number.NaN });
  }

  const meter = { model: `SwitchBot ${model}`, needsScanResponse: true };
  // Exactly 0 °C together with 0 % is treated as an error. `failed` replaces the values with NaN.
  if (tenths === 0 && humidity === 0) return { ...meter, values: failed(values) };
  return { ...meter, values, battery: service.readUInt8(2) & 0x7f };
};
