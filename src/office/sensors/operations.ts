import * as v from "valibot";
import { isBooleanKind, isKind, isPlausible, unitOf } from "#base/readings/kind";
import { list, textParameter } from "#feature/fields";
import { type Operation, operation, Refused } from "#feature/operation";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import { newDeviceId } from "../devices/changes.ts";
import { officeDevices } from "../devices/devices.ts";
import { devicesFeature } from "../devices/feature.ts";
import { allFinds, type Find, UNREACHED_BROKER, usedBy } from "../devices/finds.ts";
import { type FoundDocument, foundQuery, foundSchema } from "../devices/schemas.ts";
import type { Devices } from "../devices/served-devices.ts";
import { isSignal } from "../devices/shared/signal.ts";
import type { DeviceSearch } from "./search.ts";

export const searchOperations: readonly Operation<{ readonly search: DeviceSearch }>[] = [
  operation({
    at: "GET /v1/found-devices",
    summary: "The devices that any Pi reaches and nobody uses",
    query: foundQuery,
    returns: list(foundSchema),
    answers: {
      200: "The finds so far. All Pis now search for 30 s: ask again for more, and for values.",
    },
    run: ({ query, context }, { search }) => {
      if (query.look !== "no") search.look();
      return foundDocuments(context.use(devicesFeature));
    },
  }),
  operation({
    at: "GET /v1/found-devices/{id}",
    summary: "One discovered device. This starts no search",
    params: v.object({ id: textParameter("bme280") }),
    returns: foundSchema,
    answers: { 404: "No Pi has discovered an unused device with this id." },
    run: ({ params, context }) => {
      const found = foundDocuments(context.use(devicesFeature)).find(({ id }) => id === params.id);
      if (found !== undefined) return found;

      throw new Refused(404, "No discovered device has this id. See GET /v1/found-devices.");
    },
  }),
];

function foundDocuments(devices: Devices): readonly FoundDocument[] {
  const { replica } = devices.context;
  const all = officeDevices(replica);
  const working = devices.workingPis();
  const isUsed = usedBy(all.values());
  const fresh = allFinds(replica)
    .filter(({ where }) => where !== UNREACHED_BROKER)
    .filter((find) => working.has(find.pi) && !isUsed(find));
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
