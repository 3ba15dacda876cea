import type { Advertisement } from "../advertisement.ts";
import { ARANET_ID, decodeAranet } from "./aranet.ts";
import { BTHOME_HEADERS, BTHOME_UUID, decodeBthome } from "./bthome.ts";
import type { Decoded } from "./format.ts";
import { decodeGovee, GOVEE_NEW_ID, GOVEE_OLD_ID } from "./govee.ts";
import { decodeInkbird, INKBIRD_NAMES } from "./inkbird.ts";
import { decodePvvx, PVVX_MAKERS, PVVX_UUID } from "./pvvx.ts";
import { decodeQingping, QINGPING_HEADERS, QINGPING_UUID } from "./qingping.ts";
import { decodeRuuvi, RUUVI_ID } from "./ruuvi.ts";
import { decodeSwitchbot, NORDIC_ID, SWITCHBOT_ID } from "./switchbot.ts";
import { decodeThermopro, THERMOPRO_NAMES } from "./thermopro.ts";
import { decodeXiaomi, XIAOMI_MODELS, XIAOMI_UUID } from "./xiaomi.ts";

export type { Decoded };

/**
 * BTHome is first, so that a forged packet in another format can't hide an encrypted one. Those
 * known by name follow, because their values can look like another maker's id. Xiaomi is last,
 * because BlueZ remembers its data after a change of the firmware.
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
const NAME = 0x09;
const MANUFACTURER_DATA = 0xff;
const SERVICE_DATA = 0x16;
const pattern = (type: number, ...bytes: number[]) => ({
  type,
  start: 0,
  bytes: Uint8Array.from(bytes),
});
const serviceDataAt = (start: number, ...bytes: number[]) => ({
  ...pattern(SERVICE_DATA, ...bytes),
  start,
});

/**
 * For BlueZ's monitors: the type of a field, and its bytes from `start` on. BlueZ up to 5.68
 * compares a service's UUID, and later versions compare the data behind it (bluez/bluez#1176).
 */
export const PATTERNS: readonly { type: number; start: number; bytes: Uint8Array }[] = [
  ...COMPANIES.map((id) => pattern(MANUFACTURER_DATA, id & 0xff, id >> 8)),
  ...[BTHOME_UUID, QINGPING_UUID, PVVX_UUID, XIAOMI_UUID].map((id) =>
    pattern(SERVICE_DATA, id & 0xff, id >> 8),
  ),
  ...[...BTHOME_HEADERS, ...QINGPING_HEADERS].map((header) => pattern(SERVICE_DATA, header)),
  // The format of atc1441 begins with the address, and that of pvvx with the address backwards.
  ...PVVX_MAKERS.flatMap((id) => [serviceDataAt(0, ...id), serviceDataAt(3, ...[...id].reverse())]),
  ...[...XIAOMI_MODELS.keys()].map((id) => serviceDataAt(2, id & 0xff, id >> 8)),
  ...[...INKBIRD_NAMES, ...THERMOPRO_NAMES].map((name) => pattern(NAME, ...Buffer.from(name))),
  // BlueZ 5.66 compares only the last manufacturer data, and a Govee's is an iBeacon.
  ...["GVH5", "GV51", "Govee_H5"].map((name) => pattern(NAME, ...Buffer.from(name))),
];

/**
 * Returns undefined if the sender is no sensor that we know. Never throws. With a `key`, only
 * packets that were encrypted with it have values, because anybody can send the others.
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
