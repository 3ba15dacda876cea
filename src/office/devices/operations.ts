import * as v from "valibot";
import { readBuiltFile } from "#base/built-file";
import { parseNodeId } from "#base/id";
import { isBooleanKind, isKind, isPlausible, unitOf } from "#base/readings/kind";
import { list, textParameter } from "#feature/fields";
import { encodedJson, type Operation, operation, Refused } from "#feature/operation";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import { newDeviceId } from "./changes.ts";
import { NO_SUCH_PI, pinsOf } from "./conflicts.ts";
import { officeDevices } from "./devices.ts";
import type { Devices } from "./feature.ts";
import { allFinds, type Find, UNREACHED_BROKER, usedBy } from "./finds.ts";
import {
  allDeviceSettingsSchema,
  deviceSchema,
  type FoundDocument,
  foundQuery,
  foundSchema,
  pinSchema,
  platformSchema,
} from "./schemas.ts";
import { isSignal } from "./shared/signal.ts";
import { deviceDocuments } from "./status.ts";
import { deviceProblemTable } from "./tables.ts";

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
  operation({
    at: "GET /v1/found-devices",
    summary: "The devices that any Pi reaches and nobody uses",
    // They name the addresses of plugs that have no password.
    query: foundQuery,
    returns: list(foundSchema),
    answers: {
      200: "The finds so far. All Pis now search for 30 s: ask again for more, and for values.",
    },
    run: ({ query }, devices) => {
      if (query.look !== "no") devices.search.look();
      return foundDocuments(devices);
    },
  }),
];

function foundDocuments(devices: Devices): readonly FoundDocument[] {
  const { replica } = devices.context;
  const all = officeDevices(replica);
  const working = devices.workingPis();
  const isUsed = usedBy(all.values());
  // A thermometer can't have been moved while it works, but a hacked Pi could claim that.
  const isInPlace = ({ id }: Find) => {
    const { pi, config } = all.get(id) ?? {};
    if (config?.platform !== "w1" || pi === undefined) return false;
    return working.has(pi) && deviceProblemTable.get(replica, pi, id) === undefined;
  };
  const fresh = allFinds(replica)
    .filter(({ where }) => where !== UNREACHED_BROKER)
    .filter((find) => working.has(find.pi) && !isUsed(find) && !isInPlace(find));
  // Several Pis may have found one device. The nearest comes last, and so wins.
  const signalOf = ({ signal }: Find) => (isSignal(signal) ? signal : -Number.MAX_VALUE);
  fresh.sort((left, right) => compareTexts(left.id, right.id) || signalOf(left) - signalOf(right));
  return [...new Map(fresh.map((find) => [find.id, find])).values()].map((find) => {
    const { pi, what, where, device, signal } = find;
    const former = all.get(find.id);
    // A thermometer that was moved to another Pi keeps its id and its settings.
    const isMoved = former?.config.platform === "w1" && device?.config.platform === "w1";
    return {
      id: former === undefined || isMoved ? find.id : newDeviceId(find.id, all.keys()),
      pi,
      role: device?.role ?? "sensor",
      what,
      where,
      settings: isMoved ? { ...former.settings, pi } : (device?.settings ?? null),
      needs_password: find.needsPassword === 1,
      ...(isSignal(signal) && { signal: Math.round(signal) }),
      values: find.values.flatMap(({ kind, value }) => {
        if (!isKind(kind) || !isPlausible(kind, value)) return [];
        return { kind, value: isBooleanKind(kind) ? value === 1 : value, unit: unitOf(kind) };
      }),
    };
  });
}
