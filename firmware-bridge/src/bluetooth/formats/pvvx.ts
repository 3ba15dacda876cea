// Decodes the custom formats of the open-source firmware for Xiaomi thermometers. There is one
// format by pvvx, and an older one by atc1441. Both are described at
// https://github.com/pvvx/ATC_MiThermometer.

import { climate, type Decoder, dataOf } from "./format.ts";

export const PVVX_UUID = 0x181a;
/** The Bluetooth address prefixes of Telink chips and of Qingping thermometers. */
export const PVVX_MAKERS = [
  [0xa4, 0xc1, 0x38],
  [0x58, 0x2d, 0x34],
];
/** The formats are told apart by the length of their data, in bytes. */
const PVVX_LENGTH = 15;
const ATC_LENGTH = 13;
const ENCRYPTED_LENGTHS = [8, 11];

export const decodePvvx: Decoder = ({ address, serviceData }) => {
  const data = dataOf(serviceData, PVVX_UUID);
  // Both formats have six bytes of address, followed by the temperature and the humidity.
  if (data.length === PVVX_LENGTH) {
    const values = climate(data.readInt16LE(6) / 100, data.readUInt16LE(8) / 100);
    return { model: "pvvx thermometer", values, battery: data.readUInt8(12) };
  }
  if (data.length === ATC_LENGTH) {
    const values = climate(data.readInt16BE(6) / 10, data.readUInt8(8));
    return { model: "ATC thermometer", values, battery: data.readUInt8(9) };
  }

  // We don't decode the encrypted variants, so the user is asked to switch the thermometer to the
  // BTHome format. "a4:c1:38" is Telink's prefix.
  const isEncrypted = ENCRYPTED_LENGTHS.includes(data.length) && address.startsWith("a4:c1:38");
  return isEncrypted
    ? { model: "pvvx thermometer", values: [], problem: "needs-bthome" }
    : undefined;
};
