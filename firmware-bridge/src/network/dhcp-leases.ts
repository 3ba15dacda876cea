import { parseMac } from "../../../src/base/mac.ts";
import { isMapping, mappingOf } from "../../../src/base/settings/values.ts";
import { parseJson } from "../../../src/base/text/json.ts";
import { deviceIp } from "./neighbour.ts";

export interface Lease {
  readonly mac: string;
  readonly ip: string;
  readonly hostname: string | undefined;
  /** Grows with each renewal. In seconds of the server's clock, so it is only for comparing. */
  readonly termS: number;
}

/** Per file. A /20 network has fewer addresses. A guess. */
const LEASES_COUNT_MAX = 4_096;

/**
 * The leases in a file of dnsmasq, ISC dhcpd or systemd-networkd, recognized by its contents. If an
 * address is in it several times, the last one counts. Incomplete and unknown parts are skipped.
 * Never throws.
 */
export function parseLeases(file: Uint8Array): Lease[] {
  const text = Buffer.from(file).toString("utf8");
  const byIp = new Map<string, Lease | undefined>();
  for (const { ip: address, link, name = "", termS, state = "active" } of leasesIn(text)) {
    const [ip, mac] = [deviceIp(address), parseMac(link)];
    if (ip === undefined) continue;
    // The last lease of an address is also the last in the list.
    byIp.delete(ip);
    const lease = mac && { mac, ip, hostname: hostLabel(name), termS: Math.round(termS) };
    if (lease && Number.isFinite(termS) && state === "active") byIp.set(ip, lease);
  }
  return [...byIp.values()].filter((lease) => lease !== undefined).slice(-LEASES_COUNT_MAX);
}

function leasesIn(text: string): Iterable<RawLease> {
  if (text.startsWith("{")) return parseNetworkdLeases(text);
  if (/^lease\s/m.test(text)) return parseIscLeases(text);
  // The last line is skipped if it has no end, because it is still being written.
  return text.split("\n").slice(0, -1).flatMap(parseDnsmasqLine);
}

/**
 * dnsmasq, also in Pi-hole and NetworkManager: `EXPIRY MAC IP NAME CLIENT-ID`
 * (`lease_update_file` in dnsmasq's lease.c). Lines about IPv6 have no MAC.
 */
function parseDnsmasqLine(line: string): readonly RawLease[] {
  const [expiry = "", link = "", ip = "", name = ""] = line.trim().split(/\s+/);
  // Addresses other than Ethernet's begin with the type of the hardware.
  return /^\d{1,12}$/.test(expiry) && /^(?:..[-:]){5,6}..$/.test(link)
    ? [{ ip, link: link.replace(/^01-(?=(?:..[-:]){5})/, ""), name, termS: Number(expiry) }]
    : [];
}

const MICROSECONDS = 1_000_000;
/** The type of Ethernet addresses (RFC 1700), also before the address in a client's id. */
const ETHERNET = 1;

/** systemd-networkd writes its leases since version 256. */
function parseNetworkdLeases(text: string): readonly RawLease[] {
  const { Leases: all } = mappingOf(parseJson(text));
  return Array.isArray(all) ? all.filter(isMapping).map(networkdLease) : [];
}

function networkdLease(entry: Readonly<Record<string, unknown>>): RawLease {
  const { HardwareAddress, ClientId, Address, Hostname } = entry;
  const [type, ...client] = bytesOf(ClientId);
  const mac = bytesOf(HardwareAddress ?? (type === ETHERNET ? client : []));
  const { ExpirationUSec: boot, ExpirationRealtimeUSec: wall } = entry;
  // The first only changes with a renewal. The second changes a little each time.
  const expiry = [boot, wall].find((time) => Number.isFinite(time)) ?? 0;
  return {
    ip: bytesOf(Address).join("."),
    link: Buffer.from(mac).toString("hex"),
    name: typeof Hostname === "string" ? Hostname : "",
    termS: Number(expiry) / MICROSECONDS,
  };
}

function bytesOf(value: unknown): readonly number[] {
  const isByte = (one: unknown) => Number.isInteger(one) && Number(one) >= 0 && Number(one) < 256;
  return Array.isArray(value) && value.length <= 16 && value.every(isByte) ? value : [];
}

