// The I2C driver for the ROHM BH1750 light sensor.

import { diagnose } from "#base/problems/diagnoses";
import type { Millis } from "#base/time/time";
import {
  type I2cAccess,
  type I2cPlace,
  type IdentifiedChip,
  waitForChip,
} from "../../buses/i2c/driver.ts";
import type { Measurement, PolledDriver } from "../polled-sensor.ts";

/** One measurement with a resolution of 1 lx. The chip powers down after it. */
const MEASURE_ONCE = Uint8Array.of(0x20);
/**
 * These two commands set the measurement time, and thus the sensitivity, to its default of 69
 * (datasheet, "Instruction set architecture"). We send them for every measurement, because one
 * wrong bit turns `MEASURE_ONCE` into a command that changes this setting.
 */
const SET_DEFAULT_TIME = [Uint8Array.of(0b01000_010), Uint8Array.of(0b011_00101)];
/** A measurement takes at most 180 ms (datasheet, "Electrical characteristics"). */
const MEASURE_MS: Millis = 190;
/** The typical sensitivity (datasheet, "Measurement accuracy"). */
const COUNTS_PER_LUX = 1.2;
/** ST's barometers, as on the Sense HAT, share one of the addresses, but have an id register. */
const BAROMETER = { address: 0x5c, register: 0x0f, ids: [0xb1, 0xb3, 0xb4, 0xbb, 0xbd] };
/**
 * `identify` reads this many bytes, to rule out Lite-On's light sensors, whose registers only begin
 * at 0x80.
 */
const LONG_READ_BYTES = 0x90;

export class Bh1750Driver implements PolledDriver {
  private readonly place: I2cPlace;
  private readonly access: I2cAccess;

  constructor(place: I2cPlace, access: I2cAccess) {
    this.place = place;
    this.access = access;
  }

  /**
   * Guesses whether the chip at 0x23 or 0x5c is a BH1750. It has no id, so all we can do is rule
   * out other chips. This check never writes to 0x23, because a PCF8574 relay board can have that
   * address, and a write would switch its relays.
   */
  static async identify(
    { address }: I2cPlace,
    { bus }: I2cAccess,
  ): Promise<IdentifiedChip | undefined> {
    // A BH1750 only has two bytes of data. Any further byte that neither repeats them nor is 0x00
    // or 0xff means another chip. Errors are ignored, because some adapters can't read this many
    // bytes.
    const [high, low, ...rest] = await bus.read(address, LONG_READ_BYTES).catch(() => []);
    if (rest.some((byte) => ![high, low, 0x00, 0xff].includes(byte))) return undefined;

    if (address === BAROMETER.address) {
      const [id = 0] = await bus.readRegister(address, BAROMETER.register, 1).catch(() => []);
      if (BAROMETER.ids.includes(id)) return undefined;
    }
    return { chip: diagnose("found-without-id"), match: "likely" };
  }

  async measure(): Promise<readonly Measurement[]> {
    const { address } = this.place;
    const { bus, timers } = this.access;
    for (const command of SET_DEFAULT_TIME) await bus.write(address, command);
    await bus.write(address, MEASURE_ONCE);
    await waitForChip(timers, MEASURE_MS);

    const [high = 0, low = 0] = await bus.read(address, 2);
    return [{ kind: "light", value: ((high << 8) | low) / COUNTS_PER_LUX }];
  }
}
