import {
  type NeighbourEvent,
  type NeighbourListener,
  REFRESH_MS_MIN,
  type SeenDevice,
} from "../../../firmware-bridge/src/network/neighbour-watch.ts";
import type { NodeId } from "../../base/id.ts";
import type { Hash } from "../../base/rendezvous.ts";
import type { Check, Service } from "../../base/service.ts";
import { healthCheck } from "../../base/service.ts";
import { HOUR_MS, type Millis } from "../../base/time/time.ts";
import type { NodeContext } from "../../mesh/node-context.ts";
import { nodeRoom } from "../nodes/nodes.ts";
import { AddressDisputes } from "./address-disputes.ts";
import type { Neighbours } from "./neighbours.ts";
import { nextVersions, presentForMs } from "./network.ts";
import { ownersByMac } from "./phones.ts";
import { agedDevice, hostTable, phoneTable } from "./tables.ts";
import { isWitness, type OwnSighting, turnMs } from "./witnesses.ts";

export interface DeviceReportParts {
  /** Which devices to report to the mesh. */
  readonly record: "all" | "registered" | "none";
  /** A device that was not seen for this long has left. */
  readonly awayAfterMs: Millis;
  readonly hash: Hash;
  readonly neighbours: Pick<
    Neighbours,
    "watch" | "refresh" | "hostnameOf" | "isNear" | "problem" | "stop"
  >;
}

/** The text of the health check if there is no problem, by `neighbours.record`. */
const REPORTED = {
  all: "works",
  registered: 'neighbours.record is "registered", so only registered devices are shown',
  none: 'neighbours.record is "none", so no devices are shown',
} as const;

interface Seen {
  readonly addresses: readonly { readonly ip: string; readonly confirmedAtMs: Millis }[];
  readonly confirmedAtMs: Millis;
  readonly isShared: boolean;
}

/**
 * Another node takes over a device if its reports are older than this part of `away_after`. More
 * than the time between two reports, and soon enough that nobody counts as away.
 */
const LAG = 1 / 2;

/** Ten years. Another node can claim any number. */
const PRESENT_MS_MAX = 3_650 * 24 * HOUR_MS;

/**
 * Reports the devices that this node sees, as far as `neighbours.record` allows, and unless two
 * others already do (`witnesses.ts`).
 */
export class DeviceReport implements Service, NeighbourListener {
  /** All devices in the neighbour table, reported or not. Not shared with the mesh. */
  private readonly seen = new Map<string, Seen>();
  /** Devices with a change or new proof since the last poll. */
  private readonly changed = new Set<string>();
  private readonly disputes: AddressDisputes;
  /** Ends the wait for this node's turn to report devices. */
  private readonly cancels = new Set<() => void>();
  private hasForgotten = false;

  constructor(
    private readonly context: NodeContext,
    private readonly parts: DeviceReportParts,
  ) {
    this.disputes = new AddressDisputes(context);
  }

  /** Deletes reports that are no longer allowed, now and whenever registrations change. */
  start(): void {
    this.applyRegistrations();
    this.context.mesh.onEntries((entries) => {
      if (entries.some(({ key }) => phoneTable.isChangedBy(key))) {
        this.applyRegistrations();
        this.update();
      }
      const { self } = this.context;
      const isOthers = entries.some(({ key, origin }) => origin !== self && hostTable.has(key));
      if (isOthers) this.disputes.clearCache();
    });
    this.parts.neighbours.watch(this);
  }

  stop(): void {
    for (const cancel of this.cancels) cancel();
    this.parts.neighbours.stop();
  }

  checks(): readonly Check[] {
    const { neighbours, record } = this.parts;
    return [healthCheck("network", neighbours.problem(), REPORTED[record])];
  }

  report(event: NeighbourEvent): void {
    if (event.type === "seen") {
      this.remember(event);
      this.changed.add(event.mac);
      return;
    }
    this.seen.delete(event.mac);
    hostTable.delete(this.context, event.mac);
    this.hasForgotten = true;
  }

  /** Reports what changed, and wipes forgotten devices from the files, all at once. */
  polled(): void {
    this.update();
    // Only the log: devices leave often, and rewriting the file each time would wear out the card.
    if (this.hasForgotten) this.context.mesh.erase("log");
    this.hasForgotten = false;
  }

