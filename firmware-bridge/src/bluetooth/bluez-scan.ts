// Runs one scan with BlueZ, the Bluetooth stack of Linux. `bluez.ts` starts and restarts the scans.
//
// We scan passively by registering "advertisement monitors", which are lists of byte patterns.
// BlueZ calls us over D-Bus whenever a packet matches. Each scan has its own D-Bus connection, and
// closing that connection ends the scan. See docs/internals/devices.md for the quirks of BlueZ.
//
// In D-Bus, a "member" is a method or a signal, and a "signature" lists the types of its arguments.
// For example, `s` is a string, `b` a boolean, `o` an object path, and `a{sv}` a dictionary.

import { isDeepStrictEqual } from "node:util";
import type { BusMessage } from "@homebridge/dbus-native";
import * as v from "valibot";
import { setNewest } from "#base/maps";
import { diagnose } from "#base/problems/diagnoses";
import { deviceFault, FaultError } from "#base/problems/fault-error";
import type { Advertisement } from "./advertisement.ts";
import { decodeAdvertisement, PATTERNS } from "./formats/all.ts";
import { DAEMON, SystemBus, variants } from "./system-bus.ts";

const BLUEZ = "org.bluez";
const ADAPTER = "org.bluez.Adapter1";
const DEVICE = "org.bluez.Device1";
const MONITORS = "org.bluez.AdvertisementMonitorManager1";
const OBJECTS = "org.freedesktop.DBus.ObjectManager";
const PROPERTIES = "org.freedesktop.DBus.Properties";
const OWN_PATH = "/watercooler";
/** BlueZ allows 16 patterns per monitor, but stores their size in one byte, and crashes with 8. */
const PATTERNS_MAX = 7;
/** These limits protect against a flood of packets with forged addresses. */
const SENDERS_MAX = 512;
const PENDING_LOOKUPS_MAX = 32;
/** Matches the long form of a 16-bit UUID, and captures its four digits, such as `fcd2`. */
const SHORT_UUID = /^0000([0-9a-f]{4})-0000-1000-8000-00805f9b34fb$/;
/**
 * The filter for active scans. Its pattern deliberately matches no device name, so that BlueZ only
 * reports the packets that our monitors match.
 */
const DISCOVERY_FILTER = [
  ["Transport", ["s", "le"]],
  ["Pattern", ["s", "\u0001"]],
  // Make each packet replace the manufacturer data of earlier packets.
  ["DuplicateData", ["b", true]],
];

// `variants` converts a D-Bus dictionary into a plain object.
const interfacesSchema = v.array(v.tuple([v.string(), variants]));
const objectsSchema = v.array(v.tuple([v.string(), interfacesSchema]));
const dataSchema = v.optional(v.pipe(variants, v.record(v.string(), v.instance(Uint8Array))));
const deviceSchema = v.object({
  Address: v.optional(v.pipe(v.string(), v.mac48(), v.toLowerCase())),
  RSSI: v.optional(v.number()),
  Name: v.optional(v.string()),
  ServiceData: dataSchema,
  ManufacturerData: dataSchema,
});
const changeSchema = v.pipe(variants, deviceSchema);
type DeviceProperties = v.InferOutput<typeof deviceSchema>;

export class BluezScan {
  readonly bus: SystemBus;
  /** The sensors in range, by D-Bus path, ordered from least to most recently heard. */
  private readonly senders = new Map<string, DeviceProperties>();
  /** The senders whose current data has been passed on since the last `allowRepeats`. */
  private readonly delivered = new WeakSet<DeviceProperties>();
  /** The paths of new senders whose properties we are fetching. */
  private readonly pendingLookups = new Set<string>();
  /** The unique D-Bus name of BlueZ. Messages from other programs are ignored. */
  private bluezBusName: string | undefined;
  /** The D-Bus path of the adapter that `check` has chosen. */
  adapter = "";
  /** Resolves the promise that `start` is waiting for. */
  private resolveActivated = () => {};
  private readonly hear: (advertisement: Advertisement) => void;

