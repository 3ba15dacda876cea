// The API operations that read devices, platforms and pins. The operations that change devices are
// in the `overview` feature.

import * as v from "valibot";
import { readBuiltFile } from "#base/built-file";
import { itemGone } from "#base/problems/refusals";
import { type Caller, meets } from "#feature/caller";
import { list, textParameter } from "#feature/fields";
import { type Call, encodedJson, type Operation, operation, Refused } from "#feature/operation";
import { placeFilter } from "#feature/place-filter";
import type { Replica } from "#mesh/protocol/replica/replica";
import { nodesFeature } from "../nodes/feature.ts";
import { knownNode, NO_SUCH_NODE, nodeParams } from "../nodes/operations.ts";
import { type Device, officeDevices } from "./devices.ts";
import { pinsOf } from "./resource-conflicts.ts";
import {
  allDeviceSettingsSchema,
  type DeviceDetailsDocument,
  deviceDetailsSchema,
  deviceSchema,
  type PlatformDocument,
  pinSchema,
  platformSchema,
} from "./schemas.ts";
import type { Devices } from "./served-devices.ts";
import { deviceDocuments } from "./status.ts";
import { toApiSettings } from "./stored-settings.ts";

export const NO_SUCH_DEVICE = "There is no device with this ID.";

export const deviceOperations: readonly Operation<Devices>[] = [
  operation({
    at: "GET /v1/devices",
    summary: "List sensors and actuators, with their state and their Pi",
    returns: list(deviceSchema),
    filters: [placeFilter],
    run: (_, devices) => deviceDocuments(devices),
  }),
  operation({
    at: "GET /v1/devices/{id}",
    summary: "Get a device",
    params: v.object({ id: textParameter("climate") }),
    returns: deviceDetailsSchema,
    versionOf: deviceVersion,
    answers: { 404: NO_SUCH_DEVICE },
    run: ({ params, caller }, devices) => deviceDetails(devices, params.id, caller),
  }),
  operation({
    at: "GET /v1/device-settings",
    summary: "Get the settings of all devices, without passwords",
    // Settings can contain a URL with which anyone could switch the device.
    needs: "admin",
    returns: allDeviceSettingsSchema,
    answers: { 200: "The settings of each device, by device ID." },
    run: ({ context }) =>
      Object.fromEntries(
        [...officeDevices(context.replica)].map(([id, device]) => [
          id,
          toApiSettings(device.settings),
        ]),
      ),
  }),
  operation({
    at: "GET /v1/platforms",
    summary: "List device platforms and their settings",
    returns: list(platformSchema),
    run: async () => encodedJson(await readBuiltFile("platforms.json")),
  }),
  operation({
    at: "GET /v1/platforms/{name}",
    summary: "Get a device platform and its settings",
    params: v.object({ name: textParameter("push") }),
    returns: platformSchema,
    answers: { 404: "There is no platform with this name." },
    run: async ({ params }) => {
      const platforms: PlatformDocument[] = JSON.parse(await readBuiltFile("platforms.json"));
      const found = platforms.find(({ name }) => name === params.name);
      if (!found)
        throw new Refused(404, "There is no platform with this name. See GET /v1/platforms.");
      return found;
    },
  }),
  operation({
    at: "GET /v1/nodes/{node}/pins",
    summary: "List a Pi's 40 pins and the devices that use them",
    params: nodeParams,
    returns: list(pinSchema),
    answers: { 404: NO_SUCH_NODE },
    run: ({ params, context: { replica, use } }) =>
      pinsOf(replica, knownNode(params.node, use(nodesFeature)).id),
  }),
];

/** Returns the device with this ID. Throws `Refused` with 404 if there is none. */
export function knownDevice(replica: Replica, id: string): Device {
  const found = officeDevices(replica).get(id);
  if (found === undefined)
    throw new Refused(404, itemGone(`${NO_SUCH_DEVICE} See GET /v1/devices.`));
  return found;
}

/**
 * Returns a device's state, and for administrators also its settings. Throws `Refused` with 404 if
 * the device does not exist.
 */
export function deviceDetails(devices: Devices, id: string, caller: Caller): DeviceDetailsDocument {
  const device = knownDevice(devices.context.replica, id);
  const [document] = deviceDocuments(devices, [device]);
  if (document === undefined) throw new Refused(404, itemGone(NO_SUCH_DEVICE));

  // An address in the settings is enough to switch a device.
  return meets(caller, "admin")
    ? { ...document, settings: toApiSettings(device.settings) }
    : document;
}

/**
 * Returns the data behind a device's ETag, which is its settings but not its state. Only
 * administrators get an ETag.
 */
export function deviceVersion({ params, caller, context }: Call<{ id: string }>): unknown {
  if (!meets(caller, "admin")) return undefined;
  return officeDevices(context.replica).get(params.id)?.settings;
}
