// Emulates the Sensirion SCD30, a CO₂ sensor on the I2C bus, following its interface description. A
// driver writes a 16-bit command, and then reads the response. `refuse` throws the error of a
// transfer that the chip doesn't acknowledge, and so does `checkWord` if an argument's checksum is
// wrong.

import type { Clock, Millis } from "#base/time/time";
import type { EmulatedAir } from "./description.ts";
import type { EmulatedChip } from "./i2c-bus.ts";
import { checkWord, encodeResponse, refuse, splitIntoWords } from "./sensirion.ts";

const COMMAND = {
  start: 0x0010,
  stop: 0x0104,
  getDataReady: 0x0202,
  readMeasurement: 0x0300,
  interval: 0x4600,
  altitude: 0x5102,
  selfCalibration: 0x5306,
  temperatureOffset: 0x5403,
  readFirmwareVersion: 0xd100,
} as const;

/** In °C. This depends on the enclosure, and the factory settings don't compensate for it. */
const SELF_HEATING = 2;
const RESPONSE_MS: Millis = 3;
/** Once a day, the chip pauses the bus ("clock stretching") for longer than a Pi waits. */
const LONG_STRETCH_EVERY_MS: Millis = 86_400_000;

/** An SCD30 with its factory settings. Its first measurement has 0 ppm of CO₂. */
export class EmulatedScd30 implements EmulatedChip {
  private readonly settings = new Map<number, number>([
    [COMMAND.interval, 2],
    [COMMAND.altitude, 0],
    [COMMAND.selfCalibration, 0],
    [COMMAND.temperatureOffset, 0],
  ]);
  /** When the next measurement is ready, or Infinity while the chip isn't measuring. */
  private readyMs: Millis = Infinity;
  private lastCommandAtMs: Millis = 0;
  private lastLongStretchAtMs: Millis;
  private hasMeasured = false;
  private response: number[] = [];
  private readonly air: () => EmulatedAir;
  private readonly clock: Pick<Clock, "monotonicMs">;

  constructor(air: () => EmulatedAir, clock: Pick<Clock, "monotonicMs">) {
    this.air = air;
    this.clock = clock;
    this.lastLongStretchAtMs = clock.monotonicMs();
  }

  read(length: number): Uint8Array {
    if (this.clock.monotonicMs() - this.lastCommandAtMs < RESPONSE_MS) refuse();

    return encodeResponse(this.response.splice(0), length);
  }

  write([high = 0, low = 0, ...argument]: Uint8Array): void {
    this.lastCommandAtMs = this.clock.monotonicMs();
    if (this.lastCommandAtMs - this.lastLongStretchAtMs >= LONG_STRETCH_EVERY_MS) {
      this.lastLongStretchAtMs = this.lastCommandAtMs;
      throw new Error("ETIMEDOUT");
    }

    this.response = this.execute((high << 8) | low, argument);
  }

  private execute(command: number, argument: readonly number[]): number[] {
    switch (command) {
      case COMMAND.start:
        checkWord(argument);
        this.scheduleMeasurement();
        return [];
      case COMMAND.stop:
        this.readyMs = Infinity;
        return [];
      case COMMAND.getDataReady:
        return [Number(this.lastCommandAtMs >= this.readyMs)];
      case COMMAND.readMeasurement:
        return this.takeMeasurement();
      case COMMAND.readFirmwareVersion:
        return [0x0342];
    }

    // Any other command reads a setting, or changes it if there is an argument.
    const stored = this.settings.get(command) ?? refuse();
    if (argument.length === 0) return [stored];

    this.settings.set(command, checkWord(argument));
    return [];
  }

  private scheduleMeasurement(): void {
    this.readyMs = this.lastCommandAtMs + 1_000 * (this.settings.get(COMMAND.interval) ?? 0);
  }

  /** A chip that is read too early sends all ones, with valid checksums. */
  private takeMeasurement(): number[] {
    const bytes = Buffer.alloc(12, 0xff);
    if (this.lastCommandAtMs < this.readyMs) return splitIntoWords(bytes);

    const { co2, temperature, humidity } = this.air();
    const offset = (this.settings.get(COMMAND.temperatureOffset) ?? 0) / 100;
    bytes.writeFloatBE(this.hasMeasured ? co2 : 0, 0);
    bytes.writeFloatBE(temperature + SELF_HEATING - offset, 4);
    bytes.writeFloatBE(humidity, 8);

    this.hasMeasured = true;
    this.scheduleMeasurement();
    return splitIntoWords(bytes);
  }
}
