import type { Advertisement } from "../advertisement.ts";
import { aranet } from "./aranet.ts";
import { bthome } from "./bthome.ts";
import type { Decoded, MonitorPattern } from "./format.ts";
import { govee } from "./govee.ts";
import { qingping } from "./qingping.ts";
import { ruuvi } from "./ruuvi.ts";
import { switchbot } from "./switchbot.ts";

export type { Decoded };

/** BTHome is first, so that a forged packet in another format can't hide an encrypted one. */
const FORMATS = [bthome, aranet, govee, qingping, ruuvi, switchbot];

/** For BlueZ's advertisement monitor. Linux offers 16 patterns for a monitor. */
export const PATTERNS: readonly MonitorPattern[] = FORMATS.flatMap(({ patterns }) => patterns);

/**
 * Returns undefined if the sender is no sensor that we know. Never throws. With a `key`, only
 * packets that were encrypted with it have values, because anybody can send the others.
 */
export function decodeAdvertisement(
  advertisement: Advertisement,
  key?: Uint8Array,
): Decoded | undefined {
  for (const { name: format, decode } of FORMATS) {
    const decoded = decode(advertisement, key);
    if (decoded === undefined) continue;
    if (key !== undefined && !decoded.isEncrypted) {
      return { format, model: decoded.model, values: [], problem: "plain-refused" };
    }
    const battery = (decoded.battery ?? 0) <= 100 ? decoded.battery : undefined;
    return { ...decoded, format, battery };
  }
  return undefined;
}
