// The I2C driver for the Sensirion SCD40 and SCD41, which measure CO2, as well as the temperature
// and humidity at the chip. Section and table numbers refer to the datasheet.

import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";
import type { Millis } from "#base/time/time";
import {
  type I2cAccess,
  type I2cPlace,
  type IdentifiedChip,
  waitForChip,
} from "../../buses/i2c/driver.ts";
import {
  findPressure,
  ignoreRefusal,
  measureWithSetUp,
  SensirionChip,
} from "../../buses/i2c/sensirion.ts";
import type { Measurement, MissingKind, PolledDriver } from "../polled-sensor.ts";

/** Commands (datasheet, table 9). */
const START = 0x21b1;
const READ = 0xec05;
const STOP = 0x3f86;
const IS_READY = 0xe4b8;
const SET_ALTITUDE = 0x2427;
const SET_TEMPERATURE_OFFSET = 0x241d;
const SET_SELF_CALIBRATION = 0x2416;
/** The only setting that the chip accepts while it measures. It replaces the altitude (3.6.5). */
const SET_PRESSURE = 0xe000;
/** After a stop, the chip does not answer for this long (3.5.3). */
const STOP_MS: Millis = 500;
/** The wait between sending a command and reading its response (table 9). */
const ANSWER_MS: Millis = 1;
/** A scan only asks once, so it allows more time. */
const IDENTIFY_MS: Millis = 10;

/** The settings of an SCD4x or SCD30. */
export interface ScdConfig extends I2cPlace {
  /** The altitude in metres, which lets the chip correct its CO2 reading for the air pressure. */
  readonly altitude?: number;
  /** How much warmer the chip is than the room, in degC. */
  readonly temperatureOffset?: number;
  readonly selfCalibration?: boolean | undefined;
}

export class Scd4xDriver implements PolledDriver {
  private isStarted = false;
  private readonly chip: SensirionChip;
  private hasCo2 = true;
  /** The air pressure that we last sent to the chip, in hPa. */
  private pressure: number | undefined;

  /**
   * Takes a measurement. A single failure doesn't restart the chip, because its self-calibration
   * only counts periods of four hours without an interruption.
   */
  readonly measure = measureWithSetUp(
    () => this.setUp(),
    () => this.read(),
  );
  private readonly config: ScdConfig;
  private readonly access: I2cAccess;

  constructor(config: ScdConfig, access: I2cAccess) {
    this.config = config;
    this.access = access;
    this.chip = new SensirionChip(config.address, access, ANSWER_MS);
  }

  /** Uses `IS_READY`, because the chip responds to it even while it is measuring (3.8.2). */
  static async identify(place: I2cPlace, access: I2cAccess): Promise<IdentifiedChip | undefined> {
    await new SensirionChip(place.address, access, IDENTIFY_MS).readWords(IS_READY, 1);
    return { chip: "SCD40 or SCD41", match: "certain" };
  }

  /** Returns the kinds of reading that the last measurement lacked, with the reasons. */
  missing(): readonly MissingKind[] {
    // CO2 can fail on its own, because its lamp needs more power than the rest of the chip.
    return this.hasCo2 ? [] : [{ kind: "co2", reason: diagnose("scd4x-no-co2") }];
  }

  async close(): Promise<void> {
    // Send the stop before `chip.close()`, which refuses all further commands.
    const stopping = this.isStarted ? this.chip.send(STOP, 0) : undefined;
    this.chip.close();
    await stopping?.catch(() => {});
  }

  private async setUp(): Promise<void> {
    // After we restart, the chip may still be measuring, in which case it rejects these settings.
    // It refuses this command too if it is still busy with the stop from a previous driver.
    await this.chip.send(STOP, 0).catch(ignoreRefusal);
    await waitForChip(this.access.timers, STOP_MS);

    const { altitude, temperatureOffset, selfCalibration } = this.config;
    if (altitude !== undefined) await this.chip.set(SET_ALTITUDE, altitude);
    if (temperatureOffset !== undefined) {
      await this.chip.set(SET_TEMPERATURE_OFFSET, (temperatureOffset * 65_535) / 175);
    }
    if (selfCalibration !== undefined)
      await this.chip.set(SET_SELF_CALIBRATION, Number(selfCalibration));

    await this.chip.send(START, 0);
    this.pressure = undefined;
    this.isStarted = true;
  }

  private async read(): Promise<readonly Measurement[]> {
    await this.setPressure();

    let [co2 = 0, temperature = 0, humidity = 0] = await this.sample();
    // The first sample after starting may lack a CO2 value.
    if (co2 === 0) [co2 = 0, temperature = 0, humidity = 0] = await this.sample();
    this.hasCo2 = co2 > 0;

    // Datasheet, 3.5.2.
    return [
      ...(this.hasCo2 ? [{ kind: "co2", value: co2 } as const] : []),
      { kind: "temperature", value: -45 + (175 * temperature) / 65_535 },
      { kind: "humidity", value: (100 * humidity) / 65_535 },
    ];
  }

  /** Tells the chip the air pressure, if another sensor on this Pi measures it. */
  private async setPressure(): Promise<void> {
    const pressure = findPressure(this.access);
    if (pressure === undefined || pressure === this.pressure) return;

    await this.chip.set(SET_PRESSURE, pressure);
    this.pressure = pressure;
  }

  private async sample(): Promise<number[]> {
    if (!(await this.chip.waitForData(IS_READY)))
      throw new DiagnosisError(diagnose("scd4x-no-data"));

    return this.chip.readWords(READ, 3);
  }
}
