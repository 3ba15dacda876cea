import { groupBy } from "#base/group-by";
import { type NodeId, shortId } from "#base/id";
import { oncePer } from "#base/once-per";
import type { Fault } from "#base/problems/fault";
import { spoilsValues } from "#base/problems/problem-types";
import type { Kind } from "#base/readings/kind";
import { rendezvous } from "#base/rendezvous";
import { ACTUATOR_PLATFORMS, type ActuatorPlatform } from "#firmware-bridge/actuators/catalogue";
import { type DeviceConfig, parseDevice } from "#firmware-bridge/catalogue";
import { SENSOR_PLATFORMS } from "#firmware-bridge/sensors/drivers/catalogue";
import type { Platform } from "#firmware-bridge/sensors/platform";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import { faultOfRecord } from "../nodes/fault-record.ts";
import {
  allDiscovered,
  type DiscoveredDevice,
  idOfDiscovered,
  usedBy,
} from "./discovered-devices.ts";
import type { DeviceSettings } from "./schemas.ts";
import { countsForRoom } from "./shared/counting.ts";
import { deviceOfSensor } from "./shared/device-id.ts";
import {
  deviceProblemTable,
  deviceTable,
  discoveredTable,
  frequentTable,
  heardTable,
  pushedTable,
  successorTable,
  unreachedTable,
} from "./tables.ts";

/** A sensor or actuator of the office. */
export type Device = DeviceConfig & {
  readonly id: string;
  /** As an administrator entered them, or as its Pi found them. */
  readonly settings: DeviceSettings;
  /** False: its Pi has found it and uses it by itself. */
  readonly isAdopted: boolean;
};

export type ActuatorDevice = Extract<Device, { readonly role: "actuator" }>;

/** The tables that `officeDevices` reads. */
export const DEVICE_SOURCES = [deviceTable, discoveredTable, successorTable];

/** All devices by their ids. The same map until one may have changed. */
export const officeDevices = ofTables(DEVICE_SOURCES, (replica): ReadonlyMap<string, Device> => {
  const devices = new Map<string, Device>();
  const replaced = new Set(successorTable.rows(replica).map(({ key }) => key));
  for (const row of deviceTable.rows(replica)) {
    const device = adoptedDevice(row);
    if (device === undefined) continue;
    devices.set(device.id, replaced.has(device.pi) ? withPresentPi(replica, device) : device);
  }
  const isAdopted = usedBy(devices.values());
  const automatic = allDiscovered(replica).filter(
    (discovered) =>
      discovered.isAutomatic === 1 && !isAdopted(discovered) && !wasRemoved(replica, discovered),
  );
  for (const claims of groupBy(automatic, ({ id }) => id).values()) {
    for (const discovered of claims) {
      // Two Pis claim one 1-Wire thermometer. Neither may take it from the other.
      const device =
        claims.length > 1
          ? usedAs(discovered, contestedId(discovered))
          : usedAsDiscovered(discovered);
      if (device !== undefined) devices.set(device.id, device);
    }
  }
  return devices;
});

/** Whether an administrator has added a device with this id, also if she has removed it again. */
export function wasEverAdopted(replica: Replica, id: string): boolean {
  return deviceTable.winner(replica, deviceTable.entryKey(id)) !== undefined;
}

/** Whether an ID belonged to a device that has been deleted. */
export function isDeletedDevice(replica: Replica, id: string): boolean {
  return wasEverAdopted(replica, id) && deviceTable.get(replica, id) === undefined;
}

/** Whether a device has this ID, or had it before it was deleted. */
export function isDeviceIdTaken(replica: Replica, id: string): boolean {
  return officeDevices(replica).has(id) || wasEverAdopted(replica, id);
}

/** Whether a sensor's readings of one kind count for their room. */
export function sensorCounts(replica: Replica, sensorKey: string, kind: Kind): boolean {
  const device = officeDevices(replica).get(deviceOfSensor(sensorKey));
  return countsForRoom(device?.counts_for_room, sensorKey, kind);
}

/** As an ordinary setting, this survives a rename, an export and the replacement of the Pi. */
const UNCONFIRMED = { counts_for_room: { temperature: "unconfirmed" } } as const;

function usedAs({ device, isUnconfirmed }: DiscoveredDevice, id: string): Device | undefined {
  if (device?.role !== "sensor") return undefined;

  const used = { ...device, id, config: { ...device.config, name: id }, isAdopted: false };
  if (isUnconfirmed !== 1) return used;
  return { ...used, ...UNCONFIRMED, settings: { ...device.settings, ...UNCONFIRMED } };
}

/** The same object until the discovered device changes, so that its room is not computed again. */
const usedAsDiscovered = oncePer((discovered: DiscoveredDevice) =>
  usedAs(discovered, discovered.id),
);

const contestedId = ({ id, pi }: DiscoveredDevice) => `${id}-${shortId(pi).toLowerCase()}`;