  /**
   * A confirmation of a device that was reported recently. Reported at once only if the mesh shows
   * a wrong address for it.
   */
  confirm(device: SeenDevice): void {
    this.remember(device);
    if (this.mayTell(device.mac) && this.disputes.has(device)) this.write(device.mac);
  }

  /** The MAC address that this node sees at an IP address. */
  macOf(ip: string): string | undefined {
    let found: string | undefined;
    let freshestMs = Number.NEGATIVE_INFINITY;
    for (const [mac, { addresses }] of this.seen) {
      const held = addresses.find((address) => address.ip === ip);
      if (held === undefined || held.confirmedAtMs <= freshestMs) continue;
      found = mac;
      freshestMs = held.confirmedAtMs;
    }
    return found;
  }

  isNear(ip: string): Promise<boolean> {
    return this.parts.neighbours.isNear(ip);
  }

  /** The MAC address at an IP address of this machine's own network. */
  async nearMacOf(ip: string): Promise<string | undefined> {
    if (this.parts.record === "none" || !(await this.isNear(ip))) return undefined;
    await this.parts.neighbours.refresh();
    if (this.macOf(ip) === undefined) {
      // The device may be newer than the last poll, and the next poll has to wait a moment.
      await new Promise<void>((resolve) => this.context.timers.set(REFRESH_MS_MIN, resolve));
      await this.parts.neighbours.refresh();
    }
    return this.macOf(ip);
  }

  /** Whether several devices use a MAC address, as far as this node sees. */
  isShared(mac: string): boolean {
    return this.seen.get(mac)?.isShared === true;
  }

  /** Follows a change of `neighbours.record`. */
  applyPrivacy(): void {
    if (this.parts.record === "none") this.seen.clear();
    this.applyRegistrations();
    this.update();
  }

  private remember({ mac, addresses, confirmedMs, isShared = false }: SeenDevice): void {
    if (this.parts.record === "none") return;
    const nowMs = this.context.clock.monotonicMs();
    this.seen.set(mac, {
      addresses: addresses.map(({ ip, confirmedMs: agoMs }) => ({
        ip,
        confirmedAtMs: nowMs - agoMs,
      })),
      confirmedAtMs: nowMs - confirmedMs,
      isShared,
    });
  }

  private applyRegistrations(): void {
    this.updateHostnames();
    const late = [...this.reported().keys()].filter((mac) => !this.mayTell(mac));
    for (const mac of late) hostTable.delete(this.context, mac);
    if (late.length > 0) this.context.mesh.erase("file");
  }

  /**
   * Reports the devices of which this node is a witness: changes of those that it reports already
   * at once, others when it is its turn. Withdraws the others.
   */
  private update(): void {
    this.disputes.clearCache();
    const reported = this.reported();
    const waiting = new Map<Millis, string[]>();
    const { self, replica } = this.context;
    const nodes = [...replica.origins()].length;
    for (const mac of new Set([...reported.keys(), ...this.seen.keys()])) {
      if (!this.mayTell(mac)) continue;
      const isNeeded = this.isNeeded(mac);
      if (!reported.has(mac)) {
        const afterMs = isNeeded ? turnMs(mac, self, nodes, this.parts.hash) : undefined;
        if (afterMs !== undefined) waiting.set(afterMs, [...(waiting.get(afterMs) ?? []), mac]);
      } else if (!isNeeded) hostTable.delete(this.context, mac);
      else if (this.changed.has(mac)) this.write(mac);
    }
    this.changed.clear();
    for (const [afterMs, macs] of waiting) this.reportAfter(afterMs, macs);
    this.disputes.clearCache();
  }

  /** Reports devices that others have not reported until then. */
  private reportAfter(afterMs: Millis, macs: readonly string[]): void {
    const report = () => {
      const reported = this.reported();
      for (const mac of macs) {
        if (!reported.has(mac) && this.mayTell(mac) && this.isNeeded(mac)) this.write(mac);
      }
    };
    if (afterMs === 0) return report();
    const cancel = this.context.timers.set(afterMs, () => {
      this.cancels.delete(cancel);
      report();
    });
    this.cancels.add(cancel);
  }

