// Decodes the packets of Inkbird's IBS-TH1 and IBS-TH2 thermometers, as described in
// Bluetooth-Devices/inkbird-ble.
//
// A packet has nine bytes. The temperature is at offset 0 and the humidity at offset 2, both in
// hundredths. The battery level is at offset 7.

import { fitToRange } from "#base/readings/kind";
import { climate, type Decoder, dataWithId } from "./format.ts";

/** The names that the models with and without a humidity sensor advertise, respectively. */
export const INKBIRD_NAMES = ["sps", "tps"];
/**
 * The last byte is the only one that doesn't change with the readings. Public captures of both
 * models have these two values.
 */
export const INKBIRD_LAST_BYTE = { offset: 8, values: [0x06, 0x08] };
const NO_HUMIDITY = [0, 0xffff];

export const decodeInkbird: Decoder = ({ name = "", manufacturerData }) => {
  if (!INKBIRD_NAMES.includes(name)) return undefined;
  const sender = { model: "Inkbird IBS-TH", needsScanResponse: true };
  // The temperature is sent in place of the manufacturer's id, so put that id back in front.
  const data = dataWithId(manufacturerData);
  if (data.length !== 9) return { ...sender, values: [] };

  const humidityHundredths = data.readUInt16LE(2);
  // Even a "tps" model's humidity is used, if it sends a real value.
  const hasHumidity = name === "sps" || !NO_HUMIDITY.includes(humidityHundredths);
  const battery = data.readUInt8(7);
  const humidity = humidityHundredths / 100;
  // These thermometers send a garbled packet now and then.
  const isTooHumid = humidity > 100 && fitToRange("humidity", humidity) === undefined;
  if (battery > 100 || (hasHumidity && isTooHumid)) return { ...sender, values: [] };

  const values = climate(data.readInt16LE(0) / 100, humidity);
  return { ...sender, values: hasHumidity ? values : values.slice(0, 1), battery };
};