/**
 * Whether a device has had the id of a discovered device, also on a Pi that this one has replaced.
 */
function wasRemoved(replica: Replica, discovered: DiscoveredDevice): boolean {
  const formerIds = [...successorTable.rows(replica)]
    .filter(({ key }) => presentPi(replica, key) === discovered.pi)
    .map(({ key }) => idOfDiscovered(key, discovered.where, discovered.device?.settings));
  return [discovered.id, contestedId(discovered), ...formerIds].some((id) =>
    wasEverAdopted(replica, id),
  );
}

const adoptedDevice = oncePer(({ key: id, value }: { key: string; value: DeviceSettings }) => {
  const parsed = parseDevice(id, value);
  return parsed.ok ? { ...parsed.value, id, settings: value, isAdopted: true } : undefined;
});

/** Follows the replacements of a Pi. */
function presentPi(replica: Replica, first: NodeId): NodeId {
  const pis = new Set([first]);
  for (const pi of pis) pis.add(successorTable.get(replica, pi) ?? pi);
  return [...pis].at(-1) ?? first;
}

function withPresentPi(replica: Replica, device: Device): Device {
  const pi = presentPi(replica, device.pi);
  return pi === device.pi ? device : { ...device, pi, settings: { ...device.settings, pi } };
}

/** How Pis reach a device. Undefined: it is wired to one. */
export function reachOf(device: Device): Platform["reach"] {
  if (device.role === "sensor") return (SENSOR_PLATFORMS[device.config.platform] as Platform).reach;
  const platform: ActuatorPlatform = ACTUATOR_PLATFORMS[device.config.platform];
  return platform.isInNetwork && "network";
}

/** Whether other Pis than its own can serve a device. */
export function isInNetwork(device: Device): boolean {
  return reachOf(device) !== undefined;
}

export function isWirelessSensor(device: Device | undefined): boolean {
  return device?.role === "sensor" && isInNetwork(device);
}

/** Whether a script sends the values of a device. It may send them to any Pi. */
export function isPushed(device: Device | undefined): boolean {
  return device?.config.platform === "push";
}

/** The Pis, besides its own, that have got readings for each push sensor. */
export const pushedPis = ofTables([pushedTable], (replica) => {
  const byDevice = [...groupBy(pushedTable.rows(replica), ({ key }) => key)];
  return new Map(byDevice.map(([id, rows]) => [id, rows.map(({ origin }) => origin).sort()]));
});

/** Whether a Pi may report a sensor: not if its device was removed, or is wired to another Pi. */
export function mayReport(replica: Replica, pi: NodeId, sensorKey: string): boolean {
  const id = deviceOfSensor(sensorKey);
  const device = officeDevices(replica).get(id);
  if (device === undefined) return !wasEverAdopted(replica, id);
  if (device.pi === pi || isInNetwork(device)) return true;
  return isPushed(device) && pushedTable.get(replica, pi, id) !== undefined;
}

/** This many Pis listen to a device that broadcasts. A fourth would add nothing. Measured. */
export const LISTENERS_MAX = 3;
/** One more Pi connects to the broker for this many sensors, so that their histories fit. */
const SENSORS_PER_BROKER_PI = 60;

/** The first of `reportingPis`. It is the only one that switches an actuator. */
export function servingPi(
  device: Device,
  working: ReadonlySet<NodeId>,
  replica: Replica,
): NodeId | undefined {
  return reportingPis(device, working, replica)[0];
}

/**
 * The Pis among `working` that serve a device, in their order: the three nearest for a radio, and
 * three by rendezvous hashing for a broker (but see `lampPis`). A push sensor has its own Pi and
 * all that got its readings. Any other device has its own Pi. Without that, a device in the network
 * has the first by hashing that has not failed to reach it.
 */
export function reportingPis(
  device: Device,
  working: ReadonlySet<NodeId>,
  replica: Replica,
): readonly NodeId[] {
  const takers = isPushed(device) ? pushedPis(replica).get(device.id) : undefined;
  if (takers) return [...new Set([device.pi, ...takers])].filter((pi) => working.has(pi));

  const reach = reachOf(device);
  if (reach === "broker") return brokerPis(replica)(working).get(device.id) ?? [];
  const near = reach === "radio" ? hearingPis(replica).get(device.id) : undefined;
  const listeners = near?.filter((pi) => working.has(pi)).slice(0, LISTENERS_MAX);
  if (listeners?.length) return listeners;

  if (working.has(device.pi)) return [device.pi];
  const pis = reach ? byWeight(device, [...working], replica) : [];
  const reaching = pis.filter((pi) => unreachedTable.get(replica, pi, device.id) === undefined);
  return (reaching.length > 0 ? reaching : pis).slice(0, 1);
}

/** Without these, each lost Pi and each edit would hash all devices again. */
const weightsOf = oncePer((_: Device) => new Map<NodeId, number>());

function byWeight(device: Device, pis: readonly NodeId[], replica: Replica): readonly NodeId[] {
  return rendezvous(device.id, pis, replica.ports.hash, weightsOf(device));
}