/** Devices also send names with spaces and letters such as "ü", which RFC 1123 does not allow. */
const HOSTNAME = /^[\p{L}\p{N}](?:[\p{L}\p{M}\p{N} _'-]*[\p{L}\p{M}\p{N}])?$/u;
/** The longest label of a host name (RFC 1035, section 2.3.4). */
const HOSTNAME_BYTES_MAX = 63;

/** A host name without its domain. */
function hostLabel(name: string): string | undefined {
  const [label = ""] = name.split(".");
  if (!HOSTNAME.test(label) || Buffer.byteLength(label) > HOSTNAME_BYTES_MAX) return undefined;
  return label;
}

/** A lease as a file has it, unchecked. */
interface RawLease {
  readonly ip: string;
  /** The MAC address. Other values are skipped. */
  readonly link: string;
  readonly name?: string;
  readonly termS: number;
  /** Default: "active". */
  readonly state?: "active" | "ended";
}

/**
 * A text in quotation marks, which never has a line end; a comment; a sign; a word. The second mark
 * can be missing, because searching for it again from each character would take minutes.
 */
const TOKEN = /"((?:[^"\\\n]|\\.)*)"?|#.*|[{};]|[^\s{};"#]+/g;

/**
 * The blocks of ISC dhcpd's dhcpd.leases(5). They can have other blocks inside, such as
 * `on expiry { ... }`, and braces in quoted texts. Incomplete blocks are skipped.
 */
function parseIscLeases(text: string): readonly RawLease[] {
  return text.split(/^(?=lease\s)/m).flatMap((block) => parseBlock(block) ?? []);
}

function parseBlock(block: string): RawLease | undefined {
  const statements = statementsOf(block);
  const find = (...start: string[]) =>
    statements?.find((words) => start.every((word, at) => words[at] === word))?.slice(start.length);
  const [ip] = find("lease") ?? [];
  if (ip === undefined) return undefined;
  // OpenBSD's dhcpd writes no state for leases in use.
  const [state] = find("binding", "state") ?? (find("abandoned") ? [] : ["active"]);
  const terms = ["starts", "ends", "cltt"].map((word) => timeS(find(word) ?? []));
  return {
    ip,
    link: find("hardware", "ethernet")?.[0] ?? "",
    name: unescaped(find("client-hostname")?.[0] ?? ""),
    termS: Math.max(...terms),
    state: state === "active" ? "active" : "ended",
  };
}

/**
 * The head of a block and its statements as words, without those of inner blocks. Undefined if the
 * block has no end.
 */
function statementsOf(block: string): readonly (readonly string[])[] | undefined {
  const statements: string[][] = [];
  let words: string[] = [];
  let depth = 0;
  for (const [token, quoted] of block.matchAll(TOKEN)) {
    if (token.startsWith("#")) continue;
    if (quoted !== undefined) words.push(quoted);
    else if (!"{};".includes(token)) words.push(token);
    else {
      const isOwn = token === "{" ? depth === 0 : depth === 1;
      if (isOwn) statements.push(words);
      words = [];
      if (token !== ";") depth += token === "{" ? 1 : -1;
      if (depth === 0 && token === "}") return statements;
    }
  }
  return undefined;
}

/** `4 2026/11/19 10:00:00` or, with db-time-format local, `epoch 1795082400`. */
function timeS([day = "", date = "", time = ""]: readonly string[]): number {
  if (day === "epoch") return Number(date) || 0;
  return Date.parse(`${date.replaceAll("/", "-")}T${time}Z`) / 1_000 || 0;
}

/** Bytes that are no ASCII text are written as three octal digits. */
function unescaped(text: string): string {
  const latin = text.replace(/\\(?:([0-3][0-7]{2})|(.))/g, (_, octal?: string, sign?: string) =>
    octal === undefined ? (sign ?? "") : String.fromCharCode(Number.parseInt(octal, 8)),
  );
  const utf8 = Buffer.from(latin, "latin1").toString("utf8");
  // Older versions of Windows send names in Latin-1.
  return utf8.includes("\ufffd") ? latin : utf8;
}
