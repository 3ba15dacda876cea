// Parses MAC addresses in the spellings that routers and operating systems use.

/** Pairs of digits, as most programs show them. macOS omits leading zeros: `2:bb:0:0:a:1`. */
const PAIRS = /^[0-9a-f]{1,2}(?:[:.\s\p{Pd}][0-9a-f]{1,2}){5}$/u;
/** Cisco's `02bb.0000.0a01`, Huawei's `02bb-0000-0a01`, HP's `02bb00-000a01`, and no separators. */
const LONGER_GROUPS =
  /^(?:[0-9a-f]{4}[:.\s\p{Pd}]?){2}[0-9a-f]{4}$|^[0-9a-f]{6}[:\s\p{Pd}][0-9a-f]{6}$/u;

/** Returns a MAC address in lower case with colons, or undefined if the text isn't one. */
export function canonicalMac(text: string): string | undefined {
  // Pasted text can contain full-width characters and invisible formatting marks.
  const plain = text
    .normalize("NFKC")
    .replace(/\p{Cf}/gu, "")
    .trim()
    .toLowerCase();

  const groups = plain.split(/[:.\s\p{Pd}]/u);
  if (PAIRS.test(plain)) return groups.map((group) => group.padStart(2, "0")).join(":");
  return LONGER_GROUPS.test(plain) ? groups.join("").match(/../g)?.join(":") : undefined;
}

/**
 * Like `canonicalMac`, but also returns undefined for addresses that can't belong to a host:
 * multicast, broadcast and all zeros. Storage keys use the returned form.
 */
export function parseMac(text: string): string | undefined {
  const mac = canonicalMac(text);
  return mac === undefined || isGroupMac(mac) || mac === "00:00:00:00:00:00" ? undefined : mac;
}

/** True for multicast and broadcast: the lowest bit of the first byte is set (IEEE 802). */
export function isGroupMac(mac: string): boolean {
  return (Number.parseInt(mac.slice(0, 2), 16) & 1) !== 0;
}

/** Whether an address is locally administered, like the random ones that phones use on Wi-Fi. */
export function isPrivateMac(mac: string): boolean {
  return (Number.parseInt(mac.slice(0, 2), 16) & 2) !== 0;
}
