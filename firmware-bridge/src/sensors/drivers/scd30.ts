// The I2C driver for the Sensirion SCD30 CO₂ sensor.
//
// Section numbers refer to Sensirion's "Interface Description SCD30 Sensor Module", version 1.0.

import { diagnose } from "#base/problems/diagnoses";
import { codesOf, DiagnosisError } from "#base/problems/diagnosis";
import { diagnosisOfError } from "#base/problems/fault-error";
import type { Millis } from "#base/time/time";
import type { I2cAccess, I2cPlace, IdentifiedChip } from "../../buses/i2c/driver.ts";
import { I2cError } from "../../buses/i2c/port.ts";
import {
  findPressure,
  guessChip,
  measureWithSetUp,
  SensirionChip,
} from "../../buses/i2c/sensirion.ts";
import type { Measurement, MissingKind, PolledDriver } from "../polled-sensor.ts";
import type { ScdConfig } from "./scd4x.ts";

/** Commands (1.4). The argument of `START` is the air pressure in hPa, or 0 to use the altitude. */
const START = 0x0010;
const IS_READY = 0x0202;
const READ = 0x0300;
const READ_FIRMWARE_VERSION = 0xd100;
/** These commands change a setting if they have an argument, and otherwise read it. */
const INTERVAL = 0x4600;
const ALTITUDE = 0x5102;
const SELF_CALIBRATION = 0x5306;
const TEMPERATURE_OFFSET = 0x5403;

const COMMAND_MS: Millis = 10;
/** The factory setting. Another program may have stored an interval of up to half an hour. */
const INTERVAL_S = 2;
/**
 * Smaller changes of the air pressure are ignored, because the chip stores each new value in memory
 * that wears out. They affect CO₂ by less than 1%.
 */
const PRESSURE_STEP_HPA = 5;

/**
 * Sensirion SCD30: CO₂, and the temperature and humidity at the chip. The driver never stops the
 * chip, because its self-calibration needs a week of uninterrupted measurements.
 */
export class Scd30Driver implements PolledDriver {
  private readonly chip: SensirionChip;
  /**
   * Reads the chip. It runs `setUp` before the first read, and again after two failures in a row.
   */
  private readonly measureChip = measureWithSetUp(
    () => this.setUp(),
    () => this.read(),
  );
  /** The air pressure that was sent with the last `START` command, in hPa. */
  private pressure = 0;
  /** Whether the last sample had a CO₂ value. `readSample` updates this. */
  private hasCo2 = true;
  private readonly config: ScdConfig;
  private readonly access: I2cAccess;

  constructor(config: ScdConfig, access: I2cAccess) {
    this.config = config;
    this.access = access;
    this.chip = new SensirionChip(config.address, access, COMMAND_MS);
  }

  static async identify(place: I2cPlace, access: I2cAccess): Promise<IdentifiedChip> {
    const chip = new SensirionChip(place.address, access, COMMAND_MS);
    try {
      // Other chips use this address too, and could take our command as a write to a register.
      if (!(await chip.isSafeToAsk())) return guessChip("SCD30");

      await chip.readWords(READ_FIRMWARE_VERSION, 1);
      return { chip: "SCD30", match: "certain" };
    } catch (error) {
      if (isClockStretching(error)) return guessChip("SCD30");
      throw error;
    }
  }

  missing(): readonly MissingKind[] {
    if (this.hasCo2) return [];

    return [{ kind: "co2", reason: diagnose("air-sensor-incomplete", { name: "SCD30" }) }];
  }

  async measure(): Promise<readonly Measurement[]> {
    try {
      return await this.measureChip();
    } catch (error) {
      throw isClockStretching(error) ? new DiagnosisError(diagnose("scd30-bus-too-fast")) : error;
    }
  }

  async close(): Promise<void> {
    this.chip.close();
  }

  private async setUp(): Promise<void> {
    const { altitude = 0, temperatureOffset, selfCalibration } = this.config;

    await this.store(INTERVAL, INTERVAL_S);
    await this.store(ALTITUDE, altitude);
    if (temperatureOffset !== undefined) {
      await this.store(TEMPERATURE_OFFSET, 100 * temperatureOffset);
    }
    if (selfCalibration !== undefined) await this.store(SELF_CALIBRATION, Number(selfCalibration));

    // Use the air pressure from a barometer on this Pi, if there is one.
    await this.start(findPressure(this.access) ?? 0);
  }

  /** Writes a setting only if it differs, because the chip's non-volatile memory wears out. */
  private async store(setting: number, value: number): Promise<void> {
    const [stored] = await this.chip.readWords(setting, 1);
    if (stored !== Math.round(value)) await this.chip.set(setting, value);
  }

  private async start(pressure: number): Promise<void> {
    await this.chip.set(START, pressure);
    this.pressure = pressure;
  }

  private async read(): Promise<readonly Measurement[]> {
    const pressure = findPressure(this.access) ?? this.pressure;
    if (Math.abs(pressure - this.pressure) >= PRESSURE_STEP_HPA) await this.start(pressure);

    let values = await this.readSample();
    // The first sample after power-on can have 0 ppm.
    if (!this.hasCo2) values = await this.readSample();
    return values;
  }

  /** A sample consists of three 32-bit floats (1.5). A chip without data sends NaN. */
  private async readSample(): Promise<readonly Measurement[]> {
    if (!(await this.chip.waitForData(IS_READY))) {
      throw new DiagnosisError(diagnose("air-sensor-no-data", { name: "SCD30" }));
    }

    // The length is in 16-bit words, so this reads 12 bytes.
    const bytes = await this.chip.readBytes(READ, 6);
    this.hasCo2 = bytes.readFloatBE(0) > 0;

    return (["co2", "temperature", "humidity"] as const)
      .map((kind, index) => ({ kind, value: bytes.readFloatBE(4 * index) }))
      .filter(({ kind, value }) => Number.isFinite(value) && (kind !== "co2" || this.hasCo2));
  }
}

/**
 * The chip holds the clock line for up to 30 ms, and once a day for 150 ms (1.1). The I2C
 * controller of a Pi 4 or earlier then times out or loses a bit.
 */
function isClockStretching(error: unknown): boolean {
  if (error instanceof I2cError) return error.reason === "timeout";

  return codesOf(diagnosisOfError(error))?.code === "i2c-checksum";
}
