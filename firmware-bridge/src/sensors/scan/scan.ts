// Discovers the sensors that are wired to this Pi: chips with a kernel driver, 1-Wire thermometers,
// I2C chips and USB serial ports. The scan is deliberately cautious, because a command sent to the
// wrong chip could switch a relay. See "Drivers" in docs/internals/devices.md.

import { diagnose } from "#base/problems/diagnoses";
import { type Diagnosis, DiagnosisError } from "#base/problems/diagnosis";
import { diagnosisOfError } from "#base/problems/fault-error";
import { DEVICE_NAME_LENGTH_MAX } from "#base/readings/reading";
import { pause } from "#base/time/deadline";
import { SECOND_MS } from "#base/time/time";
import type { Timers } from "#base/time/timers";
import type { Hardware } from "../../buses/hardware.ts";
import type { I2cAccess, I2cPlace, IdentifiedChip } from "../../buses/i2c/driver.ts";
import { hexOf, type I2cBus, I2cError } from "../../buses/i2c/port.ts";
import { i2cBuses, removeMultiplexerDuplicates, whyI2cIsOff } from "../../buses/i2c-buses.ts";
import { BY_ID, BY_PATH, linksIn } from "../../buses/serial/port-links.ts";
import {
  type ChipUse,
  describeChip,
  kernelDevices,
  settingFor,
} from "../../buses/sysfs/devices.ts";
import type { SensorFiles } from "../../buses/sysfs/port.ts";
import type { SensorConfig } from "../../catalogue.ts";
import { PLATFORM_LIST, type PlatformName, SENSOR_PLATFORMS } from "../drivers/catalogue.ts";
import { w1Thermometers } from "../drivers/w1.ts";
import {
  I2C_ADDRESS_MAX,
  I2C_ADDRESS_MIN,
  I2C_BUS_DEFAULT,
  type Platform,
  type PlatformDeps,
} from "../platform.ts";
import type { Measurement } from "../polled-sensor.ts";

/** A chip or a port, or a bus that could not be scanned. */
export interface ScannedDevice {
  /** For example `i2c-1 0x76` or `spi0.1`. */
  readonly where: string;
  /** A description for the user. If there are no `settings`, it also says what to do. */
  readonly what: Diagnosis;
  /** The settings for adding it as a device, except `pi`. Omitted if there is no driver for it. */
  readonly settings?: Readonly<Record<string, string | number>>;
  /** All values of the `device` or `path` setting that refer to this hardware. */
  readonly names?: readonly string[];
  /**
   * "by itself" means that it is added automatically, "once configured" that it is offered for the
   * user to add, and "not" that it can't be added.
   */
  readonly use: ChipUse;
  /**
   * Whether it is safe to call `measureOnce`. A chip that merely has a sensor's address may really
   * switch relays, and many boards restart when their serial port is opened.
   */
  readonly isCertain?: boolean;
  /** The kinds that a kernel driver reports. For other chips, they follow from the platform. */
  readonly kinds?: readonly string[];
}

/**
 * Returns this machine's sensors, starting with those that have a kernel driver. The I2C chips in
 * `inUse` are neither contacted nor listed.
 */
export async function scanSensors(
  hardware: Hardware,
  timers: Timers,
  inUse: readonly I2cPlace[] = [],
): Promise<readonly ScannedDevice[]> {
  const { files } = hardware;
  const found: ScannedDevice[] = [];

  const devices = await kernelDevices(files);
  for (const device of devices) {
    const { place, names, channels, use } = device;
    if (use === "not") continue;

    const name = settingFor(device, devices).slice(0, DEVICE_NAME_LENGTH_MAX);
    const settings = { platform: "iio", name, device: place };
    const what = describeChip(device.name, channels, use);
    const kinds = channels.map(({ kind }) => kind);
    found.push({ where: place, what, settings, names, kinds, use, isCertain: true });
  }

  for (const id of await w1Thermometers(files)) {
    const settings = { platform: "w1", name: id, id };
    const what = diagnose("found-w1");
    found.push({ where: `w1 ${id}`, what, settings, use: "by itself", isCertain: true });
  }

  found.push(...(await scanBuses(hardware, timers, inUse)));

  for (const { path, names, product } of await serialPorts(files)) {
    const settings = { platform: "serial", name: "Serial board", path };
    found.push({
      where: path,
      what: product ? diagnose("found-named-port", { product }) : diagnose("found-serial-port"),
      settings,
      names,
      use: "once configured",
    });
  }
  return found;
}

/** The slowest chip, the SCD4x, has its first value after 5 s. */
const MEASURE_TRIES = 8;

