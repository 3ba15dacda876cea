import { open, readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import type { Log } from "../../../src/base/log.ts";
import { setNewest } from "../../../src/base/set-newest.ts";
import type { Clock, Millis } from "../../../src/base/time/time.ts";
import { type Lease, parseLeases } from "./dhcp-leases.ts";
import { LEASED, type Neighbour } from "./neighbour.ts";

/** A place where a DHCP server stores its leases. */
export interface LeasePlace {
  /** A file, or a folder of them. */
  readonly path: string;
  readonly names?: RegExp;
}

/** The places of the DHCP servers in Debian and Pi-hole. */
const LEASE_PLACES: readonly LeasePlace[] = [
  { path: "/var/lib/misc", names: /^dnsmasq[\w.-]*\.leases$/ },
  { path: "/etc/pihole/dhcp.leases" },
  { path: "/var/lib/NetworkManager", names: /^dnsmasq-[\w.-]+\.leases$/ },
  { path: "/var/lib/dhcp/dhcpd.leases" },
  { path: "/var/lib/systemd/network/dhcp-server-lease", names: /./ },
];

export function leasePlaces(configured: readonly string[]): readonly LeasePlace[] {
  return [...LEASE_PLACES, ...configured.map((path) => ({ path }))];
}

/** The file of ISC dhcpd grows until it is rewritten. The newest leases are at the end. A guess. */
const FILE_BYTES_MAX = 1024 * 1024;
/** One file for each interface with a DHCP server. A guess. */
const FILES_PER_FOLDER_MAX = 16;
/** A smaller change of the expiry is a rounding difference, no renewal. A guess. */
const RENEWED_S_MIN = 5;
/**
 * Number of expiry times to remember, also of leases that are missing in a half-written file. They
 * would otherwise look renewed in the next read. A guess.
 */
const TERMS_COUNT_MAX = 8_192;

interface ReadFile {
  readonly mtimeMs: number;
  readonly size: number;
  readonly leases: readonly Lease[];
}

/**
 * The leases of the DHCP servers on this machine.
 *
 * A lease renewed between two reads proves that the device was there. Any other lease gives only
 * the device's name, because leases last for hours after a device has left.
 */
export class LeaseFiles {
  private readonly files = new Map<string, ReadFile>();
  /** The last known expiry of each lease, by file, MAC and IP. */
  private readonly terms = new Map<string, number>();
  private readonly renewedAtMs = new Map<string, Millis>();

  constructor(
    private readonly clock: Clock,
    private readonly log: Log,
    private readonly places: readonly LeasePlace[],
  ) {}

  /** Reads changed files. Returns the devices whose leases were renewed since the start. */
  async read(): Promise<readonly Neighbour[]> {
    for (const path of await leaseFilesOf(this.places)) await this.readFile(path);
    const nowMs = this.clock.monotonicMs();
    return this.leases().flatMap(({ mac, ip }) => {
      const atMs = this.renewedAtMs.get(`${mac} ${ip}`);
      if (atMs === undefined) return [];
      return { mac, ip, interface: LEASED, confirmedMs: nowMs - atMs };
    });
  }

  /** The host name in the device's newest lease. */
  hostnameOf(mac: string): string | undefined {
    const named = this.leases().filter((one) => one.mac === mac && one.hostname !== undefined);
    return named.sort((left, right) => right.termS - left.termS)[0]?.hostname;
  }

  private leases(): readonly Lease[] {
    return [...this.files.values()].flatMap(({ leases }) => leases);
  }

  private async readFile(path: string): Promise<void> {
    try {
      const { mtimeMs, size } = await stat(path);
      const known = this.files.get(path);
      if (known?.mtimeMs === mtimeMs && known.size === size) return;
      const leases = parseLeases(await tail(path));
      for (const lease of leases) this.compare(path, lease);
      this.files.set(path, { mtimeMs, size, leases });
    } catch (error) {
      const { code = "unknown reason" } = error as NodeJS.ErrnoException;
      this.files.delete(path);
      if (code === "ENOENT" || code === "ENOTDIR") return;
      this.log.write("warn", "DHCP leases not read", { code });
    }
  }

  /** Leases in the first read of a file can be hours old, so they are no renewals. */
  private compare(path: string, { mac, ip, termS }: Lease): void {
    const name = `${path} ${mac} ${ip}`;
    const before = this.terms.get(name);
    setNewest(this.terms, name, termS, TERMS_COUNT_MAX);
    const isNew = before === undefined ? this.files.has(path) : termS - before >= RENEWED_S_MIN;
    if (isNew)
      setNewest(this.renewedAtMs, `${mac} ${ip}`, this.clock.monotonicMs(), TERMS_COUNT_MAX);
  }
}

/** All lease files. Some may not exist. */
async function leaseFilesOf(places: readonly LeasePlace[]): Promise<readonly string[]> {
  const all = places.map(async ({ path, names }) => {
    if (names === undefined) return [path];
    const found = await readdir(path).catch(() => []);
    const chosen = found
      .filter((name) => names.test(name))
      .sort()
      .slice(0, FILES_PER_FOLDER_MAX);
    return chosen.map((name) => join(path, name));
  });
  return (await Promise.all(all)).flat();
}

/** The last FILE_BYTES_MAX of a file that can grow while it is read. */
async function tail(path: string): Promise<Uint8Array> {
  const file = await open(path, "r");
  try {
    const { size } = await file.stat();
    const length = Math.min(size, FILE_BYTES_MAX);
    const { buffer, bytesRead } = await file.read({
      buffer: Buffer.alloc(length),
      position: size - length,
    });
    const end = buffer.subarray(0, bytesRead);
    // The first line of a longer file is cut.
    return length === size ? end : end.subarray(end.indexOf("\n") + 1);
  } finally {
    await file.close();
  }
}
