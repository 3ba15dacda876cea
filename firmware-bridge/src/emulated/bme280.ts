// A model of the Bosch BME280's registers. Section numbers refer to its datasheet,
// BST-BME280-DS002. The model deliberately shares no constants with the driver, so that a mistake
// in the driver produces wrong readings here, as it would with a real chip.

import type { Clock, Millis } from "#base/time/time";
import type { EmulatedAir } from "./description.ts";
import type { EmulatedChip } from "./i2c-bus.ts";

/** The memory map (5.3). */
const REGISTER = {
  calib00: 0x88,
  calib25: 0xa1,
  id: 0xd0,
  calib26: 0xe1,
  ctrlHum: 0xf2,
  status: 0xf3,
  ctrlMeas: 0xf4,
  config: 0xf5,
  pressMsb: 0xf7,
} as const;
const WRITABLE: readonly number[] = [REGISTER.ctrlHum, REGISTER.ctrlMeas, REGISTER.config];
const ID = 0x60;
const STATUS_MEASURING = 0b1000;
const MODE = { mask: 0b11, sleep: 0b00, normal: 0b11 } as const;

/** The raw values after a reset, and for a measurement that is turned off (5.4.3 and 5.4.5). */
const SKIPPED = { pressure: 0x80000, temperature: 0x80000, humidity: 0x8000 };
type RawValues = typeof SKIPPED;

/** The calibration of the worked example in section 3.12 of the BMP280's datasheet. */
const DIG_T = [27_504, 26_435, -1_000] as const;
const DIG_P = [36_477, -10_685, 3_024, 2_855, 140, -7, 15_500, -14_600, 6_000] as const;
/** Bosch has no example for humidity. These values are typical. */
const DIG_H = { h1: 75, h2: 367, h3: 0, h4: 313, h5: 50, h6: 30 };
export type HumidityTrim = Readonly<typeof DIG_H>;

/** A BME280 that has just been powered on. Its IIR filter and soft reset aren't modelled. */
export class EmulatedBme280 implements EmulatedChip {
  readonly registers = new Uint8Array(256);
  private pointer = 0;
  /** The measurement in progress, with the number of samples that it takes of each quantity. */
  private measurement: { readonly endsMs: Millis; readonly samples: RawValues } | undefined;
  private readonly air: () => EmulatedAir;
  private readonly clock: Pick<Clock, "monotonicMs">;

  constructor(air: () => EmulatedAir, clock: Pick<Clock, "monotonicMs">) {
    this.air = air;
    this.clock = clock;
    const calibration = [...DIG_T, ...DIG_P].flatMap((word) => [word, word >> 8]);
    this.registers.set(calibration, REGISTER.calib00);
    for (const [register, bytes] of humidityRegisters(DIG_H)) this.registers.set(bytes, register);

    this.registers[REGISTER.id] = ID;
    this.store(SKIPPED);
  }

  /** Reads consecutive registers, starting at the last one that was addressed (6.2.2). */
  read(length: number): Uint8Array {
    this.finishMeasurement();
    return Uint8Array.from({ length }, () => this.byteAt(this.pointer++));
  }

  /** A write consists of pairs of a register and its value (6.2.1). */
  write(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length; at += 2) {
      const [register = 0, value] = bytes.subarray(at);
      this.pointer = register;
      if (value === undefined || !WRITABLE.includes(register)) continue;

      this.registers[register] = value;
      if (register === REGISTER.ctrlMeas) this.startMeasurement(value);
    }
  }

  private byteAt(register: number): number {
    return this.registers[register & 0xff] ?? 0;
  }

  private startMeasurement(control: number): void {
    if ((control & MODE.mask) === MODE.sleep) return;

    const samples = {
      temperature: countSamples(control >> 5),
      pressure: countSamples(control >> 2),
      humidity: countSamples(this.byteAt(REGISTER.ctrlHum)),
    };
    // This is the typical measurement time (9.1).
    const durationMs = 2 + 2 * (samples.temperature + samples.pressure + samples.humidity);
    this.measurement = { endsMs: this.clock.monotonicMs() + durationMs, samples };
    this.registers[REGISTER.status] = STATUS_MEASURING;
  }

  private finishMeasurement(): void {
    const { measurement } = this;
    if (measurement === undefined || this.clock.monotonicMs() < measurement.endsMs) return;

    const raw = digitise(this.air());
    for (const quantity of ["temperature", "pressure", "humidity"] as const) {
      if (measurement.samples[quantity] === 0) raw[quantity] = SKIPPED[quantity];
    }
    this.store(raw);
    this.registers[REGISTER.status] = 0;

    const control = this.byteAt(REGISTER.ctrlMeas);
    if ((control & MODE.mask) === MODE.normal) return;

    // In forced mode, the chip goes back to sleep after one measurement (3.3.3).
    this.registers[REGISTER.ctrlMeas] = control & ~MODE.mask;
    this.measurement = undefined;
  }

  /** Fills the data registers (5.4.7 to 5.4.9). */
  private store({ pressure, temperature, humidity }: RawValues): void {
    // Each 20-bit value fills three registers. A `Uint8Array` keeps only each number's lowest byte.
    const wide = [pressure, temperature].flatMap((value) => [value >> 12, value >> 4, value << 4]);
    this.registers.set([...wide, humidity >> 8, humidity], REGISTER.pressMsb);
  }
}

