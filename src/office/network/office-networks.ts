// Decides which networks belong to the office. Visitor access, scanning, the network map, device
// discovery and the filter for requests from the Internet all use this definition.
//
// An installed Pi stays in the office, so every network that it is plugged into counts. Any other
// node may be a laptop that someone opens in a café. For such a node, two kinds of network count:
// its home networks, in which it first ran, and networks that another node of the office is in.
// Many networks use the same address range, so the MAC address of the router has to match too.
//
// VPNs never count automatically. An administrator can add them to `access.networks`, like any
// other network behind a router.

import { isInSubnet, isIpv4, isLinkLocal } from "#base/ip";
import { type Fault, fault } from "#base/problems/fault";
import type { Service } from "#base/service";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import type { LocalNetworks, OwnAddress } from "#firmware-bridge/network/port";
import { ONLY } from "#mesh/tables/keys";
import { unreachedNodes } from "../nodes/contact.ts";
import { membersBySubnet } from "./coverage.ts";
import { VIRTUAL_ROUTER } from "./scan/known-host.ts";
import { type OwnSubnet, ownSubnets, sourceFor } from "./scan/own-subnets.ts";
import { HOME_NETWORKS_MAX, type HomeNetwork, homeNetworksTable } from "./tables.ts";

/** How often a node that is not installed checks which networks it is in. */
const CHECK_MS = 5 * SECOND_MS;
/** The scan requests a check before each step. A result up to this old is reused. */
const FRESH_MS = SECOND_MS;

/** A network that this machine is connected to now. `main` is its preferred address there. */
interface Attachment extends OwnSubnet {
  /** Undefined if the network has no IPv4 router, or if the router does not answer. */
  readonly routerMac: string | undefined;
  readonly hasRouter: boolean;
}

export class OfficeNetworks implements Service {
  /** This machine's networks without those that are outside the office. */
  readonly local: LocalNetworks;
  /** The home networks, or undefined until they are chosen. Until then, every network counts. */
  private homes: readonly HomeNetwork[] | undefined;
  private areHomesSaved = false;
  /**
   * This machine's addresses when it chose its home networks. While they stay the same, we assume
   * that it hasn't moved, so a router that appears late belongs to its home. Cleared once they
   * change.
   */
  private addressesWhenChosen: string | undefined;
  /** The keys of the addresses that the last check found to be in the office. */
  private officeAddressKeys: ReadonlySet<string> = new Set();
  private attachments: readonly Attachment[] = [];
  /** The keys of this machine's addresses at the last check, joined by commas, and its time. */
  private lastCheck = { addresses: "", atMs: -Infinity as Millis };
  private checking: Promise<void> | undefined;
  private isRunning = false;
  private readonly listeners: (() => void)[] = [];
  private readonly context: FeatureContext;
  private readonly machine: LocalNetworks;
  readonly listedSubnets: () => readonly string[];

  /** `listedSubnets` returns the office's `access.networks`. */
  constructor(
    context: FeatureContext,
    machine: LocalNetworks,
    listedSubnets: () => readonly string[],
  ) {
    this.context = context;
    this.machine = machine;
    this.listedSubnets = listedSubnets;
    const { replica, self, config } = context;
    // With `up --trust-network`, the saved homes are ignored, so the current networks replace them.
    if (!config.trustsNetwork) this.homes = homeNetworksTable.get(replica, self, ONLY)?.networks;
    this.areHomesSaved = this.homes !== undefined;
    this.local = config.isInstalled ? machine : this.restrictToOffice();
  }

  async start(): Promise<void> {
    if (this.context.config.isInstalled) return;

    this.isRunning = true;
    this.context.mesh.every(CHECK_MS, () => void this.check());
    await this.check();
    this.saveHomes();
  }

  stop(): void {
    this.isRunning = false;
  }

  faults(): readonly Fault[] {
    return this.isAway() || this.hasLeft() ? [fault("outside-office")] : [];
  }

  /** Calls `listener` when a node that is not installed enters or leaves an office network. */
  onChange(listener: () => void): void {
    this.listeners.push(listener);
  }

  /**
   * Whether an address is in an office network that this machine is directly connected to. The
   * router's own address does not count, because it can forward requests from other networks.
   */
  async isNear(ip: string): Promise<boolean> {
    if ((await this.machine.routers()).includes(ip)) return false;

    await this.checkNow();
    if (isLinkLocal(ip)) return this.trustsLinkLocal();
    return this.local
      .addresses()
      .some((address) => isLan(address) && isInSubnet(ip, address.subnet));
  }

