// Scans this Pi's buses and networks, and publishes the devices that haven't been added yet.
//
// Discovery has two modes. It is "looking" for a while after someone has requested a scan through
// any Pi, and "idle" otherwise. While looking, it scans often and includes each device's current
// values. While idle, it leaves the values out, so that an idle office writes nothing.
//
// A device is adopted once an administrator has added it. Some wired sensors are automatic, which
// means that the Pi uses them as soon as it finds them, without their being adopted.

import { equalBytes } from "#base/bytes/bytes";
import { diagnose } from "#base/problems/diagnoses";
import { limitFault } from "#base/problems/fault";
import { diagnosisOfError } from "#base/problems/fault-error";
import type { Service } from "#base/service";
import { messageOf, withDeadline } from "#base/time/deadline";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import type { Hardware } from "#firmware-bridge/buses/hardware";
import { hasThermometer } from "#firmware-bridge/sensors/drivers/catalogue";
import type { ScannedDevice } from "#firmware-bridge/sensors/scan/scan";
import { ofTables } from "#mesh/tables/cached";
import { ONLY } from "#mesh/tables/keys";
import { officeDevices } from "../devices/devices.ts";
import {
  allDiscovered,
  DISCOVERED_MAX,
  type DiscoveredDevice,
  toDiscoveredDevice,
  usedBy,
} from "../devices/discovered-devices.ts";
import type { Devices } from "../devices/served-devices.ts";
import { discoveredTable, lookingTable, VALUES_MAX } from "../devices/tables.ts";
import { nodesFeature } from "../nodes/feature.ts";
import { FirstSync, unconfirmedAmong } from "./new-thermometers.ts";
import type { Sensors } from "./sensors.ts";

/** The pause between two rounds of discovery in each mode. */
const PAUSE_MS = { looking: 3 * SECOND_MS, idle: MINUTE_MS };
/** How long discovery keeps looking after a request for a scan. */
const LOOKING_MS = 30 * SECOND_MS;
/**
 * A scan normally takes 0.1 s, and gives up on a hung bus after 5 s. On a very busy machine, it has
 * taken 10 s.
 */
const SCAN_MS_MAX = 30 * SECOND_MS;

const scanTimedOut = () => diagnose("found-bus-hangs");
/** Returns a row for each Pi that has requested a scan. It is cached until the table changes. */
const lookingPis = ofTables([lookingTable], (replica) => lookingTable.rows(replica));
const loadScan = () => import("#firmware-bridge/sensors/scan/scan");

/** A way to find devices that are not wired to this Pi. */
export interface DiscoverySource {
  /** Returns the devices that have been discovered so far, within a few seconds. Never rejects. */
  find(
    mode: keyof typeof PAUSE_MS,
    isUsed: (discovered: DiscoveredDevice) => boolean,
  ): Promise<readonly DiscoveredDevice[]>;
}

export class DeviceDiscovery implements Service {
  private state: "waiting" | "discovering" | "stopped" = "waiting";
  private lastRoundEndedMs: Millis = Number.NEGATIVE_INFINITY;
  private lookingEndsMs: Millis | undefined;
  private readonly context: FeatureContext;
  private readonly devices: Devices;
  private readonly sensors: Sensors;
  private readonly hardware: Hardware;
  private readonly sources: readonly DiscoverySource[];

  constructor(
    context: FeatureContext,
    devices: Devices,
    sensors: Sensors,
    hardware: Hardware,
    sources: readonly DiscoverySource[],
  ) {
    this.context = context;
    this.devices = devices;
    this.sensors = sensors;
    this.hardware = hardware;
    this.sources = sources;
  }

  start(): void {
    // A Pi that has just joined first waits for the office's data, because it has to know its
    // room's devices before it adds thermometers.
    const firstSync = new FirstSync(this.context);
    const poll = () => {
      if (firstSync.isDone()) this.discoverIfDue();
    };
    this.context.mesh.every(SECOND_MS, poll);
    poll();
  }

  stop(): void {
    this.state = "stopped";
  }

  /**
   * Makes all Pis scan more often for a while, and publish values. They do so for as long as this
   * Pi's single row exists in the replicated `lookingTable`.
   */
  look(): void {
    const { context } = this;
    if (this.lookingEndsMs === undefined) lookingTable.set(context, ONLY, { isLooking: 1 });
    this.lookingEndsMs = context.clock.monotonicMs() + LOOKING_MS;
  }

  /** Whether a scan that was started through this Pi is still running. */
  hasRequestedScan(): boolean {
    return this.lookingEndsMs !== undefined;
  }

  private discoverIfDue(): void {
    const { context, devices } = this;
    const { clock, replica, log } = context;
    if (clock.monotonicMs() > (this.lookingEndsMs ?? Number.POSITIVE_INFINITY)) {
      this.lookingEndsMs = undefined;
      lookingTable.delete(context, ONLY);
    }

    const isLooking = lookingPis(replica).some(({ origin }) => devices.workingPis().has(origin));
    const mode = isLooking ? "looking" : "idle";
    if (this.state !== "waiting" || clock.monotonicMs() - this.lastRoundEndedMs < PAUSE_MS[mode])
      return;

    this.state = "discovering";
    void this.discover(mode)
      .catch((error) =>
        log.write("warn", "the search for new devices failed", { reason: messageOf(error) }),
      )
      .finally(() => {
        this.lastRoundEndedMs = clock.monotonicMs();
        if (this.state === "discovering") this.state = "waiting";
      });
  }

