// The I2C driver for Sensirion's SHT30, SHT31 and SHT35 temperature and humidity sensors. Section
// and table numbers refer to the datasheet.

import type { Millis } from "#base/time/time";
import {
  answersWithWord,
  type I2cAccess,
  type I2cPlace,
  type IdentifiedChip,
  waitForChip,
  wordsOf,
} from "../../buses/i2c/driver.ts";
import type { Measurement, PolledDriver } from "../polled-sensor.ts";

/** One measurement with high repeatability, without clock stretching (table 9). */
const MEASURE = Uint8Array.of(0x24, 0x00);
/** A measurement takes at most 15 ms (table 4). */
const MEASURE_MS: Millis = 20;
const ANSWER_BYTES = 6;
/** Reads the status register (table 18). */
const READ_STATUS = Uint8Array.of(0xf3, 0x2d);
/** Stops periodic measurements (4.8), during which the chip rejects our other commands. */
const STOP = Uint8Array.of(0x30, 0x93);
const STOP_MS: Millis = 1;

export class Sht3xDriver implements PolledDriver {
  private state: "unknown" | "idle" = "unknown";
  private readonly place: I2cPlace;
  private readonly access: I2cAccess;

  constructor(place: I2cPlace, access: I2cAccess) {
    this.place = place;
    this.access = access;
  }

  /** Recognises the chip during a bus scan, by its 16-bit status word with a valid checksum. */
  static async identify(place: I2cPlace, access: I2cAccess): Promise<IdentifiedChip | undefined> {
    const isKnown = await answersWithWord(place, READ_STATUS, access);
    return isKnown ? { chip: "SHT30, SHT31 or SHT35", match: "certain" } : undefined;
  }

  async measure(): Promise<readonly Measurement[]> {
    const { address } = this.place;
    const { bus, timers } = this.access;
    if (this.state === "unknown") {
      // Another program may have started periodic measurements. If not, this command may fail.
      await bus.write(address, STOP).catch(() => {});
      await waitForChip(timers, STOP_MS);
    }

    // Only a complete measurement proves that the chip is idle, because the stop may have been lost.
    this.state = "unknown";
    await bus.write(address, MEASURE);
    await waitForChip(timers, MEASURE_MS);
    const [temperature = 0, humidity = 0] = wordsOf(await bus.read(address, ANSWER_BYTES));
    this.state = "idle";

    // Convert the raw 16-bit values to °C and percent (section 4.13).
    return [
      { kind: "temperature", value: -45 + (175 * temperature) / 65_535 },
      { kind: "humidity", value: (100 * humidity) / 65_535 },
    ];
  }
}