/** Opens a chip, reads it once and closes it. Returns an empty list instead of rejecting. */
export async function measureOnce(
  config: SensorConfig,
  deps: PlatformDeps,
): Promise<readonly Measurement[]> {
  const platform: Platform = SENSOR_PLATFORMS[config.platform];
  const driver = await platform.create(config, deps).catch(() => undefined);
  if (driver === undefined || !("measure" in driver)) return [];

  // An empty list means that the chip has no value yet, so we retry. Undefined means that it
  // failed.
  let values: readonly Measurement[] | undefined = [];
  for (let tries = 0; values?.length === 0 && tries < MEASURE_TRIES; tries++) {
    if (tries > 0) await pause(deps.timers, SECOND_MS);
    values = await driver.measure().catch(() => undefined);
  }

  await driver.close?.().catch(() => {});
  return values ?? [];
}

async function scanBuses({ files, i2c }: Hardware, timers: Timers, inUse: readonly I2cPlace[]) {
  const buses = await i2cBuses(files);
  const offReason = await whyI2cIsOff(files);
  const found: ScannedDevice[] =
    offReason === undefined ? [] : [{ where: "i2c-1", what: offReason, use: "not" }];

  const chips = new Map<number, readonly ScannedI2cChip[]>();
  for (const { number, parent } of buses) {
    // Each channel of an I2C multiplexer appears as a bus of its own, but shares wires with its
    // `parent` bus. A chip that is in use on one can answer on the other, so skip its address on
    // both.
    const connected = buses.filter((bus) => bus.parent === number).map((bus) => bus.number);
    const used = inUse.filter(({ i2cBus }) => [number, parent, ...connected].includes(i2cBus));
    try {
      const addresses = new Set(used.map(({ address }) => address));
      chips.set(number, await scanI2c(number, { bus: i2c(number), timers }, addresses));
    } catch (error) {
      found.push({ where: `i2c-${number}`, what: diagnosisOfError(error), use: "not" });
    }
  }

  for (const [bus, busChips] of removeMultiplexerDuplicates(buses, chips)) {
    const hasChannels = buses.some(({ parent }) => parent === bus);
    for (const chip of busChips) {
      const device = toScannedDevice(bus, chip);
      found.push(hasChannels && device.settings !== undefined ? markAsUncertain(device) : device);
    }
  }
  return found;
}

/**
 * Marks a chip that was found on a multiplexer's parent bus. The last used channel can still be
 * connected to that bus, so the chip may really be on that channel.
 */
function markAsUncertain(device: ScannedDevice): ScannedDevice {
  const what = diagnose("found-multiplexed", { chip: device.what });
  return { ...device, what, use: "once configured", isCertain: false };
}

function toScannedDevice(
  bus: number,
  { address, chip, known, overlay }: ScannedI2cChip,
): ScannedDevice {
  const where = `i2c-${bus} ${hexOf(address)}`;
  if (overlay !== undefined) {
    const line = `dtoverlay=i2c-sensor,${overlay}`;
    const what = diagnose("found-needs-overlay", { chip, line });
    return { where, what, use: "not" };
  }
  if (known === undefined) return { where, what: chip, use: "not" };

  const { platform, match } = known;
  const { i2c }: Platform = SENSOR_PLATFORMS[platform];
  const isUsual = bus === I2C_BUS_DEFAULT && address === i2c?.addresses[0];
  const name = isUsual ? platform : `${platform} ${where}`;
  // `toChoose` holds example values for settings that only a person can choose.
  const settings = { platform, name, i2c_bus: bus, address, ...i2c?.toChoose };
  const isCertain = match === "certain";
  const use = isCertain && i2c?.toChoose === undefined ? "by itself" : "once configured";
  return { where, what: chip, settings, use, isCertain };
}

/** A chip that answers at an address. */
interface ScannedI2cChip {
  readonly address: number;
  readonly chip: Diagnosis;
  /** The platform that recognised it. */
  readonly known?: { readonly platform: PlatformName; readonly match: "certain" | "likely" };
  /** For a chip that needs a kernel driver, its part of the `dtoverlay=i2c-sensor,...` line. */
  readonly overlay?: string;
}

/**
 * No chip may respond at these reserved addresses (I2C specification, 3.1.12). We leave out 0x04,
 * because home-made circuits use it anyway.
 */
const RESERVED = [0x07, 0x06, 0x05] as const;

/** Three common humidity sensors share this address, and each needs a different overlay. */
const HUMIDITY_ADDRESS = 0x40;

/** Sensors that we can only guess from their fixed address, because no id can be read safely. */
const BY_ADDRESS = new Map<number, { readonly chip: Diagnosis; readonly overlay: string }>([
  [0x18, { chip: "MCP9808", overlay: "jc42" }],
  [0x38, { chip: diagnose("found-aht"), overlay: "aht10" }],
  [0x58, { chip: "SGP30", overlay: "sgp30" }],
]);

/**
 * Returns the chips on a bus. It skips the addresses in use, so that it doesn't disturb their
 * drivers. Rejects with a one-line message if the bus is unavailable or hangs.
 */
