// Devices: the sensors and outputs of the office, and the readings of those that this Pi serves.
//
// Administrators write one row for each device. Each Pi writes the devices that it finds, the
// newest sample of its sensors, and their problems. It opens and closes sensors while it runs.
//
// When a Pi dies, its last samples stay on all others and are marked as old after a while. Another
// Pi serves its devices in the network. Sensors that broadcast have three Pis. If one behind the
// broker sends slow values often, two of them only stand by.

import type { NodeId } from "#base/id";
import { type Fault, fault } from "#base/problems/fault";
import { diagnosis } from "#base/problems/fault-error";
import { isNews, recordOfFault } from "#base/problems/fault-record";
import type { Service } from "#base/service";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { Feature, FeatureContext } from "#feature/feature";
import { createHardware } from "#firmware-bridge/buses/hardware";
import { ofTables } from "#mesh/tables/cached";
import { absentNodes, offlineNodes } from "../nodes/contact.ts";
import { nodesFeature } from "../nodes/feature.ts";
import { nodeRoom } from "../nodes/nodes.ts";
import { blockedDevices, checkDeviceChanges } from "./conflicts.ts";
import {
  DEVICE_SOURCES,
  type Device,
  hearingPis,
  isWirelessSensor,
  listeningPis,
  officeDevices,
  pisWithoutUnits,
  pushedPis,
  reachOf,
  reportingPis,
} from "./devices.ts";
import { deviceOperations } from "./operations.ts";
import { PushedSensors } from "./pushed-sensors.ts";
import * as schemas from "./schemas.ts";
import { DeviceSearch } from "./search.ts";
import { Sensors } from "./sensors.ts";
import { deviceProblems } from "./status.ts";
import {
  DEVICE_TABLES,
  deviceProblemTable,
  frequentTable,
  heardTable,
  passwordTable,
  unreachedTable,
} from "./tables.ts";
import { BluetoothSearch } from "./wireless/bluetooth-search.ts";
import { HeardPublisher } from "./wireless/heard-publisher.ts";
import type { WifiSearch } from "./wireless/wifi-search.ts";

export const devicesFeature: Feature<Devices> = {
  tag: "Devices",
  tables: DEVICE_TABLES,
  schemas,
  operations: deviceOperations,
  checkChanges: (changes, { context }) => checkDeviceChanges(changes, context.replica),
  problems: deviceProblems,
  create: (context) => context.run(new Devices(context)),
};

/** How often to look for absent Pis, and for problems of this Pi's devices. */
const LOOK_MS = SECOND_MS;
/** A task that goes through all devices waits this long for each: 15 s with 500 devices. */
const MS_PER_DEVICE = 30;

/** The same list until a row changes. */
const frequentRows = ofTables([frequentTable], (replica) => frequentTable.rows(replica));

/** Knows which devices this Pi serves, and publishes their problems. */
export class Devices implements Service {
  readonly sensors: Sensors;
  readonly search: DeviceSearch;
  readonly bluetooth: BluetoothSearch;
  readonly heard: HeardPublisher;
  readonly pushed: PushedSensors;
  /** Each says what is wrong with a device that this Pi serves. Control adds one for outputs. */
  readonly faultSources: ((id: string) => Fault | undefined)[];
  /** Where a device with this MAC address may be now. The feature `control` replaces this. */
  addressOf: WifiSearch["addressOf"] = (mac, config) => this.search.wifi.addressOf(mac, config);
  private readonly listeners: (() => void)[] = [];
  private own: readonly Device[] = [];
  private basis: Readonly<Record<"all" | "working", unknown> & { more: unknown[] }> | undefined;
  private working: ReadonlySet<NodeId> = new Set();

  constructor(readonly context: FeatureContext) {
    const hardware = context.hardware ?? createHardware(context.timers);
    this.sensors = context.run(new Sensors(context, this, hardware));
    this.search = context.run(new DeviceSearch(context, this, hardware));
    this.bluetooth = context.run(new BluetoothSearch(this, hardware.bluetooth));
    this.search.sources.push(this.bluetooth);
    this.heard = context.run(new HeardPublisher(this));
    this.pushed = context.run(new PushedSensors(this));
    this.faultSources = [
      (id) => {
        const detail = blockedDevices(context.replica).get(id);
        return detail === undefined ? undefined : diagnosis(detail);
      },
      (id) => this.sensors.faultOf(id),
      (id) => {
        const { room, pi = context.self } = officeDevices(context.replica).get(id) ?? {};
        const isHomeless = room === undefined && context.replica.state(pi) === undefined;
        return isHomeless ? fault("device-without-room") : undefined;
      },
    ];
  }