/**
 * Those of a device's `reportingPis` that listen now. The first does it alone while it is not
 * `offline`, and says that the device needs no more.
 */
export function listeningPis(
  device: Device,
  pis: readonly NodeId[],
  offline: readonly NodeId[],
  replica: Replica,
): readonly NodeId[] {
  const [first] = pis;
  if (first === undefined || offline.includes(first) || reachOf(device) !== "broker") return pis;
  return frequentTable.get(replica, first, device.id) === undefined ? pis : [first];
}

/**
 * Whether the values of any Pi count for a device, so that none is lost when its Pis change.
 */
export function isHeardByRadio(device: Device | undefined): boolean {
  return device !== undefined && reachOf(device) === "radio";
}

/** A Pi's row about a device, if it gets no usable values from that. */
export function failureRow(replica: Replica, pi: NodeId, id: string) {
  const row = deviceProblemTable.row(replica, pi, id);
  return row && spoilsValues(row.value) ? row : undefined;
}

/**
 * The fault of a device. Each of the Pis that serve it must have found one. A Pi that gets its
 * values knows best.
 */
export function deviceFault(
  id: string,
  pis: readonly NodeId[],
  replica: Replica,
): Fault | undefined {
  const records = pis.map((pi) => deviceProblemTable.get(replica, pi, id));
  const [first] = records;
  if (first === undefined || records.includes(undefined)) return undefined;
  return faultOfRecord(records.find((one) => one && !spoilsValues(one)) ?? first, ["device"]);
}

/**
 * The Pis that have heard each device, the nearest first. Among those without a signal, the
 * device's own Pi comes first. Its fault is the one that users need to see, whereas a Pi that only
 * served the device during a failover may not even have a radio.
 */
export const hearingPis = ofTables([heardTable, ...DEVICE_SOURCES], (replica) => {
  const all = officeDevices(replica);
  const rows = heardTable.rows(replica).map(({ key, origin, value: { signal = Number.NaN } }) => {
    if (signal < 0) return { key, origin, signal };

    const isOwnPi = all.get(key)?.pi === origin;
    return { key, origin, signal: isOwnPi ? Number.MIN_SAFE_INTEGER : -Number.MAX_VALUE };
  });
  rows.sort((left, right) => right.signal - left.signal || (left.origin < right.origin ? -1 : 1));
  const byDevice = [...groupBy(rows, ({ key }) => key)];
  return new Map(byDevice.map(([id, some]) => [id, some.map(({ origin }) => origin)]));
});

/** The Pis of each sensor behind the broker. Few Pis share them, as MQTT needs much memory. */
const brokerPis = ofTables([deviceTable, successorTable], (replica) => {
  const { hash } = replica.ports;
  const sensors = [...officeDevices(replica).values()].filter((one) => reachOf(one) === "broker");
  const count = Math.max(LISTENERS_MAX, Math.ceil(sensors.length / SENSORS_PER_BROKER_PI));
  let last = { working: "", lists: new Map<string, readonly NodeId[]>() };
  return oncePer((pis: ReadonlySet<NodeId>) => {
    const working = [...pis].sort().join();
    if (working === last.working) return last.lists;
    const connected = rendezvous("broker", [...pis], hash).slice(0, count);
    const nearLamp = lampPis(replica, sensors, pis);
    const listOf = (one: Device) => {
      const all = new Set([nearLamp.get(one.id) ?? [], byWeight(one, connected, replica)].flat());
      return [...all].slice(0, LISTENERS_MAX);
    };
    last = { working, lists: new Map(sensors.map((one) => [one.id, listOf(one)])) };
    return last.lists;
  });
});

/**
 * For sensors in the room of a lamp that is behind the broker too: the Pi that switches the lamp.
 * It listens first, so that motion need not cross the mesh. One Pi gets no more of them than its
 * usual share.
 */
function lampPis(
  replica: Replica,
  sensors: readonly Device[],
  working: ReadonlySet<NodeId>,
): ReadonlyMap<string, NodeId> {
  const byId = (left: Device, right: Device) => compareTexts(left.id, right.id);
  const lamps = [...officeDevices(replica).values()]
    .filter((device) => isBrokerLamp(device) && working.has(device.pi))
    .sort(byId);
  const piOfRoom = new Map(lamps.map(({ room, pi }) => [room, pi]));

  const nearby = sensors.filter(({ room }) => room !== undefined && piOfRoom.has(room)).sort(byId);
  const byPi = groupBy(nearby, ({ room }) => piOfRoom.get(room) as NodeId);
  return new Map(
    [...byPi].flatMap(([pi, some]) =>
      some.slice(0, SENSORS_PER_BROKER_PI).map(({ id }) => [id, pi] as const),
    ),
  );
}

function isBrokerLamp({ role, config }: Device): boolean {
  return role === "actuator" && config.kind === "light" && "discovery_id" in config;
}