  /** Whether an address is in `access.networks`. Always false while away from the office. */
  isListed(ip: string): boolean {
    return this.listedSubnets().some((subnet) => isInSubnet(ip, subnet)) && !this.isAway();
  }

  /** Whether an address is another host's, in a connected network that isn't the office's. */
  isOutside(ip: string): boolean {
    const outside = this.outsideAddresses();
    const isOwn = outside.some((address) => address.ip === ip);
    return !isOwn && outside.some(({ subnet }) => isInSubnet(ip, subnet));
  }

  /**
   * Whether this machine is only connected to networks outside the office. A network without a
   * router, such as a virtual machine's, travels with a laptop, so it only counts if there is no
   * other.
   */
  isAway(): boolean {
    const routed = this.attachments.filter(({ hasRouter }) => hasRouter);
    const relevant = routed.length > 0 ? routed : this.attachments;
    return (
      relevant.length > 0 && !relevant.some(({ main }) => this.officeAddressKeys.has(keyOf(main)))
    );
  }

  /**
   * Whether this node has left its office, which means that it is in none of the office's networks
   * and can't reach any other node. Having no network at all counts too, because the next one may be
   * outside the office.
   */
  hasLeft(): boolean {
    if (this.context.config.isInstalled || this.homes === undefined) return false;
    if (this.attachments.length > 0 && !this.isAway()) return false;

    const { replica, self, clock } = this.context;
    const otherNodeCount = [...replica.origins()].filter(({ origin }) => origin !== self).length;
    return unreachedNodes(replica, self, clock.monotonicMs()).length >= otherNodeCount;
  }

  /** A link-local address could be in any connected network, so all must be the office's. */
  private trustsLinkLocal(): boolean {
    if (this.context.config.isInstalled || this.homes === undefined) return true;
    return this.officeAddressKeys.size > 0 && this.outsideAddresses().length === 0;
  }

  private outsideAddresses(): readonly OwnAddress[] {
    const connected = this.attachments.flatMap(({ addresses }) => addresses);
    return connected.filter((address) => !this.officeAddressKeys.has(keyOf(address)));
  }

  /** Wraps the machine's networks, hiding each address until a check finds it in the office. */
  private restrictToOffice(): LocalNetworks {
    const { machine } = this;
    return {
      addresses: () => {
        const current = machine.addresses();
        void this.check(current);
        return current.filter((address) => this.officeAddressKeys.has(keyOf(address)));
      },
      neighbours: async () => {
        const table = await machine.neighbours();
        // The machine may have moved just before it read the table.
        await this.checkNow();
        return table;
      },
      routers: () => machine.routers(),
      routerMac: (ip, from) => machine.routerMac(ip, from),
      ask: (ip, from) => machine.ask(ip, from),
      listen: (address, onSender) => machine.listen(address, onSender),
      nameServers: () => machine.nameServers(),
      reverseName: (ip, server) => machine.reverseName(ip, server),
      makerOf: (mac) => machine.makerOf(mac),
    };
  }

  /** Like `check`, but never reuses a result that was read before this call. */
  private async checkNow(): Promise<void> {
    await this.checking;
    this.lastCheck = { ...this.lastCheck, atMs: -Infinity };
    await this.check();
  }

  /** Finds out which networks belong to the office, unless a recent check still applies. */
  private async check(knownAddresses?: readonly OwnAddress[]): Promise<void> {
    if (this.context.config.isInstalled) return;
    if (this.checking !== undefined) return this.checking;

    const addresses = (knownAddresses ?? this.machine.addresses()).filter(isLan);
    const current = addresses.map(keyOf).join();
    const atMs = this.context.clock.monotonicMs();
    if (current === this.lastCheck.addresses && atMs - this.lastCheck.atMs < FRESH_MS) return;

    this.checking = this.findAttachments(addresses).then((attachments) => {
      this.checking = undefined;
      this.lastCheck = { addresses: current, atMs };
      this.attachments = attachments;
      this.chooseHomes(attachments);
      this.setOfficeAttachments(
        attachments.filter((attachment) => this.belongsToOffice(attachment)),
      );
    });
    return this.checking;
  }

