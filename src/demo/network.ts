// Simulates the demo office's network. The Pis scan it as they would a real one, but no packets are
// sent. All addresses come from the ranges reserved for documentation (RFC 5737, RFC 7042), except
// that some MAC addresses have the bit set that marks them as private.

import { DAY_MS, HOUR_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { Neighbour } from "#firmware-bridge/network/arp-table";
import type { LocalNetworks, OwnAddress } from "#firmware-bridge/network/port";
import type { NodeContext } from "#mesh/node-context";
import { addressCount } from "#office/network/scan/arp-sweep";
import { firstSeenTable, hostTable, subnetTable } from "#office/network/tables";
import { OfficeDay } from "./office-day.ts";
import type { OfficePlan } from "./offices/plan.ts";
import { OFFICES, type OfficeSize } from "./offices/sizes.ts";
import type { RecordingDocument } from "./schemas.ts";

const SUBNET = "192.0.2.0/24";
const INTERFACE = "demo0";
/**
 * How often a phone or laptop sends mDNS. Real ones do so when they join, and rarely afterwards.
 */
const ANNOUNCE_MS = 5 * SECOND_MS;

export interface DemoHost {
  readonly mac: string;
  readonly ip: string;
  readonly maker?: string;
  readonly mdnsName?: string;
  /** The index of the person who carries this host, and takes it home. */
  readonly owner?: number | undefined;
}

/** Creates a host whose addresses both end in `lastByte`. With no maker, its MAC is private. */
function hostAt(lastByte: number, maker?: string): DemoHost {
  const ip = `192.0.2.${lastByte}`;
  const end = `00:5e:00:53:${lastByte.toString(16).padStart(2, "0")}`;
  return maker === undefined ? { mac: `02:${end}`, ip } : { mac: `00:${end}`, ip, maker };
}

const ROUTER = hostAt(1, "AVM GmbH");
export const PRINTER = hostAt(2, "Brother Industries, LTD.");
export const SCREEN = hostAt(3, "LG Electronics");
/** Equipment that nobody has named yet. */
const UNNAMED_HOSTS = [
  hostAt(4, "Ubiquiti Inc"),
  { ...hostAt(5, "Synology Incorporated"), mdnsName: "DiskStation.local" },
  hostAt(6, "Sonos, Inc."),
  hostAt(7, "Dell Inc."),
];
/** Somebody plugged in this camera shortly before the demo started. */
const NEWCOMER = { ...hostAt(9, "Reolink Innovation Limited"), mdnsName: "Reolink-E1.local" };
const FIRST_SEEN_AGO_MS = { newcomer: 3 * HOUR_MS, others: 60 * DAY_MS };
/** The phone that stands for the person who is trying the demo. */
export const VISITOR = hostAt(10);

const PHONE_MAKERS = ["Apple, Inc.", undefined, "Samsung Electronics Co.,Ltd"];

/** Returns a phone for each of an office's people, in the same order. */
export function phonesOf({ people }: OfficePlan) {
  return people.map(({ name }, owner) => {
    // Three in five phones get no maker from this list, and so have a private MAC address.
    return { person: name, owner, ...hostAt(11 + owner, PHONE_MAKERS[owner % 5]) };
  });
}

/** Returns the phones and the office's other hosts, whose addresses skip the range of the Pis. */
function plannedHosts(office: OfficePlan): readonly DemoHost[] {
  const further = office.hosts.map(({ name, maker, owner }, index) => {
    // The first 40 hosts get .61 to .100. The Pis start at .101, so the rest continue at .140.
    const number = index < 40 ? 61 + index : 100 + index;
    return { ...hostAt(number, maker), mdnsName: `${name}.local`, owner };
  });
  return [...phonesOf(office), ...further];
}

function allHosts({ size, piCount }: NetworkPlan): readonly DemoHost[] {
  const pis = Array.from({ length: piCount }, (_, number) => piAt(number));
  const fixed = [ROUTER, VISITOR, PRINTER, SCREEN, NEWCOMER, ...UNNAMED_HOSTS];
  return [...fixed, ...pis, ...plannedHosts(OFFICES[size])];
}

function piAt(number: number): DemoHost {
  return hostAt(101 + number, "Raspberry Pi Trading Ltd");
}

/** Everything that a Pi needs in order to simulate the same network as the other Pis. */
export interface NetworkPlan {
  /** When the demo started, by the wall clock. */
  readonly startMs: Millis;
  readonly size: OfficeSize;
  readonly piCount: number;
  /** This Pi's index, starting at 0. */
  readonly piNumber: number;
  /** Set if the demo plays a recording. */
  readonly recording?: RecordingDocument | undefined;
}

/** Fills a Pi's tables of hosts and subnets, as if it had been running for weeks. */
export function rememberHosts(context: NodeContext, plan: NetworkPlan): void {
  const day = new OfficeDay(plan.startMs, OFFICES[plan.size]);
  const nowMs = Math.round(context.clock.wallMs());
  const firstSeenMs = (mac: string) =>
    plan.startMs - FIRST_SEEN_AGO_MS[mac === NEWCOMER.mac ? "newcomer" : "others"];

  for (const { mac, ip, maker, mdnsName, owner } of [
    NEWCOMER,
    ...UNNAMED_HOSTS,
    ...plannedHosts(day.office),
  ]) {
    const always = { sinceMs: firstSeenMs(mac), untilMs: undefined };
    const { sinceMs, untilMs } = owner === undefined ? always : day.lastStay(owner, nowMs);
    const state = untilMs === undefined ? ("here" as const) : ("gone" as const);
    const stay = { sinceWallMs: sinceMs, seenWallMs: untilMs ?? nowMs };
    const name = mdnsName?.split(".")[0];
    const foundName = name === undefined ? undefined : { name, source: "mdns" as const };
    const row = { state, ips: [ip], version: 1, maker, foundName, ...stay };
    hostTable.set(context, { mac, subnet: SUBNET }, row);
  }

  // The first scan takes minutes, and an office that has run for weeks has long finished it.
  subnetTable.set(context, SUBNET, { role: "left", macs: [], sweptUpTo: addressCount(SUBNET) });

  // Only the first Pi records when hosts were first seen. The others get that by replication.
  if (plan.piNumber > 0) return;

  const lastDay = Math.floor(nowMs / DAY_MS);
  const ids = [SUBNET, ...allHosts(plan).map(({ mac }) => mac)];
  // The table has a row for the subnets, and groups hosts by the last digit of their MAC address.
  for (const [group, groupIds] of Map.groupBy(ids, (id) =>
    id === SUBNET ? "subnets" : id.slice(-1),
  )) {
    const sightings = groupIds.map((id) => ({ id, firstWallMs: firstSeenMs(id), lastDay }));
    firstSeenTable.set(context, group, { sightings });
  }
}

/** The network as one Pi sees it. Its neighbour table only contains hosts that it has probed. */
export class DemoNetworks implements LocalNetworks {
  private readonly day: OfficeDay;
  private readonly ownAddress: OwnAddress;
  /** The hosts that talk to this Pi all the time, so that their entries are always fresh. */
  private readonly talkers: readonly DemoHost[];
  private readonly hosts: readonly DemoHost[];
  private readonly answeredAtMs = new Map<DemoHost, Millis>();
  private readonly wallMs: () => Millis;

  constructor(plan: NetworkPlan, wallMs: () => Millis) {
    this.wallMs = wallMs;
    const { startMs, size, piCount, piNumber } = plan;
    const { mac, ip } = piAt(piNumber);
    const pis = Array.from({ length: piCount }, (_, number) => piAt(number));
    this.day = new OfficeDay(startMs, OFFICES[size]);
    this.ownAddress = { interface: INTERFACE, mac, ip, subnet: SUBNET };
    this.talkers = [ROUTER, VISITOR, ...pis.filter((pi) => pi.ip !== ip)];
    this.hosts = allHosts(plan);

    // The hosts are known from the start, as in an office that has run for weeks.
    for (const host of this.hosts) this.ask(host.ip);
  }

  addresses(): readonly OwnAddress[] {
    return [this.ownAddress];
  }

  async neighbours(): Promise<readonly Neighbour[]> {
    for (const { ip } of this.talkers) this.ask(ip);

    const nowMs = this.wallMs();
    return [...this.answeredAtMs].map(([{ mac, ip }, atMs]) => {
      return { mac, ip, interface: INTERFACE, confirmedMs: Math.max(0, nowMs - atMs) };
    });
  }

  async routers(): Promise<readonly string[]> {
    return [ROUTER.ip];
  }

  async routerMac(): Promise<string> {
    return ROUTER.mac;
  }

  /** Probes an address, and records in the neighbour table whether its host answered. */
  ask(ip: string): void {
    const host = this.hosts.find((candidate) => candidate.ip === ip);
    if (host === undefined || ip === this.ownAddress.ip) return;

    // Like the kernel, drop a host that doesn't answer. This is how the scan learns that it's gone.
    if (this.isOwnerAway(host)) this.answeredAtMs.delete(host);
    else this.answeredAtMs.set(host, this.wallMs());
  }

  /** Regularly reports the phones and laptops that are in. Returns a function that stops this. */
  listen(_at: OwnAddress, onSender: (ip: string) => void): () => void {
    const carried = this.hosts.filter(({ owner }) => owner !== undefined);
    const timer = setInterval(() => {
      for (const host of carried) if (!this.isOwnerAway(host)) onSender(host.ip);
    }, ANNOUNCE_MS);
    return () => clearInterval(timer);
  }

  nameServers(): readonly string[] {
    return [];
  }

  async reverseName(ip: string): Promise<string | undefined> {
    return this.hosts.find((host) => host.ip === ip)?.mdnsName;
  }

  async makerOf(mac: string): Promise<string | undefined> {
    return this.hosts.find((host) => host.mac === mac)?.maker;
  }

  private isOwnerAway({ owner }: DemoHost): boolean {
    return owner !== undefined && this.day.places(this.wallMs())[owner] === undefined;
  }
}