async function scanI2c(
  i2cBus: number,
  access: I2cAccess,
  inUse: ReadonlySet<number>,
): Promise<readonly ScannedI2cChip[]> {
  const found: ScannedI2cChip[] = [];
  const { bus } = access;
  const canProbe = await isProbeReliable(bus);
  const ask = canProbe
    ? (address: number) => bus.probe(address)
    : (address: number) => bus.read(address, 1);
  if (!canProbe && (await answersAtReserved(ask))) {
    throw new DiagnosisError(diagnose("i2c-answers-everywhere", { bus: i2cBus }));
  }

  for (let address = I2C_ADDRESS_MIN; address <= I2C_ADDRESS_MAX; address++) {
    if (inUse.has(address)) continue;

    const state = await classifyResponse(() => ask(address));
    // A kernel driver owns this address. If it is a sensor, `kernelDevices` finds it.
    if (state === "in use") continue;
    if (state === "no answer" && canProbe) continue;

    const chip = await identify({ i2cBus, address }, access);
    // Without a reliable probe, we also get here for addresses that didn't answer, because
    // Sensirion chips ignore a plain read. List those only if a driver has identified the chip for
    // certain.
    const isSure = chip !== undefined && chip.known?.match !== "likely";
    if (state === "present" || isSure) found.push(chip ?? unknownChip(address));
  }
  return found;
}

/**
 * Whether an empty write reliably detects chips on this bus. The Pi's HDMI ports always report
 * success. Some adapters can't send an empty write at all, such as the MCP2221, and the Pi 5's
 * adapter without the Raspberry Pi kernel.
 */
async function isProbeReliable(bus: I2cBus): Promise<boolean> {
  try {
    return !(await answersAtReserved((address) => bus.probe(address)));
  } catch (error) {
    // Assume that the adapter can't probe. The first read will reveal any other problem.
    if (error instanceof I2cError && error.reason === "other") return false;
    throw error;
  }
}

async function answersAtReserved(ask: (address: number) => Promise<unknown>): Promise<boolean> {
  for (const address of RESERVED) {
    if ((await classifyResponse(() => ask(address))) !== "present") return false;
  }
  return true;
}

async function classifyResponse(
  ask: () => Promise<unknown>,
): Promise<"present" | "no answer" | "in use"> {
  try {
    await ask();
    return "present";
  } catch (error) {
    if (!(error instanceof I2cError)) throw error;
    if (error.reason === "no answer" || error.reason === "in use") return error.reason;
    throw error;
  }
}

/** Identifies a chip, trying only the drivers whose chips can have this address. */
async function identify(place: I2cPlace, access: I2cAccess): Promise<ScannedI2cChip | undefined> {
  const { address } = place;
  for (const [platform, { i2c }] of PLATFORM_LIST) {
    if (i2c === undefined || !i2c.addresses.includes(address)) continue;
    const driver = await i2c.load();
    try {
      const found = await driver.identify(place, access);
      if (found !== undefined) return describe(address, platform, found);
    } catch (error) {
      // A missing or invalid response means a different chip, so only pass bus failures on.
      if (error instanceof I2cError && error.reason !== "no answer") throw error;
    }
  }
  return undefined;
}

function describe(address: number, platform: PlatformName, found: IdentifiedChip): ScannedI2cChip {
  const { chip } = found;
  if (found.match === "kernel") return { address, chip, overlay: found.overlay };
  return { address, chip, known: { platform, match: found.match } };
}

function unknownChip(address: number): ScannedI2cChip {
  if (address === HUMIDITY_ADDRESS) return { address, chip: diagnose("found-perhaps-humidity") };

  const usual = BY_ADDRESS.get(address);
  if (usual === undefined) return { address, chip: diagnose("found-unknown-chip") };
  const { chip, overlay } = usual;
  return { address, chip: diagnose("found-perhaps", { chip }), overlay };
}

interface SerialPort {
  /** The path that names the port's USB socket. */
  readonly path: string;
  /** All paths of the port. */
  readonly names: readonly string[];
  /** The USB device's product name, which lets people tell a board from a Zigbee stick. */
  readonly product: string | undefined;
}

/**
 * Returns the USB serial ports, each named after its socket. The other names can pass to a board in
 * another room: Linux numbers `ttyUSB0` and `ttyACM0` in order of arrival, and identical boards
 * without a serial number share one path in `by-id`, which points to the last of them.
 */
async function serialPorts(files: SensorFiles): Promise<readonly SerialPort[]> {
  const byId = await linksIn(files, BY_ID);
  const byPath = await linksIn(files, BY_PATH);
  return [...byPath].map(([device, path]) => {
    const idPath = byId.get(device);
    const names = [device, path, idPath].filter((name) => name !== undefined);
    return { path, names, product: idPath && readProduct(idPath) };
  });
}

/** Turns `/dev/serial/by-id/usb-1a86_USB_Serial-if00-port0` into "1a86 USB Serial". */
function readProduct(idPath: string): string {
  return idPath
    .slice(BY_ID.length + 1)
    .replace(/^usb-|-if\w\w(?:-port\d+)?$/g, "")
    .replace(/_+/g, " ");
}
