import type { Change } from "../../base/change.ts";
import { groupBy } from "../../base/group-by.ts";
import type { Millis } from "../../base/time/time.ts";
import type { CallingDevice, RequestSender } from "../../feature/caller.ts";
import type { ChangeAsker } from "../../feature/feature.ts";
import { instant, seconds } from "../../feature/fields.ts";
import { Refused } from "../../feature/operation.ts";
import type { NodeContext } from "../../mesh/node-context.ts";
import type { Replica } from "../../mesh/protocol/replica/replica.ts";
import type { DeviceReport } from "./device-report.ts";
import {
  byAge,
  claimsOf,
  currentAddresses,
  type DeviceSighting,
  deviceViews,
  presentForMs,
  sightings,
} from "./network.ts";
import { withRooms } from "./person-room.ts";
import { checkPhones, ownersByMac } from "./phones.ts";
import type { HostDocument, PersonDocument } from "./schemas.ts";
import { hostTable, phoneTable } from "./tables.ts";

/** The spans that decide who is in. */
export interface PresenceSpans {
  /** A person is away after no device was seen for this long. */
  readonly awayAfterMs: Millis;
  /** A device that was not seen for this long is forgotten. */
  readonly keepMs: Millis;
}

/** Everybody with a registered device, by name. */
export function personViews(
  replica: Replica,
  spans: PresenceSpans,
  { monotonicMs: nowMs, wallMs }: { readonly monotonicMs: Millis; readonly wallMs: Millis },
): readonly PersonDocument[] {
  const owners = ownersByMac(replica);
  const kept = [...sightings(replica, nowMs)].filter(({ ageMs }) => ageMs <= spans.keepMs);
  const addresses = currentAddresses(kept.flatMap(claimsOf));
  const seen = groupBy(kept, ({ mac }) => mac);
  const { awayAfterMs } = spans;
  return [...new Set(owners.values())].sort().map((person) => {
    const macs = [...owners].filter(([, owner]) => owner === person).map(([mac]) => mac);
    const devices = macs.sort().map((mac) => {
      const ip = addresses.get(mac)?.[0] ?? null;
      const [freshest] = byAge(seen.get(mac) ?? []);
      const shared = isSharedIn(seen.get(mac));
      const last_seen_s = freshest ? seconds(freshest.ageMs) : null;
      return { mac, ip, last_seen_s, ...(shared && { shared }) };
    });
    const own = macs.map((mac) => seen.get(mac) ?? []).filter((all) => !isSharedIn(all));
    const all = byAge(own.flat());
    const [latest] = all;
    const isIn = latest !== undefined && latest.ageMs <= awayAfterMs;
    const sinceAgeMs = isIn ? presentForMs(all, awayAfterMs) : latest?.ageMs;
    const since = sinceAgeMs === undefined ? null : instant(wallMs - sinceAgeMs);
    return { person, in: isIn, since, devices };
  });
}

function isSharedIn(reports: readonly DeviceSighting[] = []): boolean {
  return reports.some(({ isShared }) => isShared);
}

/** Why a MAC address can't be registered. */
export const SHARED_MAC =
  "several devices use this MAC address, for example behind a Wi-Fi repeater or a router: " +
  "connect the phone to the office's Wi-Fi directly, then register it";

/** Lists who is in, and which devices are on the network. */
export class People {
  /** The device that programs on this Pi stand for. Only the demo has one. */
  ownMachine = (): CallingDevice | undefined => undefined;

  constructor(
    private readonly context: NodeContext,
    private readonly devices: DeviceReport,
    private readonly spans: PresenceSpans,
  ) {}

  list(): readonly PersonDocument[] {
    const { replica, clock } = this.context;
    const now = { monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs() };
    return withRooms(personViews(replica, this.spans, now), this.context, this.spans.awayAfterMs);
  }

  /** Devices on the network, with their owners. */
  network(): readonly HostDocument[] {
    const { replica, clock } = this.context;
    const owners = ownersByMac(replica);
    return deviceViews(replica, this.spans.keepMs, clock.monotonicMs()).map(
      ({ hostname, ...device }) => {
        const person = owners.get(device.mac);
        // The report of a Pi that is off can still have the name of a phone that was removed.
        return person === undefined ? device : { ...device, person, ...(hostname && { hostname }) };
      },
    );
  }

  /** Throws `Refused` for registrations that the sender may not make, or that would not work. */
  check(changes: readonly Change[], asker: ChangeAsker): void {
    const { replica } = this.context;
    checkPhones(replica, changes, asker);
    for (const { key: mac, value } of phoneTable.writtenBy(changes)) {
      const isNew = value !== undefined && !ownersByMac(replica).has(mac);
      if (isNew && this.isShared(mac)) throw new Refused(409, SHARED_MAC);
    }
  }

  /** The device at a LAN address, from the neighbour tables. */
  caller(ip: string): CallingDevice | undefined {
    const { replica, clock } = this.context;
    const known = deviceViews(replica, this.spans.keepMs, clock.monotonicMs());
    // Only one device has an address.
    const mac = this.devices.macOf(ip) ?? known.find(({ ips }) => ips.includes(ip))?.mac;
    return mac === undefined ? undefined : this.callerAt(ip, mac);
  }

  /** The device that sent a request, if this node itself sees it on its own network. */
  async deviceOf({ from, ip }: RequestSender): Promise<CallingDevice | undefined> {
    if (from === "machine") return this.ownMachine();
    if (from !== "office" || ip === undefined) return undefined;
    const mac = await this.devices.nearMacOf(ip);
    return mac === undefined ? undefined : this.callerAt(ip, mac);
  }

  /** Whether an address is on a network of this Pi, and not behind a router. */
  isNear(ip: string): Promise<boolean> {
    return this.devices.isNear(ip);
  }

  private callerAt(ip: string, mac: string): CallingDevice {
    return { mac, ip, owner: ownersByMac(this.context.replica).get(mac) };
  }

  /** Whether several devices use a MAC address, so that nobody can register it. */
  isShared(mac: string): boolean {
    const { replica, clock } = this.context;
    if (this.devices.isShared(mac)) return true;
    const all = [...sightings(replica, clock.monotonicMs())];
    return all.some((one) => one.mac === mac && one.isShared && one.ageMs <= this.spans.keepMs);
  }
}

/**
 * The origins and keys of the reports that still have the host name of a device that is no longer
 * registered. The Pi that wrote such a report replaces it when it hears of that.
 */
export function reportsWithOldNames(replica: Replica): readonly string[] {
  return [...sightings(replica, 0)]
    .filter(({ mac, hostname }) => hostname !== undefined && !ownersByMac(replica).has(mac))
    .map(({ observer, mac }) => `${observer} ${hostTable.entryKey(mac)}`);
}
