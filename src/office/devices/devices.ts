import { type DeviceConfig, parseDevice } from "../../../firmware-bridge/src/catalogue.ts";
import {
  OUTPUT_PLATFORMS,
  type OutputPlatform,
} from "../../../firmware-bridge/src/outputs/catalogue.ts";
import { groupBy } from "../../base/group-by.ts";
import { type NodeId, shortId } from "../../base/id.ts";
import { oncePer } from "../../base/once-per.ts";
import { rendezvous } from "../../base/rendezvous.ts";
import type { Replica } from "../../mesh/protocol/replica/replica.ts";
import { ofTables } from "../../mesh/tables/cached.ts";
import { deviceOfSensor } from "./changes.ts";
import { allFinds, type Find, idOfFind, usedBy } from "./finds.ts";
import type { DeviceSettings } from "./schemas.ts";
import { deviceTable, foundTable, successorTable, unreachedTable } from "./tables.ts";

/** A sensor or output of the office. */
export type Device = DeviceConfig & {
  readonly id: string;
  /** As an administrator signed them, or as its Pi found them. */
  readonly settings: DeviceSettings;
  /** False: its Pi has found it and uses it by itself. */
  readonly isAdopted: boolean;
};

export type OutputDevice = Extract<Device, { readonly role: "output" }>;

/** The tables that `officeDevices` reads. */
export const DEVICE_SOURCES = [deviceTable, foundTable, successorTable];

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
  const automatic = allFinds(replica).filter(
    (find) => find.isAutomatic === 1 && !isAdopted(find) && !wasRemoved(replica, find),
  );
  for (const claims of groupBy(automatic, ({ id }) => id).values()) {
    for (const find of claims) {
      // Two Pis claim one 1-Wire thermometer. Neither may take it from the other.
      const device = claims.length > 1 ? usedAs(find, contestedId(find)) : usedAsFound(find);
      if (device !== undefined) devices.set(device.id, device);
    }
  }
  return devices;
});

/** Whether an administrator has added a device with this id, also if she has removed it again. */
export function wasEverAdopted(replica: Replica, id: string): boolean {
  return deviceTable.winner(replica, deviceTable.entryKey(id)) !== undefined;
}

function usedAs({ device }: Find, id: string): Device | undefined {
  if (device?.role !== "sensor") return undefined;
  return { ...device, id, config: { ...device.config, name: id }, isAdopted: false };
}

/** The same object until the find changes, so that its room is not computed again. */
const usedAsFound = oncePer((find: Find) => usedAs(find, find.id));

const contestedId = ({ id, pi }: Find) => `${id}-${shortId(pi).toLowerCase()}`;

/** Whether a device has had the id of a find, also on a Pi that this one has replaced. */
function wasRemoved(replica: Replica, find: Find): boolean {
  const formerIds = [...successorTable.rows(replica)]
    .filter(({ key }) => presentPi(replica, key) === find.pi)
    .map(({ key }) => idOfFind(key, find.where, find.device?.settings));
  return [find.id, contestedId(find), ...formerIds].some((id) => wasEverAdopted(replica, id));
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

/** Whether any Pi can serve a device. The others are wired to one. */
export function isInNetwork(device: Device): boolean {
  if (device.role === "sensor") return false;
  const platform: OutputPlatform = OUTPUT_PLATFORMS[device.config.platform];
  return platform.isInNetwork === true;
}

/** Whether a Pi may report a sensor: not if its device was removed, or is wired to another Pi. */
export function mayReport(replica: Replica, pi: NodeId, sensorKey: string): boolean {
  const id = deviceOfSensor(sensorKey);
  const device = officeDevices(replica).get(id);
  return device ? device.pi === pi || isInNetwork(device) : !wasEverAdopted(replica, id);
}

/**
 * The Pi that serves a device: its own while that is among `working`. Else, for a device in the
 * network, the first of these by rendezvous hashing that has not failed to reach it.
 */
export function servingPi(
  device: Device,
  working: ReadonlySet<NodeId>,
  replica: Replica,
): NodeId | undefined {
  if (working.has(device.pi)) return device.pi;
  const pis = isInNetwork(device) ? rendezvous(device.id, [...working], replica.ports.hash) : [];
  return pis.find((pi) => unreachedTable.get(replica, pi, device.id) === undefined) ?? pis[0];
}
