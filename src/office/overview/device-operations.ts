// The API operations that add, change and remove devices. They belong to the `overview` feature,
// which combines other features, because saving a device can also add its room.

import * as v from "valibot";
import { refusal } from "#base/problems/refusals";
import { mappingOf, mergePatch, type Values } from "#base/settings/values";
import { newId } from "#base/text/readable-id";
import { described, textParameter } from "#feature/fields";
import { type Call, type Operation, operation, Refused } from "#feature/operation";
import { enteredDeviceChanges, RESERVED_DEVICE_IDS } from "../devices/changes.ts";
import { isDeviceIdTaken, officeDevices } from "../devices/devices.ts";
import { devicesFeature } from "../devices/feature.ts";
import {
  deviceDetails,
  deviceVersion,
  knownDevice,
  NO_SUCH_DEVICE,
} from "../devices/operations.ts";
import {
  type DeviceSettings,
  deviceBody,
  deviceDetailsSchema,
  devicePatchBody,
  newDeviceBody,
} from "../devices/schemas.ts";
import { DEVICE_ID_PATTERN } from "../devices/shared/device-id.ts";
import { toApiSettings } from "../devices/stored-settings.ts";
import { deviceTable } from "../devices/tables.ts";
import { nodesFeature } from "../nodes/feature.ts";
import { findNode } from "../nodes/operations.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { findOrAddRoom } from "../rooms/room-lifecycle.ts";

const tag = "Devices";
const params = v.object({
  id: described(
    v.pipe(
      textParameter("desk"),
      v.regex(
        DEVICE_ID_PATTERN,
        'An ID can have up to 40 lower-case letters, digits, "-" and "_".',
      ),
    ),
    "The ID of a device.",
  ),
});
const CONFLICT = "Another device already uses this pin, address or relay.";
const INVALID = "A setting is invalid. See the `errors` field for details.";

export const deviceWriteOperations: readonly Operation[] = [
  operation({
    at: "POST /v1/devices",
    tag,
    summary: "Add a device",
    needs: "admin",
    body: newDeviceBody,
    returns: deviceDetailsSchema,
    location: ({ id }) => `/v1/devices/${id}`,
    answers: {
      201: "The new device.",
      409: "The ID is already taken, or another device already uses this pin, address or relay.",
      422: INVALID,
    },
    run: (call) => {
      const { replica, random } = call.context;
      const isTaken = (id: string) => isDeviceIdTaken(replica, id);
      // The field is called `device_id`, because some platforms have a setting called `id`.
      const { device_id: id = newId(call.body.name, random, isTaken), ...given } = call.body;
      if (officeDevices(replica).has(id)) {
        throw new Refused(409, refusal("device-id-taken", { id }));
      }
      return saveDevice(call, id, given);
    },
  }),
  operation({
    at: "PUT /v1/devices/{id}",
    tag,
    summary: "Replace a device's settings, or add a device with this ID",
    needs: "admin",
    params,
    body: deviceBody,
    returns: deviceDetailsSchema,
    versionOf: deviceVersion,
    answers: { 200: "The updated device.", 201: "The new device.", 409: CONFLICT, 422: INVALID },
    run: (call) => saveDevice(call, call.params.id, call.body),
  }),
  operation({
    at: "PATCH /v1/devices/{id}",
    tag,
    summary: "Update a device's settings with a JSON Merge Patch",
    needs: "admin",
    params,
    body: devicePatchBody,
    returns: deviceDetailsSchema,
    versionOf: deviceVersion,
    answers: { 200: "The updated device.", 404: NO_SUCH_DEVICE, 409: CONFLICT, 422: INVALID },
    run: (call) => {
      const { id, settings } = knownDevice(call.context.replica, call.params.id);
      const { password, ...patch } = call.body;
      return saveDevice(call, id, {
        ...mappingOf(mergePatch(toApiSettings(settings), patch)),
        password,
      });
    },
  }),
  operation({
    at: "DELETE /v1/devices/{id}",
    tag,
    summary: "Remove a device",
    needs: "admin",
    params,
    versionOf: deviceVersion,
    answers: {
      204:
        "The device was removed. If a Pi can still detect it, it is listed as a discovered " +
        "device again.",
      404: NO_SUCH_DEVICE,
    },
    // A change without a value deletes the row.
    run: ({ params, caller, context }) =>
      caller.change([deviceTable.change(knownDevice(context.replica, params.id).id)]),
  }),
];

/** Stores the settings of a device, after resolving the names of its Pi and its room. */
async function saveDevice({ caller, context }: Call, id: string, given: Values) {
  const { replica, use, self } = context;
  const { password, ...settings } = given;
  if (RESERVED_DEVICE_IDS.includes(id)) {
    throw new Refused(422, refusal("device-id-reserved", { id }));
  }
  // The API's field `node` is stored under the name `pi`, which clients must not set directly.
  if ("pi" in settings) {
    const detail = 'Use the field "node" instead of "pi".';
    throw new Refused(422, detail, [{ place: [deviceTable.name, id, "pi"], detail }]);
  }

  // If no Pi matches, keep the text, so that validation reports it along with any other mistakes.
  const wantedPi = settings.node ?? officeDevices(replica).get(id)?.pi ?? self;
  const node = findNode(String(wantedPi), use(nodesFeature))?.id ?? wantedPi;
  // For a new room, this also returns the changes that add it.
  const place =
    typeof settings.room === "string" ? findOrAddRoom(settings.room, use(roomsFeature)) : undefined;
  const resolved = { ...settings, node, ...(place && { room: place.room }) } as DeviceSettings;

  const changes = enteredDeviceChanges(id, resolved, password as string | null | undefined);
  await caller.change([...(place?.changes ?? []), ...changes]);
  return deviceDetails(use(devicesFeature), id, caller);
}