/** Lays out a humidity calibration as pairs of a first register and its bytes (table 16). */
export function humidityRegisters({ h1, h2, h3, h4, h5, h6 }: HumidityTrim): [number, number[]][] {
  const sharedByte = (h4 & 0x0f) | ((h5 & 0x0f) << 4);
  return [
    [REGISTER.calib25, [h1]],
    [REGISTER.calib26, [h2, h2 >> 8, h3, h4 >> 4, sharedByte, h5 >> 4, h6]],
  ];
}

/** Decodes the oversampling setting in the lowest three bits. */
function countSamples(bits: number): number {
  return [0, 1, 2, 4, 8][bits & 0b111] ?? 16;
}

/** Finds the raw values that the floating-point compensation formulas (8.1) turn into this air. */
function digitise(air: EmulatedAir): RawValues {
  const temperature = findRaw(20, (raw) => fineTemperatureOf(raw) / 5_120 <= air.temperature);
  const fine = fineTemperatureOf(temperature);
  return {
    temperature,
    // This comparison is reversed, because a higher raw value means a lower pressure.
    pressure: findRaw(20, (raw) => pascalsOf(raw, fine) >= air.pressure * 100),
    humidity: findRaw(16, (raw) => humidityOf(raw, fine) <= air.humidity),
  };
}

/** Returns the highest number of this many bits that fits, using a binary search. */
function findRaw(bits: number, fits: (raw: number) => boolean): number {
  let raw = 0;
  for (let bit = 1 << (bits - 1); bit > 0; bit >>= 1) {
    if (fits(raw | bit)) raw |= bit;
  }
  return raw;
}

// The following functions are the datasheet's formulas, with its names for the calibration values.
// The "fine" temperature is in steps of 1/5120 °C, and is an input of the other two formulas.
function fineTemperatureOf(raw: number): number {
  const [t1, t2, t3] = DIG_T;
  const difference = raw / 2 ** 14 - t1 / 2 ** 10;
  return difference * t2 + (difference / 8) ** 2 * t3;
}

function pascalsOf(raw: number, fine: number): number {
  const [p1, p2, p3, p4, p5, p6, p7, p8, p9] = DIG_P;
  const warmth = fine / 2 - 64_000;
  const offset = (warmth ** 2 * p6) / 2 ** 29 + (warmth * p5) / 2 ** 13 + p4 * 16;
  const sensitivity = p1 * (1 + (warmth ** 2 * p3) / 2 ** 53 + (warmth * p2) / 2 ** 34);

  const linear = ((2 ** 20 - raw - offset) * 6_250) / sensitivity;
  return linear + ((linear ** 2 * p9) / 2 ** 31 + (linear * p8) / 2 ** 15 + p7) / 16;
}

function humidityOf(raw: number, fine: number): number {
  const { h1, h2, h3, h4, h5, h6 } = DIG_H;
  const warmth = fine - 76_800;
  const offset = h4 * 64 + (warmth * h5) / 2 ** 14;
  const drift = ((warmth * h6) / 2 ** 26) * (1 + (warmth * h3) / 2 ** 26);

  const linear = ((raw - offset) * h2 * (1 + drift)) / 2 ** 16;
  return linear * (1 - (linear * h1) / 2 ** 19);
}
