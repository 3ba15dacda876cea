// Finds the sensor chips that a Linux kernel driver reads, and converts their values to our units.
//
// The kernel has two subsystems for sensors, IIO (Industrial I/O) and hwmon (hardware monitoring).
// Both expose a chip as a folder in sysfs, with one file for each measured value, or "channel".

import { dirname } from "node:path/posix";
import { diagnose } from "#base/problems/diagnoses";
import { type Diagnosis, DiagnosisError } from "#base/problems/diagnosis";
import { fitToRange, KIND_NAMES, type Kind, propertiesOf } from "#base/readings/kind";
import type { SensorFiles } from "./port.ts";

/** A value that a kernel driver measures. */
export interface KernelChannel {
  readonly kind: Kind;
  /** The kernel's name, for example `temp` or `voltage0`. */
  readonly id: string;
  readonly file: string;
  /** The file with the number to add to a raw value. */
  readonly offsetFile?: string | undefined;
  readonly scaleFile?: string | undefined;
  /** Files that contain 1 while the driver knows that the value is wrong. */
  readonly faultFiles: readonly string[];
}

const IIO_KINDS = new Map<string, Kind>();
const HWMON_KINDS = new Map<string, Kind>();
for (const kind of KIND_NAMES) {
  const { iio, hwmon } = propertiesOf(kind);
  if (iio !== undefined) IIO_KINDS.set(iio.channel, kind);
  if (hwmon !== undefined) HWMON_KINDS.set(hwmon, kind);
}
/** Matches a file such as `in_voltage0_raw`, and captures `voltage0`, `voltage` and `raw`. */
const IIO_FILE = new RegExp(`^in_((${[...IIO_KINDS.keys()].join("|")})\\d*)_(input|raw)$`);
/** Matches a file such as `temp1_input`, and captures `temp1` and `temp`. */
const HWMON_FILE = new RegExp(`^((${[...HWMON_KINDS.keys()].join("|")})\\d+)_input$`);
/** Matches the fault files of thermocouple converters, such as `fault_oc` for a broken wire. */
const IIO_FAULT = /^fault_/;

/** Returns the channels among an IIO device's files, preferring processed values to raw ones. */
export function iioChannels(files: readonly string[]): readonly KernelChannel[] {
  const fileNames = new Set(files);
  const channels = new Map<string, KernelChannel>();
  const faultFiles = files.filter((file) => IIO_FAULT.test(file));

  for (const file of files) {
    const [, id = "", type = "", form] = IIO_FILE.exec(file) ?? [];
    const kind = IIO_KINDS.get(type);
    if (kind === undefined || (form === "raw" && fileNames.has(`in_${id}_input`))) continue;

    const findRelatedFile = (suffix: string) =>
      [`in_${id}_${suffix}`, `in_${type}_${suffix}`].find((name) => fileNames.has(name));
    const offsetFile = form === "raw" ? findRelatedFile("offset") : undefined;
    const scaleFile = form === "raw" ? findRelatedFile("scale") : undefined;
    channels.set(id, { kind, id, file, offsetFile, scaleFile, faultFiles });
  }
  return [...channels.values()];
}

export function hwmonChannels(files: readonly string[]): readonly KernelChannel[] {
  return files.flatMap((file) => {
    const [, id = "", type = ""] = HWMON_FILE.exec(file) ?? [];
    const kind = HWMON_KINDS.get(type);
    const faultFiles = files.filter((name) => name === `${id}_fault`);
    return kind === undefined ? [] : [{ kind, id, file, faultFiles }];
  });
}

/**
 * The kernel's names for chips that people buy to measure a room (drivers/iio and drivers/hwmon).
 * Only these are used automatically. A list of chips to exclude could never be complete, because
 * clocks, network cards, disks and memory have thermometers too.
 */
const ROOM_CHIPS = [
  // Temperature and humidity.
  /^(am2315|dht\d\d|humidity[-_]sensor|ens21\d\w?|hdc\d\w+|hts221|htu\d+|si70\d\d|th0\d)(@\w+)?$/,
  /^(sht\w+|sts3x|aht\d\d|hih6130|hs3001|cc2d\w+|tmp11[67]|tsys0\w+)$/,
  // Air pressure.
  /^(bm[ep]\d+|dps\d+|hp03|hp206c|icp101\w+|lps\w+|mpl3?115|ms5[68]\d\d|ms8607.*|t5403|zpa2326)$/,
  // CO2.
  /^(scd\d\w|sunrise_co2|mh-z19b)$/,
  // Fine dust.
  /^sps30$/,
  // Light.
  /^(bh17\d\d|cm32\w+|max44009|opt[34]\d+.*|tsl\d+|veml\d+)$/,
];
/** Thermometers that may measure either a room or a circuit board. Only the user can tell which. */
const THERMOMETERS = /^(lm75\w?|tmp1\d\d\w?|ds16\d\d|ds17[237]\d|ds620|adt7\d\d\d|mcp980x|jc42)$/;
/** Chips that estimate CO2 from other gases, instead of measuring it. */
const GAS_CHIPS = /^(ccs811|sgp\d\w|vz89\w+|ams-iaq-core|ens160)$/;
/** Matches the files of accelerometers and the like, whose thermometer only measures the chip. */
const MOVEMENT = /^in_(accel|anglvel|magn|incli|rot)/;

