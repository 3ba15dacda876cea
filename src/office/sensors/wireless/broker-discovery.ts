// Discovers the devices that are announced on the office's MQTT broker. One Pi does this for the
// whole office, and only during a scan that someone has requested.
//
// An offer is a sensor or an actuator that an announced device provides. It only has `settings` if
// Watercooler can use it.

import type { NodeId } from "#base/id";
import { limitFault } from "#base/problems/fault";
import { rendezvous } from "#base/rendezvous";
import type { MqttDiscovery } from "#firmware-bridge/mqtt/discovery";
import {
  type DetectedDevice,
  DISCOVERED_MAX,
  type DiscoveredDevice,
  idOfDiscovered,
  toDiscoveredDevice,
  UNREACHED_BROKER,
} from "../../devices/discovered-devices.ts";
import { isOnOwnMachine } from "../../devices/lan-devices.ts";
import type { Devices } from "../../devices/served-devices.ts";
import { discoveredTable } from "../../devices/tables.ts";
import { settingsFeature } from "../../settings/feature.ts";
import { officeMeasurements } from "../../settings/tables.ts";

/** The number of Pis that try to use the broker, each after the previous one has failed. */
const PIS_MAX = 3;
/** Limits unsupported devices, such as lamps, so that they don't crowd out the usable ones. */
const UNUSABLE_MAX = 16;

export class BrokerDiscovery {
  private discovery: MqttDiscovery | undefined;
  private discoveredDevices: readonly DiscoveredDevice[] = [];
  private isStopped = false;
  /** Identifies this class among the users of the shared `MqttDiscovery`. */
  private readonly follower = {};
  private readonly devices: Devices;

  constructor(devices: Devices) {
    this.devices = devices;
  }

  /**
   * Returns the announced devices that haven't been added yet. `mode` is "looking" during a scan.
   * Between scans, this unsubscribes from the broker and returns the last result.
   */
  async find(
    mode: "looking" | "idle",
    isUsed: (discovered: DiscoveredDevice) => boolean,
  ): Promise<readonly DiscoveredDevice[]> {
    const { context } = this.devices;
    const isResponsible = this.isResponsible();
    if (!isResponsible || mode === "idle") {
      this.unsubscribe();
      if (!isResponsible) this.discoveredDevices = [];
      return this.discoveredDevices;
    }

    const { MqttDiscovery } = await import("#firmware-bridge/mqtt/discovery");
    const { offersOf } = await import("#firmware-bridge/mqtt/offers");
    if (this.isStopped) return [];

    // The first call only subscribes. Later calls collect the announcements that have arrived.
    if (this.discovery === undefined) {
      this.discovery = MqttDiscovery.follow(context, this.follower);
      return this.discoveredDevices;
    }

    const { devices, failure, isFull } = this.discovery;
    if (isFull) context.counters.reached(limitFault("too-many-announced-devices"));
    const announced = [...devices.values()].filter(({ isAnnounced }) => isAnnounced);
    const offers: DetectedDevice[] = announced.flatMap((device): DetectedDevice[] =>
      offersOf(device, officeMeasurements(context.replica)),
    );

    // A failure is published like a discovered device, which tells the next Pi to try.
    if (failure !== undefined) offers.push({ what: failure.type, where: UNREACHED_BROKER });

    const discoveredDevices: DiscoveredDevice[] = [];
    const unusable = offers.filter(({ settings }) => !settings).slice(0, UNUSABLE_MAX);
    for (const offer of [...offers.filter(({ settings }) => settings), ...unusable]) {
      const discovered = toDiscoveredDevice(context.self, offer);
      if (discovered && !isUsed(discovered)) discoveredDevices.push(discovered);
      // Allow one usable device beyond the limit, so that the Pi reports that there are too many.
      if (discoveredDevices.length >= DISCOVERED_MAX + (offer.settings ? 1 : 0)) break;
    }

    this.discoveredDevices = discoveredDevices;
    return discoveredDevices;
  }

  stop(): void {
    this.isStopped = true;
    this.unsubscribe();
  }

  private unsubscribe(): void {
    this.discovery?.leave(this.follower);
    this.discovery = undefined;
  }

  /** Whether the office has a broker, and all Pis before this one have failed to use it. */
  private isResponsible(): boolean {
    const { self, hash, replica, use } = this.devices.context;
    const { url, discovery } = use(settingsFeature).now.mqtt;
    // An empty broker URL or discovery prefix turns discovery off.
    if (url === "" || discovery === "") return false;
    if (this.devices.hasLeftOffice && !isOnOwnMachine(url)) return false;

    // Rendezvous hashing puts the Pis in an order that all of them agree on.
    const pis = rendezvous("broker", [...this.devices.workingPis()], hash).slice(0, PIS_MAX);
    const hasFailed = (pi: NodeId) =>
      discoveredTable.get(replica, pi, idOfDiscovered(pi, UNREACHED_BROKER));
    return pis.find((pi) => pi === self || !hasFailed(pi)) === self;
  }
}
