// Ties a reading to the settings that made it. Each reading, and each alert that it raises, carries
// a hash of the settings that say what its device reads. Once those settings have changed, every Pi
// can tell that the reading no longer counts, even if the Pi that wrote it is switched off.
//
// Each kind has its own hash, which leaves out the settings that can't affect that kind. A leak
// sensor may only say "wet" once, so correcting its thermometer must not end its alert.

import { getOrCreate } from "#base/maps";
import { oncePer } from "#base/once-per";
import { isAlarmKind, type Kind } from "#base/readings/kind";
import { pickUnits } from "#base/readings/lines/field-value";
import { splitList } from "#base/readings/lines/fields";
import { readLabel } from "#base/readings/lines/label";
import { isState } from "#base/readings/validity";
import { mappingOf, type Values } from "#base/settings/values";
import { hashOf } from "#base/text/room-name";
import type { SensorConfig } from "#firmware-bridge/catalogue";
import { isCalibration } from "#firmware-bridge/sensors/filters/filters";
import type { Replica } from "#mesh/protocol/replica/replica";
import { type Device, officeDevices } from "./devices.ts";
import { deviceOfSensor } from "./shared/device-id.ts";

/** A reading, or the breach of a rule that it has caused. */
export interface HashedReading {
  readonly sensor: string;
  readonly kind: Kind;
  /** Version 0.8.0 didn't write this. */
  readonly settingsHash?: number | undefined;
}

/** A hash below this number takes three bytes in a record. */
const HASH_LIMIT = 2 ** 21;

/**
 * The settings that affect all of a device's readings, by their names in the driver's config. The
 * hashes are stored, so changing this list forgets the readings of the devices that it affects.
 */
const DEVICE_SETTINGS = [
  "platform",
  "i2cBus",
  "channel",
  "scale",
  "chip",
  "pin",
  "pinOutside",
  "pinInside",
  "inverted",
  "device",
  "id",
  "path",
  "topic",
  "discovery_id",
];

const knownHashes = oncePer((_: SensorConfig) => new Map<Kind, number>());

/** Returns the hash of the settings that decide a device's readings of one kind. */
export function hashSettings(config: SensorConfig, kind: Kind): number {
  return getOrCreate(knownHashes(config), kind, () => {
    const text = JSON.stringify(pickSettings(config, kind));
    return Number.parseInt(hashOf(text), 36) % HASH_LIMIT;
  });
}

/** Returns the hash that a new reading would get, or undefined if the sensor has no settings. */
export function findSettingsHash(replica: Replica, sensor: string, kind: Kind): number | undefined {
  const device = officeDevices(replica).get(deviceOfSensor(sensor));
  return device?.role === "sensor" ? hashSettings(device.config, kind) : undefined;
}

/** Whether a reading was made with its device's present settings. */
export function matchesSettings(replica: Replica, reading: HashedReading): boolean {
  return matchesDevice(officeDevices(replica).get(deviceOfSensor(reading.sensor)), reading);
}

/** Does the same as `matchesSettings`, for a caller that has already looked up the device. */
export function matchesDevice(
  device: Device | undefined,
  { kind, settingsHash }: HashedReading,
): boolean {
  if (device?.role !== "sensor") return true;

  const { config } = device;
  if (settingsHash !== undefined) return settingsHash === hashSettings(config, kind);

  // Without a hash, a reading counts unless the settings rule out its kind. A leak still counts if
  // another kind is chosen, because a line of JSON can name its own kind.
  if (config.leftOut?.includes(kind)) return false;
  return isAlarmKind(kind) || (mappingOf(config).kind ?? kind) === kind;
}

/** Picks the settings that affect one kind. JSON leaves out those that are undefined. */
function pickSettings(config: SensorConfig, kind: Kind): Values {
  const settings = mappingOf(config);
  return {
    ...Object.fromEntries(DEVICE_SETTINGS.map((name) => [name, settings[name]])),
    // A network device is still the same device when its IP address changes.
    address: settings.mac ?? settings.address,
    // A sensor may only say "wet" once, so stating the kind that it already reads must keep that.
    kind: isAlarmKind(kind) && settings.kind === kind ? undefined : settings.kind,
    fields: pickFields(settings, kind),
    chosenChannel: mappingOf(settings.channels)[kind],
    units: isState(kind) ? [] : pickUnits(kind, splitList(settings.unit as string | undefined)),
    filters: config.filters[kind]?.filter(isCalibration) ?? [],
    isLeftOut: config.leftOut?.includes(kind) ?? false,
  };
}

/** Returns the chosen fields, apart from those whose labels name another kind. */
function pickFields(settings: Values, kind: Kind): readonly string[] | undefined {
  if (typeof settings.field !== "string") return undefined;

  const findKind = (field: string) => readLabel(field.split(".").slice(-1))?.kind;
  const fields = splitList(settings.field.toLowerCase()).filter(
    (field) => settings.kind !== undefined || (findKind(field) ?? kind) === kind,
  );

  // The "wet" of any leak probe is real, so it doesn't matter which probes are chosen.
  const areProbes = fields.length > 0 && fields.every((field) => findKind(field) === kind);
  return isAlarmKind(kind) && areProbes ? undefined : fields.sort();
}
