import * as v from "valibot";
import { readBuiltFile } from "#base/built-file";
import { parseNodeId } from "#base/id";
import { list, textParameter } from "#feature/fields";
import { encodedJson, type Operation, operation, Refused } from "#feature/operation";
import { NO_SUCH_PI, pinsOf } from "./conflicts.ts";
import { officeDevices } from "./devices.ts";
import { allDeviceSettingsSchema, deviceSchema, pinSchema, platformSchema } from "./schemas.ts";
import type { Devices } from "./served-devices.ts";
import { deviceDocuments } from "./status.ts";

export const deviceOperations: readonly Operation<Devices>[] = [
  operation({
    at: "GET /v1/devices",
    summary: "All sensors and outputs, their state, and the Pis that serve them",
    returns: list(deviceSchema),
    run: (_, devices) => deviceDocuments(devices),
  }),
  operation({
    at: "GET /v1/device-settings",
    summary: "The settings of all devices by their ids, without passwords",
    // A URL in them is enough to switch a device.
    needs: "administrator",
    returns: allDeviceSettingsSchema,
    answers: { 200: "The values of `device/ID`." },
    run: ({ context }) =>
      Object.fromEntries(
        [...officeDevices(context.replica)].map(([id, one]) => [id, one.settings]),
      ),
  }),
  operation({
    at: "GET /v1/platforms",
    summary: "The platforms of devices, and their settings",
    returns: list(platformSchema),
    run: async () => encodedJson(await readBuiltFile("platforms.json")),
  }),
  operation({
    at: "GET /v1/pins/{pi}",
    summary: "The 40 pins of a Pi, and the devices on them",
    params: v.object({ pi: textParameter("did:key:z6Mk") }),
    returns: list(pinSchema),
    answers: { 404: "No Pi has this id." },
    run: ({ params, context: { replica } }) => {
      const pi = parseNodeId(params.pi);
      if (pi === undefined || replica.state(pi) === undefined) throw new Refused(404, NO_SUCH_PI);
      return pinsOf(replica, pi);
    },
  }),
];
