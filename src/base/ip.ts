// IP addresses and subnets of both families (RFC 4632, RFC 4291).

const IPV4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/;
const IPV6_PARTS = 8;

/** An address in one spelling: RFC 5952 without a zone, and IPv4-mapped IPv6 as IPv4. */
export function canonicalAddress(address: string): string {
  const [bare = ""] = address.toLowerCase().split("%");
  const url = `http://[${bare}]/`;
  if (!/^[0-9a-f]*:[0-9a-f:.]*$/.test(bare) || !URL.canParse(url)) return bare;
  // The URL standard's serializer follows RFC 5952.
  const text = new URL(url).hostname.slice(1, -1);
  const mapped = /^::ffff:\w+:\w+$/.test(text) ? partsOf(text)?.slice(-2) : undefined;
  return mapped?.flatMap((part) => [part >> 8, part & 0xff]).join(".") ?? text;
}

/** Whether a valid address is one of IPv4. */
export function isIpv4(ip: string): boolean {
  return !ip.includes(":");
}

/** Whether no router passes an address on (RFC 3927, RFC 4291). */
export function isLinkLocal(ip: string): boolean {
  return /^(?:169\.254\.|fe[89ab][0-9a-f]:)/i.test(ip);
}

/** Whether an address is in a subnet such as `10.0.8.0/22`. False if one of them is invalid. */
export function isInSubnet(ip: string, subnet: string): boolean {
  const [network = "", prefix = ""] = subnet.split("/");
  const first = /^\d{1,3}$/.test(prefix) ? firstAddress(network, Number(prefix)) : undefined;
  return first !== undefined && first === firstAddress(ip, Number(prefix));
}

/** The first address of the subnet of `ip`, with all its zeros. Undefined if it is invalid. */
export function firstAddress(ip: string, prefix: number): string | undefined {
  const parts = partsOf(ip);
  const bits = parts?.length === IPV6_PARTS ? 16 : 8;
  if (parts === undefined || prefix > bits * parts.length) return undefined;
  const masked = parts.map((part, at) => {
    const hostBits = Math.min(bits, Math.max(0, (at + 1) * bits - prefix));
    return (part >> hostBits) << hostBits;
  });
  return bits === 8 ? masked.join(".") : masked.map((part) => part.toString(16)).join(":");
}

/** Four numbers for IPv4, eight for IPv6. No device is reported with IPv6 that ends in IPv4. */
function partsOf(ip: string): readonly number[] | undefined {
  if (!ip.includes(":")) return IPV4.test(ip) ? ip.split(".").map(Number) : undefined;
  const [bare = ""] = ip.split("%");
  const halves = bare.split("::").map((half) => (half === "" ? [] : half.split(":")));
  const [left = [], right = []] = halves;
  const zeros = IPV6_PARTS - left.length - right.length;
  if (halves.length > 2 || (halves.length === 2 ? zeros < 1 : zeros !== 0)) return undefined;
  const parts = [...left, ...Array.from({ length: zeros }, () => "0"), ...right];
  if (!parts.every((part) => /^[0-9a-f]{1,4}$/i.test(part))) return undefined;
  return parts.map((part) => Number.parseInt(part, 16));
}