  constructor(busPath: string, hear: (advertisement: Advertisement) => void) {
    this.hear = hear;
    this.bus = new SystemBus(busPath);
    this.bus.onMessage = (message) => this.receive(message);
  }

  /** Chooses an adapter. Rejects if none can scan. */
  async check(): Promise<void> {
    // Ask the bus itself (`DAEMON`) to tell us when BlueZ exits.
    await this.bus.subscribe(`sender='${DAEMON}',member='NameOwnerChanged',arg0='${BLUEZ}'`);
    const { sender, body } = await this.call("/", OBJECTS, "GetManagedObjects");
    this.bluezBusName = sender;

    const powered = v
      .parse(objectsSchema, body?.[0])
      .filter(([, interfaces]) =>
        interfaces.some(([name, { Powered }]) => name === ADAPTER && Powered === true),
      );
    if (powered.length === 0) throw new FaultError(deviceFault(diagnose("bluetooth-off")));

    const [path] =
      powered.find(([, interfaces]) => interfaces.some(([name]) => name === MONITORS)) ?? [];
    if (path === undefined) throw new FaultError(deviceFault(diagnose("bluetooth-cannot-scan")));
    this.adapter = path;
  }

  /** Starts a passive scan. Resolves once BlueZ has activated a monitor, or the scan has ended. */
  async start(): Promise<void> {
    await this.check();
    await this.bus.subscribe(`sender='${BLUEZ}'`);
    const filter = { signature: "a{sv}", body: [DISCOVERY_FILTER] };
    await this.call(this.adapter, ADAPTER, "SetDiscoveryFilter", filter);

    const activated = new Promise<void>((resolve) => {
      this.resolveActivated = resolve;
    });
    const root = { signature: "o", body: [OWN_PATH] };
    await this.call(this.adapter, MONITORS, "RegisterMonitor", root);
    // A packet that crashes BlueZ can arrive as soon as the first monitor is registered.
    await Promise.race([activated, this.bus.ended]);
  }

  /** Turns the adapter at this D-Bus path on or off. Rejects if its chip doesn't respond. */
  async setPower(adapter: string, power: "on" | "off"): Promise<void> {
    const body = [ADAPTER, "Powered", ["b", power === "on"]];
    await this.call(adapter, PROPERTIES, "Set", { signature: "ssv", body });
  }

  /**
   * Starts or stops active scanning. An error ends the scan, so that the next one starts afresh.
   */
  discovery(member: "StartDiscovery" | "StopDiscovery"): void {
    this.call(this.adapter, ADAPTER, member).catch(() => this.bus.close());
  }

  /** Lets the next packet of each sender through, even if it is unchanged. */
  allowRepeats(): void {
    for (const sender of this.senders.values()) this.delivered.delete(sender);
  }

  /** Handles a D-Bus message. Ends the scan if BlueZ exits, releases us or loses the adapter. */
  private receive(message: BusMessage): void {
    const { sender, member, path = "", body: [firstArgument, secondArgument] = [] } = message;
    if (this.bluezBusName === undefined) return;

    // When a program exits, the bus sends its public name and its former unique name.
    const hasBluezExited =
      sender === DAEMON && firstArgument === BLUEZ && secondArgument === this.bluezBusName;
    if (hasBluezExited) this.bus.close();
    if (sender !== this.bluezBusName) return;

    // The arguments of `PropertiesChanged` are an interface and its changed properties. The first
    // argument of `DeviceFound` and `InterfacesRemoved` is an object's path.
    if (member === "GetManagedObjects") this.bus.reply(message, describeMonitors());
    else if (member === "Activate") this.resolveActivated();
    else if (member === "DeviceFound") this.onPacket(String(firstArgument));
    else if (member === "PropertiesChanged" && firstArgument === DEVICE)
      this.onChange(path, secondArgument);
    else if (member === "PropertiesChanged" && path === this.adapter) {
      if (v.parse(variants, secondArgument).Powered === false) this.bus.close();
    } else if (member === "Release") this.bus.close();
    else if (member === "InterfacesRemoved") {
      this.senders.delete(String(firstArgument));
      if (firstArgument === this.adapter) this.bus.close();
    }
  }

