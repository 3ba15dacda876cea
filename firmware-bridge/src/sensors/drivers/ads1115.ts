// The driver for the Texas Instruments ADS1115, a 16-bit analogue-to-digital converter with four
// inputs. It connects analogue sensors, such as microphones, to a Pi's I2C bus.

import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";
import type { Kind } from "#base/readings/kind";
import type { Clock, Millis } from "#base/time/time";
import {
  type I2cAccess,
  type I2cPlace,
  type IdentifiedChip,
  waitForChip,
} from "../../buses/i2c/driver.ts";
import type { Measurement, PolledDriver } from "../polled-sensor.ts";
import { ADS1115_GAINS } from "./ads1115-gains.ts";

// The chip's registers.
const CONVERSION = 0x00;
const CONFIG = 0x01;
const LOW_THRESHOLD = 0x02;
const HIGH_THRESHOLD = 0x03;

// The bits of the CONFIG register. SPS means samples per second.
const START_ONCE = 0x8000;
/** The same bit as `START_ONCE`. When it is read, it says that the conversion has finished. */
const IDLE = 0x8000;
/** Selects input AIN0, measured against ground. The next three values select the other inputs. */
const MUX_FIRST = 0b100;
const MODE_ONCE = 0x0100;
const COMPARATOR_OFF = 0x0003;
const RATE_128_SPS = 0b100 << 5;
const RATE_860_SPS = 0b111 << 5;
/** The duration of a conversion at 128 samples per second, plus the rate's tolerance of 10%. */
const CONVERSION_MS: Millis = 9;
const READY_POLLS_MAX = 5;
const FULL_SCALE_COUNTS = 32_768;
/** The fewest samples that give a meaningful sound level. */
const SAMPLES_COUNT_MIN = 16;
const SAMPLES_COUNT_MAX = 4_096;
/** The RMS that we use for complete silence. It equals -120 dB, the bottom of the range. */
const RMS_MIN = 1e-6;

interface Ads1115Config extends I2cPlace {
  /** Input 0 to 3, measured against ground. */
  readonly channel: number;
  /** The full scale in volts. */
  readonly gain: (typeof ADS1115_GAINS)[number];
  readonly kind: Kind;
  /** The factor from volts to the reading, such as 1000 for a sensor that outputs 1 mV per lux. */
  readonly scale: number;
  /** How long to sample for each sound level. Other kinds use a single sample. */
  readonly windowMs: Millis;
}

export class Ads1115Driver implements PolledDriver {
  private readonly config: Ads1115Config;
  private readonly access: I2cAccess & { readonly clock: Pick<Clock, "monotonicMs"> };

  constructor(
    config: Ads1115Config,
    access: I2cAccess & { readonly clock: Pick<Clock, "monotonicMs"> },
  ) {
    this.config = config;
    this.access = access;
  }

  /**
   * Recognises the chip by the defaults of its threshold registers (datasheet, 8.1.4). Thermometers
   * that use the same addresses have different values there.
   */
  static async identify(
    { address }: I2cPlace,
    { bus }: I2cAccess,
  ): Promise<IdentifiedChip | undefined> {
    const low = await bus.readRegister(address, LOW_THRESHOLD, 2);
    const high = await bus.readRegister(address, HIGH_THRESHOLD, 2);
    const isKnown = low[0] === 0x80 && low[1] === 0x00 && high[0] === 0x7f && high[1] === 0xff;
    return isKnown ? { chip: "ADS1115", match: "certain" } : undefined;
  }

  async measure(): Promise<readonly Measurement[]> {
    const { kind, scale } = this.config;
    if (kind === "sound") return [{ kind, value: decibels((await this.measureRms()) * scale) }];
    return [{ kind, value: (await this.sampleOnce()) * scale }];
  }

  private async sampleOnce(): Promise<number> {
    // The chip ignores a start while it is converting, for example just after measuring sound on
    // another input. We would then read that input's result (datasheet, "Config register").
    if (!(await this.isIdle())) {
      await this.configure(MODE_ONCE | RATE_128_SPS);
      await this.waitUntilIdle();
    }

    await this.configure(START_ONCE | MODE_ONCE | RATE_128_SPS);
    await this.waitUntilIdle();
    return this.readVolts();
  }

  private async isIdle(): Promise<boolean> {
    return ((await this.readWord(CONFIG)) & IDLE) !== 0;
  }

  private async waitUntilIdle(): Promise<void> {
    for (let poll = 0; poll < READY_POLLS_MAX; poll++) {
      await waitForChip(this.access.timers, CONVERSION_MS);
      if (await this.isIdle()) return;
    }
    throw new DiagnosisError(diagnose("chip-unfinished", { chip: "ADS1115" }));
  }

  /** Returns the signal's root mean square (RMS) in volts, without the microphone's DC bias. */
  private async measureRms(): Promise<number> {
    const { clock, timers } = this.access;
    // Without `MODE_ONCE`, the chip converts continuously, until the `finally` block stops it.
    await this.configure(RATE_860_SPS);
    await waitForChip(timers, CONVERSION_MS);

    const endMs = clock.monotonicMs() + this.config.windowMs;
    const samples: number[] = [];
    try {
      while (samples.length < SAMPLES_COUNT_MAX) {
        if (clock.monotonicMs() >= endMs && samples.length >= SAMPLES_COUNT_MIN) break;
        samples.push(await this.readVolts());
      }
    } finally {
      await this.configure(MODE_ONCE | RATE_860_SPS);
    }

    const mean = samples.reduce((sum, volts) => sum + volts, 0) / samples.length;
    return Math.sqrt(samples.reduce((sum, volts) => sum + (volts - mean) ** 2, 0) / samples.length);
  }

  private configure(bits: number): Promise<void> {
    const { address, channel, gain } = this.config;

    // The input is selected in bits 12 to 14, and the gain in bits 9 to 11.
    const gainIndex = ADS1115_GAINS.indexOf(gain);
    const word = bits | ((MUX_FIRST + channel) << 12) | (gainIndex << 9) | COMPARATOR_OFF;
    return this.access.bus.writeRegister(address, CONFIG, Uint8Array.of(word >> 8, word & 0xff));
  }

  private async readVolts(): Promise<number> {
    const word = await this.readWord(CONVERSION);

    // The word is a signed 16-bit number in two's complement.
    const counts = word >= FULL_SCALE_COUNTS ? word - 2 * FULL_SCALE_COUNTS : word;
    return (counts * this.config.gain) / FULL_SCALE_COUNTS;
  }

  private async readWord(register: number): Promise<number> {
    const { address } = this.config;
    const [high = 0, low = 0] = await this.access.bus.readRegister(address, register, 2);
    return (high << 8) | low;
  }
}

/** Converts an RMS voltage, already multiplied by `scale`, to decibels relative to 1. */
function decibels(rms: number): number {
  return 20 * Math.log10(Math.max(RMS_MIN, rms));
}
