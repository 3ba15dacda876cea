// Finds the MAC and IP addresses in a router's list of hosts. It recognises them by their shape,
// whichever column they are in.

import { isIpv4 } from "#base/ip";
import { canonicalMac } from "#base/mac";
import { parseHostIp } from "#firmware-bridge/network/arp-table";

/**
 * Matches the colon after a label, as in `MAC:3c:22:…`, which would otherwise look like a part of
 * the address. A label is recognised by a letter that isn't a hex digit (here, the M) among its
 * last five characters.
 */
const LABEL_COLON = /(?<=[g-z][a-f\d]{0,4}):/gi;
/**
 * Matches `3c:22:fb:01:02:03`, `3c22.fb01.0203` and `3c22fb-010203`. These notations can't be
 * mistaken for a time, an SNMP identifier or a serial number.
 */
const GROUPED_MAC = /^(?:(?:\w\w?[:-]){5}\w\w?|(?:\w{4}[.:-]){2}\w{4}|\w{6}[:-]\w{6})$/;
/**
 * Matches the address in `Hex-STRING: 3C 22 FB 01 02 03`. Six pairs with spaces could also be six
 * columns, so they only count as the whole value after a label.
 */
const SPACED_MAC = /(?<=[:="] ?)(?:[\da-f]{2} ){5}[\da-f]{2}(?= ?(?:"|$))/i;
/**
 * Matches `3c22fb010203`, and the address in `013c.22fb.0102.03`. The latter is a DHCP client
 * identifier, which is 01 followed by a MAC address (RFC 2132, 9.14).
 */
const BARE_MAC = /^\w{12}$|(?<=^01)\w\w\.\w{4}\.\w{4}\.\w\w$/;

/** Splits a text into lower-case words. Addresses and host names stay in one piece. */
export function splitWords(text: string): readonly string[] {
  const spaced = text
    .toLowerCase()
    .replace(LABEL_COLON, " ")
    .replace(/\.{2,}/g, " ");
  return spaced.match(/[\p{L}\d](?:[\p{L}\w.:-]*[\p{L}\d])?/gu) ?? [];
}

/**
 * Returns the distinct MAC addresses in a line, including those that no host can have, such as the
 * broadcast address.
 */
export function findMacs(line: string): readonly string[] {
  const words = splitWords(line);
  const grouped = words.filter((word) => GROUPED_MAC.test(word));
  const macs = collectMacs([...grouped, SPACED_MAC.exec(line)?.[0]]);
  if (macs.length > 0 || findIp(line) === undefined) return macs;

  // Bare digits are the last resort, and only count in a line that has an IP address.
  return collectMacs(words.map((word) => BARE_MAC.exec(word)?.[0].replaceAll(".", "")));
}

/** Returns the valid MAC addresses among some texts, in standard form and without duplicates. */
function collectMacs(texts: readonly (string | undefined)[]): readonly string[] {
  return [...new Set(texts.flatMap((text) => (text && canonicalMac(text)) || []))];
}

/**
 * Returns the IP address in a text, preferring IPv4. Returns undefined if there are several,
 * because we can't tell which is the host's.
 */
export function findIp(text: string): string | undefined {
  const candidates = splitWords(text).filter((word) => /[.:]/.test(word));
  const all = [...new Set(candidates.flatMap((word) => parseHostIp(word) ?? []))];
  const ips = all.some(isIpv4) ? all.filter(isIpv4) : all;
  return ips.length === 1 ? ips[0] : undefined;
}
