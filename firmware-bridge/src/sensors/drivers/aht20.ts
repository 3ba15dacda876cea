// The I2C driver for Aosong's temperature and humidity sensors: the AHT20, AHT21, AHT25, AHT30 and
// DHT20.

import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";
import type { Millis } from "#base/time/time";
import {
  checkedBytes,
  type I2cAccess,
  type I2cPlace,
  type IdentifiedChip,
  waitForChip,
} from "../../buses/i2c/driver.ts";
import type { Measurement, PolledDriver } from "../polled-sensor.ts";

// The commands and their times are in the datasheet, 5.4.
const LOAD_CALIBRATION = Uint8Array.of(0xbe, 0x08, 0x00);
const LOAD_MS: Millis = 10;
const MEASURE = Uint8Array.of(0xac, 0x33, 0x00);
const MEASURE_MS: Millis = 80;
const WAITS_MAX = 3;
/** The status, 20 bits each of humidity and temperature, and a checksum. */
const ANSWER_BYTES = 7;
const FULL_SCALE = 2 ** 20;
/** Bits of the status. */
const BUSY = 0x80;
const CALIBRATED = 0x08;

export class Aht20Driver implements PolledDriver {
  private readonly place: I2cPlace;
  private readonly access: I2cAccess;

  constructor(place: I2cPlace, access: I2cAccess) {
    this.place = place;
    this.access = access;
  }

  /** The chip has no id, so we recognise it by a measurement that has a valid checksum. */
  static async identify(place: I2cPlace, access: I2cAccess): Promise<IdentifiedChip | undefined> {
    // First rule out a PCF8574A, which can have the same address, because a command would switch
    // its relays. When read, that chip repeats a single byte.
    const bytes = await access.bus.read(place.address, ANSWER_BYTES);
    if (new Set(bytes).size === 1) return undefined;

    await new Aht20Driver(place, access).measure();
    return { chip: "AHT20, AHT21 or DHT20", match: "certain" };
  }

  async measure(): Promise<readonly Measurement[]> {
    const { address } = this.place;
    const { bus, timers } = this.access;
    const [status = 0] = await bus.read(address, 1);
    if ((status & CALIBRATED) === 0) {
      await bus.write(address, LOAD_CALIBRATION);
      await waitForChip(timers, LOAD_MS);
    }

    await bus.write(address, MEASURE);
    for (let waits = 0; waits < WAITS_MAX; waits++) {
      await waitForChip(timers, MEASURE_MS);
      const answer = await bus.read(address, ANSWER_BYTES);
      if (((answer[0] ?? 0) & BUSY) !== 0) continue;

      const values = decodeMeasurement(Buffer.from(checkedBytes(answer)));
      // These chips sometimes return a humidity of exactly 0, which isn't a real measurement.
      if (!values.some(({ kind, value }) => kind === "humidity" && value === 0)) return values;
      await bus.write(address, MEASURE);
    }
    throw new DiagnosisError(diagnose("chip-unfinished", { chip: "AHT20" }));
  }
}

/** Converts a response to °C and percent (datasheet, 6.1 and 6.2). */
function decodeMeasurement(answer: Buffer): readonly Measurement[] {
  if ((answer.readUInt8() & CALIBRATED) === 0) {
    throw new DiagnosisError(diagnose("aht20-uncalibrated"));
  }

  // The two 20-bit values share byte 3. Its upper half belongs to the humidity.
  const humidity = answer.readUIntBE(1, 3) >> 4;
  const temperature = answer.readUIntBE(3, 3) % FULL_SCALE;
  return [
    { kind: "temperature", value: (200 * temperature) / FULL_SCALE - 50 },
    { kind: "humidity", value: (100 * humidity) / FULL_SCALE },
  ];
}
