// One scan with BlueZ, on a D-Bus connection of its own. docs/internals/devices.md has the reasons.

import { isDeepStrictEqual } from "node:util";
import type { BusMessage } from "@homebridge/dbus-native";
import * as v from "valibot";
import { diagnose } from "#base/problems/diagnoses";
import { diagnosis, FaultError } from "#base/problems/fault-error";
import { setNewest } from "#base/set-newest";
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
/** BlueZ offers 16 for a monitor, but counts their size in one byte, and crashes with 8. */
const PATTERNS_MAX = 7;
/** Limits for a flood of forged addresses. */
const SENDERS_MAX = 512;
const QUESTIONS_MAX = 32;
const SHORT_UUID = /^0000([0-9a-f]{4})-0000-1000-8000-00805f9b34fb$/;
/** No name begins like this pattern, so BlueZ reports only the data that a monitor matches. */
const DISCOVERY_FILTER = [
  ["Transport", ["s", "le"]],
  ["Pattern", ["s", "\u0001"]],
  // Each packet then replaces the manufacturer data of the ones before.
  ["DuplicateData", ["b", true]],
];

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
  /** The sensors in reach, by D-Bus path. The one that was heard last is last. */
  private readonly senders = new Map<string, DeviceProperties>();
  /** Senders that were passed on since `repeat`. */
  private readonly told = new WeakSet<DeviceProperties>();
  private readonly asked = new Set<string>();
  /** The unique name of BlueZ. Messages of other programs are ignored. */
  private owner: string | undefined;
  /** The D-Bus path of the adapter that `check` has chosen. */
  adapter = "";
  private activate = () => {};

  constructor(
    busPath: string,
    private readonly hear: (advertisement: Advertisement) => void,
  ) {
    this.bus = new SystemBus(busPath);
    this.bus.onMessage = (message) => this.receive(message);
  }

  /** Chooses an adapter. Rejects if none can scan. */
  async check(): Promise<void> {
    await this.bus.subscribe(`sender='${DAEMON}',member='NameOwnerChanged',arg0='${BLUEZ}'`);
    const { sender, body } = await this.call("/", OBJECTS, "GetManagedObjects");
    this.owner = sender;
    const powered = v
      .parse(objectsSchema, body?.[0])
      .filter(([, all]) => all.some(([name, { Powered }]) => name === ADAPTER && Powered === true));
    if (powered.length === 0) throw new FaultError(diagnosis(diagnose("bluetooth-off")));
    const [path] = powered.find(([, all]) => all.some(([name]) => name === MONITORS)) ?? [];
    if (path === undefined) throw new FaultError(diagnosis(diagnose("bluetooth-cannot-scan")));
    this.adapter = path;
  }

  /** Resolves when an adapter scans passively. */
  async start(): Promise<void> {
    await this.check();
    await this.bus.subscribe(`sender='${BLUEZ}'`);
    const filter = { signature: "a{sv}", body: [DISCOVERY_FILTER] };
    await this.call(this.adapter, ADAPTER, "SetDiscoveryFilter", filter);
    const activated = new Promise<void>((resolve) => {
      this.activate = resolve;
    });
    const root = { signature: "o", body: [OWN_PATH] };
    await this.call(this.adapter, MONITORS, "RegisterMonitor", root);
    await activated;
  }

  /** Turns the adapter at this D-Bus path on or off. Rejects if its chip doesn't respond. */
  async setPower(adapter: string, power: "on" | "off"): Promise<void> {
    const body = [ADAPTER, "Powered", ["b", power === "on"]];
    await this.call(adapter, PROPERTIES, "Set", { signature: "ssv", body });
  }

  /** A failure ends the scan, so that the next one starts in a known state. */
  discovery(member: "StartDiscovery" | "StopDiscovery"): void {
    this.call(this.adapter, ADAPTER, member).catch(() => this.bus.close());
  }

  /** The next packet of each sender is passed on, also if it is unchanged. */
  repeat(): void {
    for (const sender of this.senders.values()) this.told.delete(sender);
  }

  private receive(message: BusMessage): void {
    const { sender, member, path = "", body: [first, second] = [] } = message;
    if (this.owner === undefined) return;
    if (sender === DAEMON && first === BLUEZ && second === this.owner) this.bus.close();
    if (sender !== this.owner) return;
    if (member === "GetManagedObjects") this.bus.reply(message, monitors());
    else if (member === "Activate") this.activate();
    else if (member === "DeviceFound") this.onPacket(String(first));
    else if (member === "PropertiesChanged" && first === DEVICE) this.onChange(path, second);
    else if (member === "PropertiesChanged" && path === this.adapter) {
      if (v.parse(variants, second).Powered === false) this.bus.close();
    } else if (member === "Release") this.bus.close();
    else if (member === "InterfacesRemoved") {
      this.senders.delete(String(first));
      if (first === this.adapter) this.bus.close();
    }
  }

  /** Without thresholds, a monitor is called for each packet, but gets only the sender's path. */
  private onPacket(path: string): void {
    const known = this.senders.get(path);
    if (known !== undefined) this.tell(path, known);
    if (known !== undefined || this.asked.has(path) || this.asked.size >= QUESTIONS_MAX) return;
    this.asked.add(path);
    void this.call(path, PROPERTIES, "GetAll", { signature: "s", body: [DEVICE] })
      .then(({ body }) => {
        const sender = v.parse(changeSchema, body?.[0]);
        // Some phones match the patterns too.
        if (decodeAdvertisement(advertisementOf(sender)) !== undefined) this.tell(path, sender);
      })
      // BlueZ may have forgotten the sender already.
      .catch(() => {})
      .finally(() => this.asked.delete(path));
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
    if (isNew) this.tell(path, { ...known, ...output });
    else Object.assign(known, output);
  }

  private tell(path: string, sender: DeviceProperties): void {
    setNewest(this.senders, path, sender, SENDERS_MAX);
    if (this.told.has(sender) || sender.Address === undefined) return;
    this.told.add(sender);
    this.hear(advertisementOf(sender));
  }

  private call(path: string, name: string, member: string, content: BusMessage = {}) {
    return this.bus.call({ ...content, destination: BLUEZ, path, interface: name, member });
  }
}

/** Our monitors, as the answer to `GetManagedObjects`. */
function monitors(): BusMessage {
  const all = PATTERNS.map(({ type, start, bytes }) => [start, type, [...bytes]]);
  const objects = [];
  while (all.length > 0) {
    const properties = [
      ["Type", ["s", "or_patterns"]],
      ["Patterns", ["a(yyay)", all.splice(0, PATTERNS_MAX)]],
    ];
    const path: string = `${OWN_PATH}/${objects.length}`;
    objects.push([path, [["org.bluez.AdvertisementMonitor1", properties]]]);
  }
  return { signature: "a{oa{sa{sv}}}", body: [objects] };
}

function advertisementOf(sender: DeviceProperties): Advertisement {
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