  /**
   * Handles a packet that matched a monitor. Our monitors have no signal thresholds, so BlueZ calls
   * them for every packet. The call only contains the sender's path, so we have to fetch the data
   * of a new sender.
   */
  private onPacket(path: string): void {
    const known = this.senders.get(path);
    if (known !== undefined) this.deliver(path, known);
    if (
      known !== undefined ||
      this.pendingLookups.has(path) ||
      this.pendingLookups.size >= PENDING_LOOKUPS_MAX
    )
      return;

    this.pendingLookups.add(path);
    void this.call(path, PROPERTIES, "GetAll", { signature: "s", body: [DEVICE] })
      .then(({ body }) => {
        const sender = v.parse(changeSchema, body?.[0]);
        // Some phones match the patterns too.
        if (decodeAdvertisement(toAdvertisement(sender)) !== undefined) this.deliver(path, sender);
      })
      // BlueZ may have forgotten the sender already.
      .catch(() => {})
      .finally(() => this.pendingLookups.delete(path));
  }

  private onChange(path: string, properties: unknown): void {
    const known = this.senders.get(path);
    if (known === undefined) return;
    const { success, output } = v.safeParse(changeSchema, properties);
    if (!success) return;

    // In an active scan, BlueZ also signals data that has not changed.
    const isNew = (["ServiceData", "ManufacturerData"] as const).some(
      (name) => output[name] && !isDeepStrictEqual(output[name], known[name]),
    );
    // New data gets a new object, which isn't in `delivered` yet. Other changes, such as the signal
    // strength, update the existing object, so that they don't count as a new packet.
    if (isNew) this.deliver(path, { ...known, ...output });
    else Object.assign(known, output);
  }

  /** Marks a sender as the most recently heard, and passes its data on unless it is a repeat. */
  private deliver(path: string, sender: DeviceProperties): void {
    setNewest(this.senders, path, sender, SENDERS_MAX);
    if (this.delivered.has(sender) || sender.Address === undefined) return;

    this.delivered.add(sender);
    this.hear(toAdvertisement(sender));
  }

  private call(path: string, name: string, member: string, content: BusMessage = {}) {
    return this.bus.call({ ...content, destination: BLUEZ, path, interface: name, member });
  }
}

/** Describes our monitors, in reply to the `GetManagedObjects` call from BlueZ. */
function describeMonitors(): BusMessage {
  const patterns = PATTERNS.map(({ type, start, bytes }) => [start, type, [...bytes]]);
  const objects = [];
  while (patterns.length > 0) {
    const properties = [
      ["Type", ["s", "or_patterns"]],
      ["Patterns", ["a(yyay)", patterns.splice(0, PATTERNS_MAX)]],
    ];
    const path: string = `${OWN_PATH}/${objects.length}`;
    objects.push([path, [["org.bluez.AdvertisementMonitor1", properties]]]);
  }
  return { signature: "a{oa{sa{sv}}}", body: [objects] };
}

function toAdvertisement(sender: DeviceProperties): Advertisement {
  // The keys are service UUIDs or manufacturer IDs. UUIDs without a 16-bit form are dropped.
  const byNumber = (data: Record<string, Uint8Array> = {}) => {
    const numberOf = (key: string) => Number(key.replace(SHORT_UUID, "0x$1"));
    const pairs = Object.entries(data).map(([key, bytes]) => [numberOf(key), bytes] as const);
    return new Map(pairs.filter(([number]) => !Number.isNaN(number)));
  };
  return {
    address: sender.Address ?? "",
    signal: sender.RSSI,
    name: sender.Name,
    serviceData: byNumber(sender.ServiceData),
    manufacturerData: byNumber(sender.ManufacturerData),
  };
}
