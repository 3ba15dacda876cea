// Finds the I2C buses that are worth scanning for sensors, and explains why a Pi's bus is missing.
// A multiplexer splits one bus into several "channels", each of which Linux lists as another bus.

import { diagnose } from "#base/problems/diagnoses";
import type { Diagnosis } from "#base/problems/diagnosis";
import type { SensorFiles } from "./sysfs/port.ts";

export interface I2cBusInfo {
  readonly number: number;
  /** If this is a multiplexer's channel, the number of the bus that the multiplexer is on. */
  readonly parent?: number;
}

/**
 * The adapter names of display and mainboard buses. These have no room sensors, and probing them
 * can disturb their devices.
 */
const NOT_FOR_SENSORS = [
  // The HDMI port of the Pi 3 and the Zero 2 W.
  /^bcm2835 \(i2c@7e805000\)$/,
  // The HDMI ports of the Pi 4 and the Pi 5.
  /^(fef0[49]500|107d5082[08]0)\.i2c$/,
  /hdmi|ddc|drm|dp-?aux|^aux |i915|gmbus|amdgpu|nvidia|nvkm|radeon|smbus|i801|piix4/i,
];
/** The kernel names a channel after its parent (drivers/i2c/i2c-mux.c). */
const CHANNEL = /^i2c-(\d+)-mux /;

/** Returns the buses that may have sensors, sorted by number. */
export async function i2cBuses(files: SensorFiles): Promise<readonly I2cBusInfo[]> {
  const buses: I2cBusInfo[] = [];
  for (const entry of await files.list("/dev")) {
    const number = /^i2c-(\d+)$/.exec(entry)?.[1];
    if (number === undefined) continue;

    const name = await files.read(`/sys/class/i2c-dev/i2c-${number}/name`).catch(() => "");
    if (NOT_FOR_SENSORS.some((names) => names.test(name))) continue;

    const parent = CHANNEL.exec(name)?.[1];
    buses.push({
      number: Number(number),
      ...(parent === undefined ? {} : { parent: Number(parent) }),
    });
  }
  return buses.sort((left, right) => left.number - right.number);
}

/** The boot configuration in Raspberry Pi OS 12 and later, followed by its older location. */
const BOOT_CONFIGS = ["/boot/firmware/config.txt", "/boot/config.txt"];
/** Matches a line of config.txt that turns I2C on, such as `dtparam=i2c_arm=on`. */
const BUS_ON = /^\s*dtparam=(?:[^#]*,)?i2c(?:_arm|1)?(?:=on)?\s*(?:,|#|$)/m;

/**
 * Explains why I2C is unavailable on a Raspberry Pi's pins 3 and 5, and what to do. Returns
 * undefined if I2C is available, or if this machine isn't a Raspberry Pi.
 */
export async function whyI2cIsOff(files: SensorFiles): Promise<Diagnosis | undefined> {
  if ((await files.list("/dev")).includes("i2c-1")) return undefined;

  for (const path of BOOT_CONFIGS) {
    const text = await files.read(path).catch(() => undefined);
    if (text === undefined) continue;

    if ((await files.list("/sys/bus/i2c/devices")).includes("i2c-1")) {
      return diagnose("i2c-module-missing");
    }
    if (BUS_ON.test(text)) return diagnose("i2c-needs-restart", { path });
    return diagnose("i2c-off");
  }
  return undefined;
}

/**
 * Removes the duplicates that a multiplexer causes in a scan's results, which are keyed by bus. A
 * chip on the parent bus also responds on every channel, and a chip on the most recently used
 * channel also responds on the parent bus.
 */
export function removeMultiplexerDuplicates<C extends { readonly address: number }>(
  buses: readonly I2cBusInfo[],
  chips: ReadonlyMap<number, readonly C[]>,
): ReadonlyMap<number, readonly C[]> {
  const respondsOn = (bus: number, address: number) =>
    chips.get(bus)?.some((chip) => chip.address === address) === true;
  const channelsOf = (bus: number) => buses.filter(({ parent }) => parent === bus);
  /** Whether the chip is on the bus itself, rather than on one of its channels. */
  const isWiredTo = (bus: number, address: number) =>
    respondsOn(bus, address) && channelsOf(bus).every(({ number }) => respondsOn(number, address));

  return new Map(
    buses.map(({ number, parent }) => {
      const attached = (chips.get(number) ?? []).filter(
        ({ address }) =>
          isWiredTo(number, address) && !(parent !== undefined && isWiredTo(parent, address)),
      );
      return [number, attached];
    }),
  );
}
