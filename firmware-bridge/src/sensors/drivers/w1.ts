// The driver for the `w1` platform, which reads a 1-Wire thermometer, such as a DS18B20, through
// the kernel's files.

import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";
import type { SensorFiles } from "../../buses/sysfs/port.ts";
import type { Measurement, PolledDriver } from "../polled-sensor.ts";
import { explainReadError } from "./iio.ts";

const ROOT = "/sys/bus/w1/devices";
/** The family codes of DS18S20, DS1822, DS18B20, DS1825, DS28EA00. */
const THERMOMETER = /^(10|22|28|3b|42)-[0-9a-f]{12}$/;
/** A DS18x20 reports 85 °C between powering on and its first measurement (datasheet). */
const POWER_ON_MILLI = 85_000;

/** Returns the ids of the 1-Wire thermometers that the kernel has found. */
export async function w1Thermometers(files: SensorFiles): Promise<readonly string[]> {
  return (await files.list(ROOT)).filter((id) => THERMOMETER.test(id));
}

/** `wanted` is the thermometer's id. It can be undefined if only one is connected. */
export class W1Driver implements PolledDriver {
  private readonly files: SensorFiles;
  private readonly wanted: string | undefined;

  constructor(files: SensorFiles, wanted: string | undefined) {
    this.files = files;
    this.wanted = wanted;
  }

  async measure(): Promise<readonly Measurement[]> {
    const id = this.wanted ?? (await this.findOnlyThermometer());
    const text = await this.files.read(`${ROOT}/${id}/w1_slave`).catch((error: unknown) => {
      throw new DiagnosisError(explainReadError(id, error));
    });

    const milli = parse(id, text);
    if (milli === POWER_ON_MILLI) {
      throw new DiagnosisError(diagnose("w1-lost-power", { id }));
    }
    return [{ kind: "temperature", value: milli / 1_000 }];
  }

  private async findOnlyThermometer(): Promise<string> {
    const found = await w1Thermometers(this.files);
    const [first, second] = found;
    if (first === undefined) {
      throw new DiagnosisError(diagnose("w1-none"));
    }
    if (second !== undefined) {
      throw new DiagnosisError(diagnose("w1-several", { found: found.join(", ") }));
    }
    return first;
  }
}

/** Returns the temperature in a `w1_slave` file, in thousandths of a °C. Throws if it's corrupt. */
function parse(id: string, text: string): number {
  // The file has two lines, each starting with nine bytes in hexadecimal. The first line ends like
  // `crc=57 YES`, and the second like `t=23125`.
  const check = /crc=[0-9a-f]{2} (YES|NO)/.exec(text)?.[1];
  const milli = /t=(-?\d+)/.exec(text)?.[1];
  // A response of all zeros has a valid checksum, but means a short to ground rather than 0 °C.
  const isBlank = /^(00 ){9}/.test(text);
  if (check !== "YES" || milli === undefined || isBlank) {
    throw new DiagnosisError(diagnose("w1-checksum", { id }));
  }
  return Number(milli);
}
