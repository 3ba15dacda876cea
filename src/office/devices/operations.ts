// The API operations that read device settings, platforms and pins. The operations on the devices
// themselves are in the `overview` feature.

import * as v from "valibot";
import { readBuiltFile } from "#base/built-file";
import { list, textParameter } from "#feature/fields";
import { encodedJson, type Operation, operation, Refused } from "#feature/operation";
import { nodesFeature } from "../nodes/feature.ts";
import { knownNode, NO_SUCH_NODE, nodeParams } from "../nodes/operations.ts";
import { shownSettings } from "./appliance-watts.ts";
import { officeDevices } from "./devices.ts";
import { pinsOf } from "./resource-conflicts.ts";
import {
  allDeviceSettingsSchema,
  type PlatformDocument,
  pinSchema,
  platformSchema,
} from "./schemas.ts";
import type { Devices } from "./served-devices.ts";

export const hardwareOperations: readonly Operation<Devices>[] = [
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
          shownSettings(context.replica, device),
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
