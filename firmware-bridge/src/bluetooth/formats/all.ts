// Lists all supported Bluetooth formats. To add a format, add its decoder to `DECODERS`, and add a
// pattern that matches its packets to `PATTERNS`.

import type { Advertisement } from "../advertisement.ts";
import { ARANET_ID, decodeAranet } from "./aranet.ts";
import { BTHOME_HEADERS, BTHOME_UUID, decodeBthome } from "./bthome.ts";
import type { Decoded } from "./format.ts";
import { decodeGovee, GOVEE_NEW_ID, GOVEE_OLD_ID } from "./govee.ts";
import { decodeInkbird, INKBIRD_LAST_BYTE, INKBIRD_NAMES } from "./inkbird.ts";
import { decodePvvx, PVVX_MAKERS, PVVX_UUID } from "./pvvx.ts";
import { decodeQingping, QINGPING_HEADERS, QINGPING_UUID } from "./qingping.ts";
import { decodeRuuvi, RUUVI_ID } from "./ruuvi.ts";
import { decodeSwitchbot, NORDIC_ID, SWITCHBOT_ID } from "./switchbot.ts";
import { decodeThermopro, THERMOPRO_HEADER, THERMOPRO_NAMES } from "./thermopro.ts";
import { decodeXiaomi, XIAOMI_MODELS, XIAOMI_UUID } from "./xiaomi.ts";

export type { Decoded };

/**
 * The decoders, in the order in which they are tried. BlueZ, Linux's Bluetooth service, accumulates
 * the data from a device's packets, so several decoders can match. The first one wins.
 * - BTHome is first, so that a forged packet in another format can't hide an encrypted one.
 * - Inkbird and ThermoPro are next. They are recognised by name, and their values can look like
 *   another manufacturer's id.
 * - Xiaomi is last, because BlueZ remembers its data even after the firmware has been replaced.
 */
const DECODERS = Object.entries({
  bthome: decodeBthome,
  inkbird: decodeInkbird,
  thermopro: decodeThermopro,
  aranet: decodeAranet,
  govee: decodeGovee,
  qingping: decodeQingping,
  ruuvi: decodeRuuvi,
  switchbot: decodeSwitchbot,
  pvvx: decodePvvx,
  xiaomi: decodeXiaomi,
});

const COMPANIES = [ARANET_ID, GOVEE_OLD_ID, GOVEE_NEW_ID, RUUVI_ID, SWITCHBOT_ID, NORDIC_ID];

// The types of the fields in an advertisement, as defined by the Bluetooth standard.
const NAME = 0x09;
const MANUFACTURER_DATA = 0xff;
const SERVICE_DATA = 0x16;

/** Splits a 16-bit id into its low byte and its high byte. */
const littleEndian = (id: number) => [id & 0xff, id >> 8];
const pattern = (type: number, ...bytes: number[]) => ({
  type,
  start: 0,
  bytes: Uint8Array.from(bytes),
});
const serviceDataAt = (start: number, ...bytes: number[]) => ({
  ...pattern(SERVICE_DATA, ...bytes),
  start,
});
const manufacturerDataAt = (start: number, ...bytes: number[]) => ({
  ...pattern(MANUFACTURER_DATA, ...bytes),
  start,
});

/**
 * The patterns that select which packets BlueZ reports. Each has the type of an advertisement
 * field, and the bytes that the field must contain at offset `start`.
 *
 * Service data needs two sets of patterns. BlueZ up to 5.68 compares the service's UUID, while
 * later versions compare the data that follows it (bluez/bluez#1176). Those later versions never
 * match a name (bluez/bluez#652), so every model also needs a pattern for its data.
 */
export const PATTERNS: readonly { type: number; start: number; bytes: Uint8Array }[] = [
  ...COMPANIES.map((id) => pattern(MANUFACTURER_DATA, ...littleEndian(id))),
  ...[BTHOME_UUID, QINGPING_UUID, PVVX_UUID, XIAOMI_UUID].map((id) =>
    pattern(SERVICE_DATA, ...littleEndian(id)),
  ),
  ...[...BTHOME_HEADERS, ...QINGPING_HEADERS].map((header) => pattern(SERVICE_DATA, header)),
  // Match the maker's three bytes of the sender's address. The atc1441 format begins with that
  // address, and the pvvx format with the reversed address, which puts them at offset 3.
  ...PVVX_MAKERS.flatMap((id) => [serviceDataAt(0, ...id), serviceDataAt(3, ...[...id].reverse())]),
  ...[...XIAOMI_MODELS.keys()].map((id) => serviceDataAt(2, ...littleEndian(id))),
  // These two makers have no company id. Other senders match a single byte by chance, so the
  // decoders also check the name.
  manufacturerDataAt(0, THERMOPRO_HEADER),
  ...INKBIRD_LAST_BYTE.values.map((byte) => manufacturerDataAt(INKBIRD_LAST_BYTE.offset, byte)),
  ...[...INKBIRD_NAMES, ...THERMOPRO_NAMES].map((name) => pattern(NAME, ...Buffer.from(name))),
  // Also match Govee sensors by name. BlueZ 5.66 only compares the last manufacturer data, which in
  // their case is an iBeacon.
  ...["GVH5", "GV51", "Govee_H5"].map((name) => pattern(NAME, ...Buffer.from(name))),
];

/**
 * Decodes a packet, or returns undefined if the sender isn't a supported sensor. Never throws. If a
 * `key` is given, only packets that were encrypted with it have values, because anyone could have
 * sent the others.
 */
export function decodeAdvertisement(ad: Advertisement, key?: Uint8Array): Decoded | undefined {
  for (const [format, decode] of DECODERS) {
    const decoded = decode(ad, key);
    if (decoded === undefined) continue;

    if (key !== undefined && !decoded.isEncrypted) {
      return { format, model: decoded.model, values: [], problem: "plain-refused" };
    }

    const battery = (decoded.battery ?? 0) <= 100 ? decoded.battery : undefined;
    return { ...decoded, format, battery };
  }
  return undefined;
}
