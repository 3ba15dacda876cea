// The discovered devices that Pis publish. Most of what a discovered device says comes from a
// device that anybody may have put on the network or in radio range. So a discovered device can
// name only the hardware, and never a room or a safety limit.

import * as v from "valibot";
import { cutToBytes } from "#base/bytes/bytes";
import { type NodeId, shortId } from "#base/id";
import { canonicalMac } from "#base/mac";
import { oncePer } from "#base/once-per";
import { DIAGNOSIS_BYTES_MAX } from "#base/problems/diagnoses";
import { mappingOf } from "#base/settings/values";
import { hexOf } from "#firmware-bridge/buses/i2c/port";
import { type DeviceConfig, discoverableOf, parseDevice } from "#firmware-bridge/catalogue";
import type { ScannedDevice } from "#firmware-bridge/sensors/scan/scan";
import type { Entry } from "#mesh/protocol/replica/entry";
import type { Replica } from "#mesh/protocol/replica/replica";
import type { DeviceSettings } from "./schemas.ts";
import {
  type DiscoveredRecord,
  discoveredTable,
  NAMES_MAX,
  TEXT_LENGTH_MAX,
  VALUES_MAX,
} from "./tables.ts";

/**
 * The place of the discovered device with which a Pi passes the broker on to the next. It is no
 * device.
 */
export const UNREACHED_BROKER = "MQTT broker";

/** A valid row of `discoveredTable`. */
export interface DiscoveredDevice extends DiscoveredRecord {
  readonly id: string;
  readonly pi: NodeId;
  /** Missing: there is no driver for it. */
  readonly device?: DeviceConfig & { readonly settings: DeviceSettings };
}

const place = v.optional(v.union([v.string(), v.number()]));
const named = { name: v.string(), pi: v.string(), platform: v.string() };
const wiredSettings = {
  ...v.entriesFromList(["i2c_bus", "address", "channel", "device", "path"], place),
  id: v.optional(v.pipe(v.string(), v.regex(/^[0-9a-f]{2}-[0-9a-f]{12}$/))),
  kind: v.optional(v.literal("voltage")),
};
const discoverableSettings = v.pipe(
  v.string(),
  v.parseJson(),
  v.lazy((json) => {
    const own = discoverableOf(mappingOf(json).platform)?.settings ?? wiredSettings;
    return v.strictObject({ ...own, ...named });
  }),
);

/** An id has 40 characters at most, and the Pi's part takes the others. */
const PLACE_LENGTH_MAX = 31;

/**
 * The id of a discovered device: by the hardware's own id if it has one, else by its Pi and its
 * place.
 */
export function idOfDiscovered(
  pi: NodeId,
  where: string,
  settings?: Record<string, unknown>,
): string {
  const discoverable = discoverableOf(settings?.platform);
  if (discoverable && settings) return discoverable.id(settings);
  if (settings?.platform === "w1") return `w1-${settings.id}`;
  // The names of serial ports are long, and differ at their ends.
  const words = `${shortId(pi)} ${where.slice(-PLACE_LENGTH_MAX)}`.toLowerCase();
  return (words.match(/[a-z0-9]+/g) ?? []).join("-");
}

/**
 * The most discovered devices that one Pi publishes, because a stranger can announce any number of
 * devices.
 */
export const DISCOVERED_MAX = 64;

/** The valid discovered devices of all Pis, in the same order on each. */
export function allDiscovered(replica: Replica): readonly DiscoveredDevice[] {
  return [...replica.origins()]
    .flatMap((pi) => discoveredTable.rowsIn(pi))
    .flatMap(({ entry }) => discoveredIn(entry) ?? [])
    .sort((left, right) => (`${left.id} ${left.pi}` < `${right.id} ${right.pi}` ? -1 : 1));
}

