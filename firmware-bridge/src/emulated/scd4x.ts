// Emulates the I2C commands of the Sensirion SCD4x CO₂ sensor, for tests and the demo. It shares no
// code with the real driver, not even the checksum, so a mistake in the driver isn't repeated here.
// Section numbers refer to the datasheet, and a "word" is a 16-bit number.

import type { Clock, Millis } from "#base/time/time";
import type { EmulatedAir } from "./description.ts";
import type { EmulatedChip } from "./i2c-bus.ts";
import { checkWord, encodeResponse, refuse } from "./sensirion.ts";

/** The commands that are modelled (table 9). The chip refuses all others. */
const COMMAND = {
  startPeriodicMeasurement: 0x21b1,
  readMeasurement: 0xec05,
  stopPeriodicMeasurement: 0x3f86,
  setTemperatureOffset: 0x241d,
  setSensorAltitude: 0x2427,
  setAmbientPressure: 0xe000,
  setAutomaticSelfCalibration: 0x2416,
  getDataReadyStatus: 0xe4b8,
} as const;
const ALLOWED_WHILE_MEASURING: readonly number[] = [
  COMMAND.readMeasurement,
  COMMAND.stopPeriodicMeasurement,
  COMMAND.setAmbientPressure,
  COMMAND.getDataReadyStatus,
];

const INTERVAL_MS: Millis = 5_000;
/** The chip warms itself by this many °C, which its default offset cancels out (3.6.1). */
const SELF_HEATING = 4;
/** Only the lowest 11 bits of the status have a meaning (3.8.2). */
const STATUS = { ready: 0x8006, waiting: 0x8000 } as const;
const WORD_MAX = 0xffff;

/**
 * An SCD40 or SCD41 that has just been powered on. Its commands take no time, and its CO₂ value
 * doesn't depend on the air pressure.
 */
export class EmulatedScd4x implements EmulatedChip {
  /** When the next unread measurement is ready. This is undefined while the chip is idle. */
  private readyMs: Millis | undefined;
  private temperatureOffset = SELF_HEATING;
  private response: number[] = [];
  private readonly air: () => EmulatedAir;
  private readonly clock: Pick<Clock, "monotonicMs">;

  constructor(air: () => EmulatedAir, clock: Pick<Clock, "monotonicMs">) {
    this.air = air;
    this.clock = clock;
  }

  /** Returns the response to the last command, with a checksum after each word. */
  read(length: number): Uint8Array {
    return encodeResponse(this.response.splice(0), length);
  }

  write([high = 0, low = 0, ...argument]: Uint8Array): void {
    const command = (high << 8) | low;
    if (this.readyMs !== undefined && !ALLOWED_WHILE_MEASURING.includes(command)) refuse();

    this.response = this.execute(command, argument);
  }

  private execute(command: number, argument: readonly number[]): number[] {
    switch (command) {
      case COMMAND.startPeriodicMeasurement:
        this.readyMs = this.clock.monotonicMs() + INTERVAL_MS;
        return [];
      case COMMAND.stopPeriodicMeasurement:
        this.readyMs = undefined;
        return [];
      case COMMAND.getDataReadyStatus:
        return [this.unreadForMs() >= 0 ? STATUS.ready : STATUS.waiting];
      case COMMAND.readMeasurement:
        return this.takeMeasurement();
      case COMMAND.setTemperatureOffset:
        this.temperatureOffset = (checkWord(argument) * 175) / WORD_MAX;
        return [];
      case COMMAND.setSensorAltitude:
      case COMMAND.setAmbientPressure:
      case COMMAND.setAutomaticSelfCalibration:
        // These settings have no effect here, so we only verify the argument's checksum.
        checkWord(argument);
        return [];
      default:
        return refuse();
    }
  }

  /** How long a measurement has been waiting to be read. This is negative if there is none. */
  private unreadForMs(): Millis {
    return this.clock.monotonicMs() - (this.readyMs ?? Number.POSITIVE_INFINITY);
  }

  /** Each measurement can only be read once (3.5.2). */
  private takeMeasurement(): number[] {
    const unreadMs = this.unreadForMs();
    if (unreadMs < 0) return [];

    // The chip measures every 5 s, no matter when it is read.
    this.readyMs = this.clock.monotonicMs() + INTERVAL_MS - (unreadMs % INTERVAL_MS);
    const { co2, temperature, humidity } = this.air();
    const reported = temperature + SELF_HEATING - this.temperatureOffset;
    // A word's range stands for -45 to 130 °C, and for 0 to 100 % humidity.
    return [co2, ((reported + 45) / 175) * WORD_MAX, (humidity / 100) * WORD_MAX].map(Math.round);
  }
}