/** Whether a node uses a chip automatically, lists it as a discovered device, or ignores it. */
export type ChipUse = "by itself" | "once configured" | "not";

function decideChipUse(
  subsystem: "iio" | "hwmon",
  name: string,
  files: readonly string[],
): ChipUse {
  if (ROOM_CHIPS.some((chips) => chips.test(name))) return "by itself";
  if (subsystem === "hwmon") return THERMOMETERS.test(name) ? "once configured" : "not";
  return files.some((file) => MOVEMENT.test(file)) ? "not" : "once configured";
}

/** Describes a discovered chip, with a warning if its readings may be misleading. */
export function describeChip(
  name: string,
  channels: readonly KernelChannel[],
  use: ChipUse,
): Diagnosis {
  const kinds = [...new Set(channels.map(({ kind }) => kind))];
  const summary = `${name}: ${kinds.join(", ")}`;
  if (GAS_CHIPS.test(name)) return diagnose("found-estimated", { chip: summary });
  return use === "once configured" && kinds.includes("temperature")
    ? diagnose("found-perhaps-internal", { chip: summary })
    : summary;
}

const SUBSYSTEMS = [
  { subsystem: "iio", root: "/sys/bus/iio/devices", channelsOf: iioChannels },
  { subsystem: "hwmon", root: "/sys/class/hwmon", channelsOf: hwmonChannels },
] as const;
/** Matches the kernel's name for an I2C chip, such as `1-0076` for address 0x76 on bus 1. */
const I2C_CHIP = /^(\d+)-00([0-9a-f]{2})$/;

/** A chip that a kernel driver reads. */
export interface KernelDevice {
  readonly subsystem: "iio" | "hwmon";
  readonly folder: string;
  /** The chip's name. */
  readonly name: string;
  /** Where the chip is connected, such as `i2c-1 0x76`. This doesn't change between boots. */
  readonly place: string;
  /** All values of the `device` setting that select this chip. */
  readonly names: readonly string[];
  readonly channels: readonly KernelChannel[];
  readonly use: ChipUse;
}

/** Returns all chips that measure a supported kind. If a chip is in both subsystems, IIO wins. */
export async function kernelDevices(files: SensorFiles): Promise<readonly KernelDevice[]> {
  const devices: KernelDevice[] = [];
  for (const { subsystem, root, channelsOf } of SUBSYSTEMS) {
    for (const id of await files.list(root)) {
      const folder = `${root}/${id}`;
      const inFolder = await files.list(folder);
      const channels = channelsOf(inFolder);
      if (channels.length === 0) continue;

      const chip = await identify(files, folder, id);
      const isInBoth = devices.some(
        (other) => other.subsystem !== subsystem && other.name === chip.name,
      );
      // 1-Wire thermometers appear in hwmon too, but the `w1` platform already reads them.
      if (isInBoth || chip.name.startsWith("w1_")) continue;

      const use = decideChipUse(subsystem, chip.name, inFolder);
      devices.push({ subsystem, folder, ...chip, channels, use });
    }
  }
  return devices;
}

/** Finds a chip's name, and where it is connected. `id` is the last part of `folder`. */
async function identify(files: SensorFiles, folder: string, id: string) {
  const reported = (await files.list(folder)).includes("name")
    ? await files.read(`${folder}/name`)
    : id;

  // The chip's own folder is above `iio:device0`, or above `hwmon/hwmon1`. For example, the path
  // `.../1-0076/iio:device0` gives the chip `1-0076`, and the place `i2c-1 0x76`.
  const realPath = await files.resolve(folder);
  const chipFolder = dirname(realPath).replace(/\/hwmon$/, "");
  const chip = realPath === folder ? id : chipFolder.slice(chipFolder.lastIndexOf("/") + 1);
  const [, bus, address] = I2C_CHIP.exec(chip) ?? [];
  const place = bus === undefined ? chip : `i2c-${bus} 0x${address}`;

  // Some drivers, such as si7020 and hdc100x, report the chip's bus and address as its name.
  const name =
    reported === chip ? await files.read(`${chipFolder}/name`).catch(() => reported) : reported;
  return { name, place, names: [reported, name, id, chip, place] };
}

