import { diagnose } from "#base/problems/diagnoses";
import { pause } from "#base/time/deadline";
import type { Millis } from "#base/time/time";
import {
  answersWithWord,
  type I2cAccess,
  type I2cPlace,
  type IdentifiedChip,
  wordsOf,
  wordWithCrc,
} from "../../buses/i2c/driver.ts";
import type { Measurement, MissingKind, PolledDriver } from "../polled-sensor.ts";

/** Commands (datasheet, table 9). */
const START = Uint8Array.of(0x21, 0xb1);
const READ = Uint8Array.of(0xec, 0x05);
const STOP = Uint8Array.of(0x3f, 0x86);
const IS_READY = Uint8Array.of(0xe4, 0xb8);
const SET_ALTITUDE = [0x24, 0x27] as const;
const SET_TEMPERATURE_OFFSET = [0x24, 0x1d] as const;
const SET_SELF_CALIBRATION = [0x24, 0x16] as const;
/** The only setting that the chip accepts while it measures. It replaces the altitude (3.6.5). */
const SET_PRESSURE = [0xe0, 0x00] as const;
/** In hPa (3.6.5). */
const PRESSURE_MIN = 700;
const PRESSURE_MAX = 1_200;
/** After a stop, the chip does not answer for this long (3.5.3). */
const STOP_MS: Millis = 500;
/** Between a command and its answer (table 9). */
const ANSWER_MS: Millis = 1;
/** A measurement comes every 5 s (3.5.1). Twice that is too late. */
const READY_MS_MAX: Millis = 10_000;
const READY_POLL_MS: Millis = 250;
/** The chip has data if any of these bits is set (3.8.2). */
const READY_MASK = 0x07ff;

interface Scd4xConfig extends I2cPlace {
  /** Metres above the sea. CO2 depends on the air pressure. */
  readonly altitude?: number;
  /** How much warmer the chip is than the room, in degC. */
  readonly temperatureOffset?: number;
  readonly selfCalibration?: boolean | undefined;
}

/** Sensirion SCD40 and SCD41: CO2, and the temperature and humidity at the chip. */
export class Scd4xDriver implements PolledDriver {
  private state: "unknown" | "measuring" = "unknown";
  private isClosed = false;
  private hasCo2 = true;
  /** The air pressure that the chip knows, in hPa. */
  private pressure: number | undefined;

  constructor(
    private readonly config: Scd4xConfig,
    private readonly access: I2cAccess,
  ) {}

  /** The chip also answers this command while it measures (3.8.2). */
  static async identify(place: I2cPlace, access: I2cAccess): Promise<IdentifiedChip | undefined> {
    const isKnown = await answersWithWord(place, IS_READY, access);
    return isKnown ? { chip: "SCD40 or SCD41", match: "certain" } : undefined;
  }

  missing(): readonly MissingKind[] {
    // The lamp for CO2 needs more power than the rest of the chip.
    return this.hasCo2 ? [] : [{ kind: "co2", reason: diagnose("scd4x-no-co2") }];
  }

  async measure(): Promise<readonly Measurement[]> {
    try {
      if (this.state === "unknown") await this.setUp();
      await this.setPressure();
      let [co2 = 0, temperature = 0, humidity = 0] = await this.sample();
      // The first sample after a start can have no CO2.
      if (co2 === 0) [co2 = 0, temperature = 0, humidity = 0] = await this.sample();
      this.hasCo2 = co2 > 0;
      // Datasheet, 3.5.2.
      return [
        ...(this.hasCo2 ? [{ kind: "co2", value: co2 } as const] : []),
        { kind: "temperature", value: -45 + (175 * temperature) / 65_535 },
        { kind: "humidity", value: (100 * humidity) / 65_535 },
      ];
    } catch (error) {
      this.state = "unknown";
      throw error;
    }
  }

  async close(): Promise<void> {
    this.isClosed = true;
    if (this.state !== "measuring") return;

    await this.access.bus.write(this.config.address, STOP).catch(() => {});
  }

  private async setUp(): Promise<void> {
    // After a restart it can still be measuring, and then accepts no other settings.
    await this.write(STOP);
    await pause(this.access.timers, STOP_MS);
    const { altitude, temperatureOffset, selfCalibration } = this.config;
    if (altitude !== undefined) await this.set(SET_ALTITUDE, altitude);
    if (temperatureOffset !== undefined) {
      await this.set(SET_TEMPERATURE_OFFSET, (temperatureOffset * 65_535) / 175);
    }
    if (selfCalibration !== undefined)
      await this.set(SET_SELF_CALIBRATION, Number(selfCalibration));
    await this.write(START);
    this.pressure = undefined;
    this.state = "measuring";
  }

  private async setPressure(): Promise<void> {
    const pressure = Math.round(this.access.air?.pressure ?? 0);
    if (pressure === this.pressure || pressure < PRESSURE_MIN || pressure > PRESSURE_MAX) return;
    await this.set(SET_PRESSURE, pressure);
    this.pressure = pressure;
  }

  private async set(command: readonly [number, number], value: number): Promise<void> {
    await this.write(Uint8Array.of(...command, ...wordWithCrc(Math.round(value))));
    await pause(this.access.timers, ANSWER_MS);
  }

  private async sample(): Promise<number[]> {
    await this.waitReady();
    return this.ask(READ, 9);
  }

  private async waitReady(): Promise<void> {
    for (let waitedMs = 0; waitedMs < READY_MS_MAX; waitedMs += READY_POLL_MS) {
      const [status = 0] = await this.ask(IS_READY, 3);
      if ((status & READY_MASK) !== 0) return;
      await pause(this.access.timers, READY_POLL_MS);
    }
    throw new Error(diagnose("scd4x-no-data"));
  }

  private async ask(command: Uint8Array, bytes: number): Promise<number[]> {
    await this.write(command);
    await pause(this.access.timers, ANSWER_MS);
    return wordsOf(await this.access.bus.read(this.config.address, bytes));
  }

  private async write(bytes: Uint8Array): Promise<void> {
    // This ends a measurement that is still waiting for the chip. The error is never shown.
    if (this.isClosed) throw new Error("closed");

    return this.access.bus.write(this.config.address, bytes);
  }
}
