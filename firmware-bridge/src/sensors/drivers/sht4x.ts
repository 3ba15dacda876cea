// The I2C driver for Sensirion's SHT40, SHT41 and SHT45 temperature and humidity sensors.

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

/** One measurement with high precision, without the heater (datasheet, 4.5). */
const MEASURE = Uint8Array.of(0xfd);
/** A measurement takes at most 8.3 ms. */
const MEASURE_MS: Millis = 12;
const ANSWER_BYTES = 6;
const READ_SERIAL_NUMBER = Uint8Array.of(0x89);

export class Sht4xDriver implements PolledDriver {
  private readonly place: I2cPlace;
  private readonly access: I2cAccess;

  constructor(place: I2cPlace, access: I2cAccess) {
    this.place = place;
    this.access = access;
  }

  static async identify(place: I2cPlace, access: I2cAccess): Promise<IdentifiedChip | undefined> {
    const isKnown = await answersWithWord(place, READ_SERIAL_NUMBER, access);
    return isKnown ? { chip: "SHT40, SHT41 or SHT45", match: "certain" } : undefined;
  }

  async measure(): Promise<readonly Measurement[]> {
    const { bus, timers } = this.access;
    await bus.write(this.place.address, MEASURE);
    await waitForChip(timers, MEASURE_MS);
    const answer = await bus.read(this.place.address, ANSWER_BYTES);

    // Datasheet, 4.6. Its formula for humidity reaches from -6 to 119 %.
    const [temperature = 0, humidity = 0] = wordsOf(answer).map((word) => word / 65_535);
    return [
      { kind: "temperature", value: -45 + 175 * temperature },
      { kind: "humidity", value: -6 + 125 * humidity },
    ];
  }
}