  start(): void {
    const { mesh } = this.context;
    const tables = [...DEVICE_SOURCES, passwordTable, unreachedTable];
    mesh.onEntries((entries) => {
      if (!entries.some(({ key }) => tables.some((table) => table.isChangedBy(key)))) return;
      this.basis = undefined;
      this.look();
    });
    mesh.every(LOOK_MS, () => this.look());
    this.every(LOOK_MS, () => this.writeProblems());
    this.look();
  }

  /** Repeats a task that goes through all devices. With many devices, it runs less often. */
  every(intervalMs: Millis, task: () => void): void {
    const { mesh, replica, clock } = this.context;
    let nextMs = 0;
    mesh.every(intervalMs, () => {
      if (clock.monotonicMs() < nextMs) return;
      nextMs = clock.monotonicMs() + officeDevices(replica).size * MS_PER_DEVICE;
      task();
    });
  }

  /** The devices that this Pi serves now, without those that are in conflict with another. */
  served(): readonly Device[] {
    const blocked = blockedDevices(this.context.replica);
    return this.own.filter(({ id }) => !blocked.has(id));
  }

  /** The Pis that serve a device, in their order. */
  pisOf(device: Device): readonly NodeId[] {
    return reportingPis(device, this.working, this.context.replica);
  }

  /** The signals with which the working Pis hear a device, in dBm. */
  signalsOf(id: string): readonly number[] {
    const { replica } = this.context;
    const pis = (hearingPis(replica).get(id) ?? []).filter((pi) => this.working.has(pi));
    return pis.flatMap((pi) => heardTable.get(replica, pi, id)?.signal ?? []);
  }

  /** Calls `listener` whenever `served` or a password may have changed. */
  onChange(listener: () => void): void {
    this.listeners.push(listener);
  }

  /** The Pis that can serve devices: all but the absent ones. */
  workingPis(): ReadonlySet<NodeId> {
    const { replica, self, clock } = this.context;
    const working = new Set([self, ...[...replica.origins()].map(({ origin }) => origin)]);
    for (const pi of absentNodes(replica, self, clock.monotonicMs())) working.delete(pi);
    return working;
  }

  /** Whether an output switches nothing real, so that it may obey simulated sensors. */
  isSimulated({ id, config }: Device): boolean {
    const standIns = this.context.simulation?.outputs ?? [];
    return config.platform === "simulated_switch" || standIns.includes(id);
  }

  /** The room of a device that this Pi serves. */
  roomOf(id: string): string {
    const { replica, self, use } = this.context;
    const { room, pi = self } = officeDevices(replica).get(id) ?? {};
    return room ?? (pi === self ? use(nodesFeature).naming.room : nodeRoom(replica, pi));
  }

  private faultOf(id: string): Fault | undefined {
    return this.faultSources.map((source) => source(id)).find((one) => one !== undefined);
  }

  /** Finds the devices that this Pi serves, if that may have changed. */
  look(): void {
    const { replica, self, clock } = this.context;
    const all = officeDevices(replica);
    const pis = this.workingPis();
    const offline = offlineNodes(replica, self, clock.monotonicMs());
    const working = [...pis].join();
    const more = [
      hearingPis(replica),
      pushedPis(replica),
      frequentRows(replica),
      offline.join(),
      pisWithoutUnits(replica).join(),
    ];
    const isSame = all === this.basis?.all && working === this.basis.working;
    if (isSame && more.every((one, at) => one === this.basis?.more[at])) return;

    this.basis = { all, working, more };
    this.working = pis;
    const before = this.own;
    this.own = [...all.values()].filter((device) =>
      listeningPis(device, this.pisOf(device), offline, replica).includes(self),
    );
    const isSameList =
      before.length === this.own.length && before.every((one, at) => one.id === this.own[at]?.id);
    if (!isSame || !isSameList) for (const listener of this.listeners) listener();
  }

  /** Passes a sensor on to the next Pi, if this one has taken it over and can't reach it. */
  private noteReach({ id, pi }: Device): void {
    const { context } = this;
    if (pi === context.self || this.sensors.hasReported(id)) return;
    if (unreachedTable.get(context.replica, context.self, id) !== undefined) return;
    unreachedTable.set(context, id, { isUnreached: 1 });
  }

  private writeProblems(): void {
    const { context } = this;
    const nowMs = context.clock.monotonicMs();
    const rows = deviceProblemTable.rowsIn(context.replica.state(context.self));
    const unconfirmed = new Map(rows.map((row) => [row.key, row]));

    for (const device of this.own) {
      const found = this.faultOf(device.id);
      if (found === undefined) continue;
      if (isWirelessSensor(device) && reachOf(device) === "network") this.noteReach(device);

      const record = recordOfFault(found);
      const row = unconfirmed.get(device.id);
      if (row === undefined || isNews([row.value], [record], nowMs - row.heardMs)) {
        deviceProblemTable.set(context, device.id, record);
      }
      unconfirmed.delete(device.id);
    }

    for (const id of unconfirmed.keys()) deviceProblemTable.delete(context, id);
  }
}
