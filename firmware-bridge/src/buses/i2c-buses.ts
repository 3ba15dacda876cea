import { diagnose } from "#base/problems/diagnoses";
import type { SensorFiles } from "./sysfs/port.ts";

export interface I2cBusInfo {
  readonly number: number;
  /** For a channel of a multiplexer: the bus that the multiplexer is on. */
  readonly parent?: number;
}

/**
 * Buses of screens and mainboards, by the names of their adapters. They have no room sensors, and
 * reading can disturb them.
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

/** The I2C buses that can have sensors. */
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

/** The boot configuration of Raspberry Pi OS, from version 12 on and before. */
const BOOT_CONFIGS = ["/boot/firmware/config.txt", "/boot/config.txt"];
const BUS_ON = /^\s*dtparam=(?:[^#]*,)?i2c(?:_arm|1)?(?:=on)?\s*(?:,|#|$)/m;

/**
 * Says why a Raspberry Pi has no I2C on pins 3 and 5, and what to do. Undefined if it has, and on
 * other machines.
 */
export async function whyI2cIsOff(files: SensorFiles): Promise<string | undefined> {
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
 * Removes the copies that a multiplexer makes. A chip on its own bus answers on all channels, and a
 * chip on the channel that was used last answers on that bus too.
 */
export function withoutCopies<C extends { readonly address: number }>(
  buses: readonly I2cBusInfo[],
  chips: ReadonlyMap<number, readonly C[]>,
): ReadonlyMap<number, readonly C[]> {
  const has = (bus: number, address: number) =>
    chips.get(bus)?.some((chip) => chip.address === address) === true;
  const channelsOf = (bus: number) => buses.filter(({ parent }) => parent === bus);
  /** Whether a chip at this address is on the bus itself. */
  const isOn = (bus: number, address: number) =>
    has(bus, address) && channelsOf(bus).every(({ number }) => has(number, address));
  return new Map(
    buses.map(({ number, parent }) => {
      const own = (chips.get(number) ?? []).filter(
        ({ address }) => isOn(number, address) && !(parent !== undefined && isOn(parent, address)),
      );
      return [number, own];
    }),
  );
}