/** A device as the discovery reports it. Its settings have no `pi` yet. */
export interface DetectedDevice
  extends Pick<ScannedDevice, "what" | "where">,
    Partial<Pick<ScannedDevice, "names" | "use">> {
  readonly settings?: Readonly<Record<string, unknown>>;
  readonly values?: DiscoveredDevice["values"];
  readonly needsPassword?: boolean;
  /** In dBm. */
  readonly signal?: number | undefined;
}

/** The discovered device that a Pi publishes for a device. Undefined if readers would refuse it. */
export function ownDiscovered(pi: NodeId, found: DetectedDevice): DiscoveredDevice | undefined {
  const { settings, names = [], values = [] } = found;
  const where = found.where.slice(-TEXT_LENGTH_MAX);
  return parseDiscovered(pi, idOfDiscovered(pi, where, settings), {
    what: cutToBytes(found.what, DIAGNOSIS_BYTES_MAX),
    where,
    settings: settings && JSON.stringify({ ...settings, pi }),
    isAutomatic: found.use === "by itself" ? 1 : undefined,
    needsPassword: found.needsPassword ? 1 : undefined,
    signal: found.signal,
    names: [...new Set(names)].slice(0, NAMES_MAX),
    values: values.slice(0, VALUES_MAX),
  });
}

const discoveredIn = oncePer((entry: Entry) => {
  const row = discoveredTable.read(entry);
  return row && parseDiscovered(row.origin, row.key, row.value);
});

/** Undefined if the Pi could not have found this. */
function parseDiscovered(
  pi: NodeId,
  id: string,
  record: DiscoveredRecord,
): DiscoveredDevice | undefined {
  if (record.settings === undefined) {
    return id === idOfDiscovered(pi, record.where) ? { ...record, id, pi } : undefined;
  }
  const read = v.safeParse(discoverableSettings, record.settings);
  if (!read.success || id !== idOfDiscovered(pi, record.where, read.output)) return undefined;
  const settings = read.output as DeviceSettings;
  const parsed = parseDevice(id, settings);
  if (!parsed.ok || settings.pi !== pi || hardwareOf(parsed.value) === undefined) return undefined;
  // Other Pis would connect to a wireless device, so only an administrator can choose one.
  const isAutomatic = discoverableOf(settings.platform) ? undefined : record.isAutomatic;
  return { ...record, isAutomatic, id, pi, device: { ...parsed.value, settings } };
}

/** Names the hardware of a device. Undefined for platforms that no Pi can find. */
function hardwareOf({ pi, config }: DeviceConfig): string | undefined {
  if ("i2cBus" in config) return `${pi} i2c-${config.i2cBus} ${hexOf(config.address)}`;
  switch (config.platform) {
    case "iio":
      return `${pi} ${config.device ?? "iio"}`;
    case "w1":
      return `${pi} ${config.id ?? "w1"}`;
    case "serial":
      return `${pi} ${config.path}`;
    case "shelly":
      return `${canonicalMac(config.mac ?? "") ?? config.address} ${config.channel}`;
    default:
      return discoverableOf(config.platform)?.id({ ...config });
  }
}

const knownHardware = oncePer(hardwareOf);
const keptId = ({ config }: DeviceConfig) => ("channels" in config ? config.name : undefined);

/**
 * Returns a function that tells whether one of these devices uses the hardware of a discovered
 * device.
 */
export function usedBy(devices: Iterable<DeviceConfig>): (discovered: DiscoveredDevice) => boolean {
  // A device keeps the id of its discovered device when somebody chooses another of its channels.
  const used = new Set([...devices].flatMap((one) => [knownHardware(one), keptId(one)]));
  return ({ pi, names, device }) => {
    if (device === undefined) return false;
    const { config } = device;
    const others =
      config.platform === "shelly"
        ? [`${config.address} ${config.channel}`]
        : [config.platform, ...names].map((name) => `${pi} ${name}`);
    return [hardwareOf(device) ?? "", ...others].some((one) => used.has(one));
  };
}