  private async discover(mode: keyof typeof PAUSE_MS): Promise<void> {
    const { context } = this;
    const isUsed = usedBy(officeDevices(context.replica).values());
    const wireless = this.sources.map((source) => source.find(mode, isUsed));
    const discoveredDevices = (await Promise.all([this.scan(mode), ...wireless])).flat();
    if (this.state === "stopped") return;

    this.publish(
      mode === "looking"
        ? discoveredDevices
        : discoveredDevices.map((discovered) => ({ ...discovered, values: [] })),
    );
  }

  /** Finds the devices that are wired to this Pi. A failed scan is listed as an unusable device. */
  private async scan(mode: keyof typeof PAUSE_MS): Promise<readonly DiscoveredDevice[]> {
    const { timers, self } = this.context;
    const { scanSensors } = await loadScan();
    // The scan must leave alone the I2C chips that this Pi's devices are using.
    const inUse = this.devices.served().flatMap(({ config }) => ("i2cBus" in config ? config : []));
    const scanning = scanSensors(this.hardware, timers, inUse);
    const scan = await withDeadline(timers, SCAN_MS_MAX, scanning, scanTimedOut).catch(
      (error): ScannedDevice[] => [{ where: "buses", what: diagnosisOfError(error), use: "not" }],
    );

    const discoveredDevices: DiscoveredDevice[] = [];
    const thermometers: DiscoveredDevice[] = [];
    for (const found of scan) {
      const discovered = toDiscoveredDevice(self, found);
      if (discovered === undefined) continue;
      if (discovered.isAutomatic === 1 && isThermometer(found)) thermometers.push(discovered);

      // Only measure a chip that was identified for certain, as another chip might switch a relay.
      const mayMeasure = mode === "looking" && found.isCertain;
      discoveredDevices.push(
        mayMeasure ? { ...discovered, values: await this.measure(discovered) } : discovered,
      );
    }

    const { room } = this.context.use(nodesFeature).naming;

    // Mark the thermometers that need an administrator's confirmation to count for the room.
    const unconfirmed = unconfirmedAmong(thermometers, this.devices, room);
    return discoveredDevices.map((discovered) =>
      unconfirmed.has(discovered.id) ? { ...discovered, isUnconfirmed: 1 } : discovered,
    );
  }

  /** Reads a chip's current values. Returns none if a device uses the chip, or is about to. */
  private async measure(discovered: DiscoveredDevice): Promise<DiscoveredDevice["values"]> {
    const { context, hardware } = this;
    const { measureOnce } = await loadScan();
    // A removed sensor may still be closing the chip.
    await this.sensors.settled();
    const isFree = !usedBy(officeDevices(context.replica).values())(discovered);
    if (!isFree || discovered.device?.role !== "sensor" || this.state === "stopped") return [];

    const values = measureOnce(discovered.device.config, { ...context, hardware });
    // Keep sensors from opening the chip until this measurement is over.
    this.sensors.waitFor(values);
    return (await values).slice(0, VALUES_MAX);
  }

  /** Updates this Pi's rows of discovered devices, and only writes those that have changed. */
  private publish(discoveredDevices: readonly DiscoveredDevice[]): void {
    const { context } = this;
    const { replica, self } = context;
    const devices = [...officeDevices(replica).values()];
    // `usedBy` returns a test for whether one of these devices uses the discovered hardware.
    const isAdopted = usedBy(devices.filter((device) => device.isAdopted));
    const isAutomatic = usedBy(devices.filter((device) => !device.isAdopted));

    const published = allDiscovered(replica);
    const idsOnOtherPis = new Set(published.flatMap(({ id, pi }) => (pi === self ? [] : id)));
    // Keep an automatically used sensor even if the scan missed it, unless it has moved to another
    // Pi.
    const kept = published.filter(
      (found) => found.pi === self && isAutomatic(found) && !idsOnOtherPis.has(found.id),
    );
    const wanted = new Map(
      [...kept, ...discoveredDevices].map((discovered) => [discovered.id, discovered]),
    );

    const notAdopted = [...wanted.values()].filter((discovered) => !isAdopted(discovered));
    if (notAdopted.length > DISCOVERED_MAX) {
      context.counters.reached(limitFault("too-many-discovered-devices", { most: DISCOVERED_MAX }));
    }

    const obsoleteRows = new Map(
      discoveredTable.rowsIn(replica.state(self)).map((row) => [row.key, row.value]),
    );
    for (const discovered of notAdopted.slice(0, DISCOVERED_MAX)) {
      const before = obsoleteRows.get(discovered.id);
      obsoleteRows.delete(discovered.id);
      if (before && equalBytes(discoveredTable.encode(before), discoveredTable.encode(discovered)))
        continue;
      discoveredTable.set(context, discovered.id, discovered);
    }
    for (const id of obsoleteRows.keys()) discoveredTable.delete(context, id);
  }
}

function isThermometer({ kinds, settings }: ScannedDevice): boolean {
  return kinds?.includes("temperature") ?? hasThermometer(String(settings?.platform));
}