/** Returns the simplest `device` setting that selects only this chip, even after a reboot. */
export function settingFor(device: KernelDevice, devices: readonly KernelDevice[]): string {
  const isUnique = devices.filter(({ name }) => name === device.name).length === 1;
  return isUnique ? device.name : device.place;
}

/** Returns a chip's place, or its name if another chip shares that place, as in an MS8607. */
export function lastingNameOf(
  device: KernelDevice,
  devices: readonly KernelDevice[],
): string | undefined {
  const isUnique = (name: string) =>
    devices.filter(({ names }) => names.includes(name)).length === 1;
  return [device.place, device.name].find(isUnique);
}

/**
 * Returns the device that matches the `wanted` setting. Without one, it looks for a room sensor, or
 * else for any usable chip. Unless there is exactly one match, it throws an error that lists the
 * available devices.
 */
export function chooseDevice(
  devices: readonly KernelDevice[],
  wanted: string | undefined,
): KernelDevice {
  const forRooms = devices.filter(({ use }) => use === "by itself");
  const offered = devices.filter(({ use }) => use !== "not");
  const list = (subset: readonly KernelDevice[]) =>
    subset.map((device) => settingFor(device, devices)).join(", ");

  if (wanted !== undefined) {
    const [found, second] = devices.filter(({ names }) => names.includes(wanted));
    if (found === undefined) {
      if (devices.length === 0)
        throw new DiagnosisError(diagnose("kernel-not-found", { name: wanted }));
      throw new DiagnosisError(
        diagnose("kernel-only-others", { name: wanted, found: list(devices) }),
      );
    }
    if (second === undefined) return found;
    const matches = list(devices.filter(({ names }) => names.includes(wanted)));
    throw new DiagnosisError(diagnose("kernel-same-name", { name: wanted, found: matches }));
  }

  const [first, second] = forRooms.length > 0 ? forRooms : offered;
  if (first === undefined) {
    throw new DiagnosisError(diagnose("kernel-no-sensors"));
  }
  if (second === undefined) return first;
  throw new DiagnosisError(diagnose("kernel-several", { found: list(offered) }));
}

/**
 * Conversion factors for IIO drivers that don't use the kernel's standard units. If versions of a
 * driver differ, all their factors are listed, and only one gives a plausible value.
 */
const OTHER_UNITS: readonly (readonly [chips: RegExp, kind: Kind, factors: readonly number[]])[] = [
  [/^hp03$/, "temperature", [1e-2]],
  [/^bme[26]8\d$/, "humidity", [1e-3, 1]],
  [/^(bme68\d|bm1390)$/, "pressure", [10, 1]],
  [/^(sgp30|ams-iaq-core|vz89\w+)$/, "co2", [1e6]],
  [/^mh-z19b$/, "co2", [1]],
];
/**
 * IIO normally counts in thousandths of a degree or percent, and no chip can resolve a tenth of
 * that. A smaller scale therefore means that the driver counts in whole units, as hts221, mpl3115,
 * hp206c and older versions of hdc3020 do.
 */
const MILLI_SCALE_MIN = 0.1;
/** This driver's offset is added after scaling. Other drivers' offsets apply to the raw value. */
const OFFSET_IS_SCALED = /^icp101/;
/** hwmon counts in thousandths. */
const HWMON_FACTOR = 1e-3;

/** Converts a channel's numbers to our unit. The caller must check that the result is plausible. */
export function fromKernel(
  { subsystem, name }: KernelDevice,
  kind: Kind,
  { raw, offset, scale }: { readonly raw: number; readonly offset: number; readonly scale: number },
): number {
  const reported = OFFSET_IS_SCALED.test(name) ? raw * scale + offset : (raw + offset) * scale;
  const usualFactor = subsystem === "hwmon" ? HWMON_FACTOR : iioFactor(kind, scale);
  const exception = OTHER_UNITS.find(([chips, ofKind]) => ofKind === kind && chips.test(name));
  const values = (exception?.[2] ?? [usualFactor]).map((factor) => reported * factor);
  return values.find((value) => fitToRange(kind, value) !== undefined) ?? values[0] ?? reported;
}

/** The factor from an IIO channel's unit to ours. Some climate chips already report whole units. */
function iioFactor(kind: Kind, scale: number): number {
  const isClimate = kind === "temperature" || kind === "humidity";
  if (isClimate && Math.abs(scale) < MILLI_SCALE_MIN) return 1;
  return propertiesOf(kind).iio?.factor ?? 1;
}
