// Helpers for IPv4 and IPv6 addresses and subnets, which are passed around as strings. No other
// file should give a string to `ipaddr.js`, because that library also accepts `010.1`, `0x7f.1` and
// `1::2:` as addresses.

import ipaddr from "ipaddr.js";

/**
 * Returns the canonical spelling of an address. IPv6 follows RFC 5952 and loses its zone, and an
 * IPv4-mapped address becomes plain IPv4.
 */
export function canonicalAddress(address: string): string {
  const [bare = ""] = address.toLowerCase().split("%");
  const url = `http://[${bare}]/`;
  // Anything that isn't a valid IPv6 address needs no further rewriting.
  if (!/^[0-9a-f]*:[0-9a-f:.]*$/.test(bare) || !URL.canParse(url)) return bare;

  // Let `URL` rewrite the address in hexadecimal groups first. Otherwise, the library would mistake
  // `::127.0.0.1` for `127.0.0.1`.
  return ipaddr.process(new URL(url).hostname.slice(1, -1)).toString();
}

/** Whether an address is IPv4. The address must already be known to be valid. */
export function isIpv4(ip: string): boolean {
  return !ip.includes(":");
}

/** Returns an address's range, such as `private` or `loopback`, or undefined if it is invalid. */
export function addressRange(ip: string) {
  return parseIp(ip)?.range();
}

/** Whether an address is link-local, so that routers don't forward it (RFC 3927, RFC 4291). */
export function isLinkLocal(ip: string): boolean {
  // This is called in loops over all hosts, and parsing the address would take 17 times as long.
  return /^(?:169\.254\.|fe[89ab][0-9a-f]:)/i.test(ip);
}

/** Whether an address is in a subnet such as `10.0.8.0/22`. False if one of them is invalid. */
export function isInSubnet(ip: string, subnet: string): boolean {
  const [first = "", prefix = ""] = subnet.split("/");
  const address = parseIp(ip);
  const network = parseIp(first);
  if (address === undefined || network?.kind() !== address.kind()) return false;

  const bits = Number(prefix);
  return /^\d{1,3}$/.test(prefix) && bits <= bitsOf(ip) && address.match(network, bits);
}

/**
 * Returns the first address of the subnet that contains `ip`, without the `::` shorthand. Returns
 * undefined if the address or the prefix length is invalid.
 */
export function firstAddress(ip: string, prefix: number): string | undefined {
  const address = parseIp(ip);
  // The negated comparison also rejects a prefix of NaN.
  if (address === undefined || !(prefix <= bitsOf(ip))) return undefined;

  const family = isIpv4(ip) ? ipaddr.IPv4 : ipaddr.IPv6;
  return family.networkAddressFromCIDR(`${address}/${prefix}`).toNormalizedString();
}

function bitsOf(ip: string): number {
  return isIpv4(ip) ? 32 : 128;
}

/**
 * Parses only the usual spellings of an address. IPv6 addresses that end in dotted IPv4 are
 * rejected, because no host is reported in that form.
 */
function parseIp(ip: string): ipaddr.IPv4 | ipaddr.IPv6 | undefined {
  if (isIpv4(ip)) return ipaddr.IPv4.isValidFourPartDecimal(ip) ? ipaddr.IPv4.parse(ip) : undefined;

  // The library refuses zones such as `br-lan`.
  const [bare = ""] = ip.split("%");
  // Reject any dot, and a single colon at the end.
  const isUsual = !/\.|[^:]:$/.test(bare) && ipaddr.IPv6.isValid(bare);
  return isUsual ? ipaddr.IPv6.parse(bare) : undefined;
}
