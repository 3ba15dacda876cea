// The driver for the `iio` platform, for chips that a Linux kernel driver already reads through the
// IIO or hwmon subsystem. `buses/sysfs/devices.ts` finds the chips and converts their units.

import { diagnose } from "#base/problems/diagnoses";
import { type Diagnosis, DiagnosisError } from "#base/problems/diagnosis";
import { diagnosisOfError } from "#base/problems/fault-error";
import type { Air } from "../../buses/i2c/driver.ts";
import {
  chooseDevice,
  fromKernel,
  type KernelChannel,
  type KernelDevice,
  kernelDevices,
  lastingNameOf,
} from "../../buses/sysfs/devices.ts";
import type { SensorFiles } from "../../buses/sysfs/port.ts";
import { rounded } from "../filters/filter-stages.ts";
import type { LastingNames } from "../lasting-names.ts";
import type { Measurement, MissingKind, PolledDriver } from "../polled-sensor.ts";

/** Values are rounded to remove the floating-point noise that scaling adds. */
const DECIMALS = 6;
/** Matches the names that the kernel hands out in order of arrival. */
const NUMBERED = /^(?:iio:device|hwmon)\d+$/;

/**
 * `wanted` is the `device` setting. It can be undefined if there is only one suitable chip. The
 * driver writes the air pressure to `air`, from which this machine's CO₂ sensors read it.
 */
export class IioDriver implements PolledDriver {
  private faults: readonly MissingKind[] = [];
  private readonly files: SensorFiles;
  private readonly wanted: string | undefined;
  private readonly air: Air | undefined;
  private readonly lastingNames: LastingNames | undefined;

  constructor(
    files: SensorFiles,
    wanted: string | undefined,
    air?: Air,
    lastingNames?: LastingNames,
  ) {
    this.files = files;
    this.wanted = wanted;
    this.air = air;
    this.lastingNames = lastingNames;
  }

  /** Returns the kinds of reading that failed in the last measurement, with the reasons. */
  missing(): readonly MissingKind[] {
    return this.faults;
  }

  /** Returns the values of the channels that work. Throws if all of them fail. */
  async measure(): Promise<readonly Measurement[]> {
    // We look the device up every time, because its number in sysfs can change, and because its
    // folder is incomplete while the kernel is adding it.
    const device = await this.findDevice();
    const { name, channels } = device;

    const values: Measurement[] = [];
    const faults: MissingKind[] = [];
    for (const channel of channels) {
      const { kind } = channel;
      const sameKind = channels.filter((other) => other.kind === kind);
      // `part` tells several values of the same kind apart.
      const part = sameKind.length > 1 ? { part: channel.id } : {};
      try {
        const value = await this.readChannel(device, channel);
        if (typeof value !== "number") faults.push({ kind, reason: value });
        else values.push({ kind, value, ...part });
      } catch (error) {
        faults.push({ kind, reason: explainReadError(name, error) });
        // An error without a code is a timeout. Stop here, because the other files would hang too.
        if ((error as NodeJS.ErrnoException).code === undefined) break;
      }
    }

    const pressure = values.find(({ kind }) => kind === "pressure")?.value;
    if (this.air !== undefined && pressure !== undefined) this.air.pressure = pressure;

    this.faults = faults;
    const [fault] = faults;
    if (values.length === 0 && fault !== undefined) throw new DiagnosisError(fault.reason);
    return values;
  }

  /** Finds the chip. If the settings name it by its number, it is pinned to where it is now. */
  private async findDevice(): Promise<KernelDevice> {
    const { wanted, lastingNames } = this;
    const devices = await kernelDevices(this.files);
    if (wanted === undefined || !NUMBERED.test(wanted)) return chooseDevice(devices, wanted);

    const device = chooseDevice(devices, lastingNames?.get(wanted) ?? wanted);
    const lastingName = lastingNameOf(device, devices);
    if (lastingName !== undefined) lastingNames?.pin(wanted, lastingName);
    return device;
  }

  /** Returns a channel's value in our unit, or a message that says why there is none. */
  private async readChannel(
    device: KernelDevice,
    channel: KernelChannel,
  ): Promise<number | Diagnosis> {
    const { kind, file, offsetFile, scaleFile, faultFiles } = channel;
    const { name } = device;
    const read = (fileName: string) => this.files.read(`${device.folder}/${fileName}`);

    for (const faultFile of faultFiles) {
      if ((await read(faultFile)) !== "0")
        return diagnose("kernel-fault", { name, file: faultFile });
    }

    const text = await read(file);
    const raw = text === "" ? Number.NaN : Number(text);
    if (!Number.isFinite(raw)) return diagnose("kernel-no-number", { name, file });

    const offset = offsetFile === undefined ? 0 : Number(await read(offsetFile));
    const scale = scaleFile === undefined ? 1 : Number(await read(scaleFile));
    if (scaleFile !== undefined && scale === 0)
      return diagnose("kernel-no-scale", { name, file: scaleFile });
    return rounded(fromKernel(device, kind, { raw, offset, scale }), DECIMALS);
  }
}

/** Explains why reading a kernel file of the chip called `name` failed. */
export function explainReadError(name: string, error: unknown): Diagnosis {
  const { code } = error as NodeJS.ErrnoException;
  if (code === "ENOENT" || code === "ENODEV") return diagnose("chip-gone", { name });
  if (code === undefined) return diagnosisOfError(error);
  return diagnose("chip-silent", { name, error: code });
}