  private isNeeded(mac: string): boolean {
    const { self, replica } = this.context;
    const { hash, awayAfterMs } = this.parts;
    const others = this.disputes.reports(mac).filter(({ observer }) => observer !== self);
    const own = this.ownSighting(mac);
    const roomOf = (node: NodeId) => nodeRoom(replica, node);
    return own !== undefined && isWitness(own, others, { lagMs: awayAfterMs * LAG, hash, roomOf });
  }

  /** The device as this node sees it now, or else its last report. */
  private ownSighting(mac: string): OwnSighting | undefined {
    const { self, clock } = this.context;
    const stored = this.disputes.reports(mac).find(({ observer }) => observer === self);
    const seen = this.seen.get(mac);
    if (seen === undefined) return stored && { ...stored, isReported: true };
    const nowMs = clock.monotonicMs();
    const versions = new Map(stored?.addresses.map(({ ip, version }) => [ip, version]));
    const ageMs = nowMs - seen.confirmedAtMs;
    return {
      mac,
      observer: self,
      addresses: seen.addresses.map(({ ip, confirmedAtMs }) => ({
        ip,
        ageMs: nowMs - confirmedAtMs,
        version: versions.get(ip) ?? 0,
      })),
      ageMs,
      presentMs: stored === undefined ? 0 : Math.max(0, stored.ageMs + stored.presentMs - ageMs),
      hostname: this.hostnameOf(mac),
      isShared: seen.isShared,
      isReported: stored !== undefined,
    };
  }

  /** Host names often contain people's names, so only registered devices get one. */
  private hostnameOf(mac: string): string | undefined {
    return this.isRegistered(mac) ? this.parts.neighbours.hostnameOf(mac) : undefined;
  }

  /** Updates the host name in the reports of devices that were registered or unregistered. */
  private updateHostnames(): void {
    const { mesh, clock } = this.context;
    const nowMs = clock.monotonicMs();
    let dropped = 0;
    for (const [mac, { value, heardMs }] of this.reported()) {
      const before = value.hostname;
      const hostname = this.isRegistered(mac) ? (this.hostnameOf(mac) ?? before) : undefined;
      if (hostname === before) continue;
      const report = agedDevice(value, Math.floor(nowMs - heardMs));
      hostTable.set(this.context, mac, { ...report, hostname });
      if (hostname === undefined) dropped += 1;
    }
    if (dropped > 0) mesh.erase("file");
  }

  /** This node's reports, by MAC. */
  private reported() {
    const { replica, self } = this.context;
    return new Map(hostTable.rowsIn(replica.state(self)).map((row) => [row.key, row]));
  }

  private mayTell(mac: string): boolean {
    const { record } = this.parts;
    return record === "all" || (record === "registered" && this.isRegistered(mac));
  }

  private isRegistered(mac: string): boolean {
    return ownersByMac(this.context.replica).has(mac);
  }

  private write(mac: string): void {
    const device = this.seen.get(mac);
    if (device === undefined) return;
    const { clock, self } = this.context;
    const ago = (atMs: Millis) => Math.floor(Math.max(0, clock.monotonicMs() - atMs));
    const confirmedMs = ago(device.confirmedAtMs);
    const addresses = device.addresses.map(({ ip, confirmedAtMs }) => ({
      ip,
      ageMs: ago(confirmedAtMs),
    }));
    const versions = nextVersions({ mac, observer: self }, addresses, this.disputes.claims());
    hostTable.set(this.context, mac, {
      ips: addresses.map(({ ip }) => ip),
      confirmedMs,
      presentMs: this.presentMs(mac, confirmedMs),
      proofs: { agesMs: addresses.map(({ ageMs }) => ageMs), versions: [...versions] },
      hostname: this.hostnameOf(mac),
      shared: device.isShared ? 1 : undefined,
    });
  }

  /** How long the device has been present. Includes the time before this node reported it. */
  private presentMs(mac: string, confirmedMs: Millis): Millis {
    const spans = [{ ageMs: confirmedMs, presentMs: 0 }, ...this.disputes.reports(mac)];
    const presentMs = presentForMs(spans, this.parts.awayAfterMs) - confirmedMs;
    return Math.floor(Math.min(presentMs, PRESENT_MS_MAX));
  }
}