  private async findAttachments(addresses: readonly OwnAddress[]): Promise<readonly Attachment[]> {
    const routers = (await this.machine.routers()).filter(isIpv4);
    const attachments = ownSubnets(addresses).map(async (ownSubnet) => {
      const router = routers.find((ip) => sourceFor(ip, ownSubnet) !== undefined);
      if (router === undefined) return { ...ownSubnet, routerMac: undefined, hasRouter: false };

      // Keep the router's last known MAC address, because it is silent for a minute if it restarts.
      const before = this.attachments.find(({ main }) => keyOf(main) === keyOf(ownSubnet.main));
      const routerMac = (await this.machine.routerMac(router, ownSubnet.main)) ?? before?.routerMac;
      return { ...ownSubnet, routerMac, hasRouter: true };
    });
    return Promise.all(attachments);
  }

  /** Makes the current networks this node's home networks, if it has none yet. */
  private chooseHomes(attachments: readonly Attachment[]): void {
    const { addresses } = this.lastCheck;
    if (this.homes === undefined && attachments.length > 0 && this.knowsOffice()) {
      this.homes = attachments.map(({ subnet, routerMac }) => ({ subnet, routerMac }));
      this.addressesWhenChosen = addresses;
    }

    if (this.addressesWhenChosen === addresses) this.addLateRouters(attachments);
    else this.addressesWhenChosen = undefined;
    this.saveHomes();
  }

  /** Adds missing routers to the home networks. After a power cut, a router can start late. */
  private addLateRouters(attachments: readonly Attachment[]): void {
    this.homes = this.homes?.map((home) => {
      const routerMac = attachments.find(({ subnet }) => subnet === home.subnet)?.routerMac;
      if (home.routerMac !== undefined || routerMac === undefined) return home;

      this.areHomesSaved = false;
      return { ...home, routerMac };
    });
  }

  /**
   * Whether this node founded the office, or has heard from another node. Otherwise it could be
   * anywhere, so it doesn't choose its home networks yet. That is safe, as it has no data to
   * protect.
   */
  private knowsOffice(): boolean {
    const { replica, self, joinedAs } = this.context;

    // A node's rank is its position in the order of joining, so the founder has rank 0.
    const isFounder = (joinedAs(self)?.rank ?? 0) === 0;
    return isFounder || [...replica.origins()].some(({ origin }) => origin !== self);
  }

  private saveHomes(): void {
    if (!this.isRunning || this.areHomesSaved || this.homes === undefined) return;

    const networks = this.homes.slice(0, HOME_NETWORKS_MAX);
    this.areHomesSaved = homeNetworksTable.set(this.context, ONLY, { networks }).ok;
  }

  private belongsToOffice(attachment: Attachment): boolean {
    if (this.homes === undefined) return true;
    if (this.homes.some((home) => isSameNetwork(home, attachment))) return true;

    // Otherwise, another node must have reported the same subnet and router. A virtual MAC address,
    // which routers with failover use, proves nothing, because other networks have the same one.
    const { subnet, routerMac } = attachment;
    if (routerMac === undefined || VIRTUAL_ROUTER.test(routerMac)) return false;

    const { replica, self } = this.context;
    const members = membersBySubnet(replica).get(subnet) ?? [];
    return members.some(
      (member) => member.pi !== self && member.role !== "left" && member.routerMac === routerMac,
    );
  }

  private setOfficeAttachments(attachments: readonly Attachment[]): void {
    const officeAddressKeys = attachments.flatMap(({ addresses }) => addresses.map(keyOf));
    if (officeAddressKeys.join() === [...this.officeAddressKeys].join()) return;

    this.officeAddressKeys = new Set(officeAddressKeys);
    if (this.isRunning) for (const listener of this.listeners) listener();
  }
}

/** Compares the subnet and the router. An IPv6 prefix is unique, so it is enough by itself. */
function isSameNetwork(home: HomeNetwork, { addresses, routerMac }: Attachment): boolean {
  if (!addresses.some(({ subnet }) => subnet === home.subnet)) return false;
  return !isIpv4(home.subnet) || home.routerMac === routerMac;
}

/** Tells a local network from a VPN, whose interface has no MAC address. */
function isLan({ mac }: OwnAddress): boolean {
  return mac !== undefined;
}

function keyOf(address: OwnAddress): string {
  return `${address.interface} ${address.ip} ${address.subnet}`;
}
