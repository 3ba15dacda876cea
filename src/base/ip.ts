// IP addresses and subnets of both families, as texts. Only this file gives a text to `ipaddr.js`,
// because that also reads `010.1`, `0x7f.1` and `1::2:` as addresses.

import ipaddr from "ipaddr.js";

/** An address in one spelling: RFC 5952 without a zone, and IPv4-mapped IPv6 as IPv4. */
export function canonicalAddress(address: string): string {
  const [bare = ""] = address.toLowerCase().split("%");
  const url = `http://[${bare}]/`;
  if (!/^[0-9a-f]*:[0-9a-f:.]*$/.test(bare) || !URL.canParse(url)) return bare;

  // A URL has only hexadecimal groups. The library would take `::127.0.0.1` for `127.0.0.1`.
  return ipaddr.process(new URL(url).hostname.slice(1, -1)).toString();
}

/** Whether a valid address is one of IPv4. */
export function isIpv4(ip: string): boolean {
  return !ip.includes(":");
}

/** The kind of an address, such as `private` or `loopback`. Undefined if it is invalid. */
export function addressRange(ip: string) {
  return parseIp(ip)?.range();
}

/** Whether no router passes an address on (RFC 3927, RFC 4291). */
export function isLinkLocal(ip: string): boolean {
  // Loops over all hosts ask this, and parsing takes 17 times as long.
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

/** The first address of the subnet of `ip`, with all its zeros. Undefined if it is invalid. */
export function firstAddress(ip: string, prefix: number): string | undefined {
  const address = parseIp(ip);
  if (address === undefined || !(prefix <= bitsOf(ip))) return undefined;

  const family = isIpv4(ip) ? ipaddr.IPv4 : ipaddr.IPv6;
  return family.networkAddressFromCIDR(`${address}/${prefix}`).toNormalizedString();
}

function bitsOf(ip: string): number {
  return isIpv4(ip) ? 32 : 128;
}

/** Reads only the usual spellings. No device is reported with IPv6 that ends in IPv4. */
function parseIp(ip: string): ipaddr.IPv4 | ipaddr.IPv6 | undefined {
  if (isIpv4(ip)) return ipaddr.IPv4.isValidFourPartDecimal(ip) ? ipaddr.IPv4.parse(ip) : undefined;

  // The library refuses zones such as `br-lan`.
  const [bare = ""] = ip.split("%");
  const isUsual = !/\.|[^:]:$/.test(bare) && ipaddr.IPv6.isValid(bare);
  return isUsual ? ipaddr.IPv6.parse(bare) : undefined;
}
