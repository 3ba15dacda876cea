// The I2C driver for the Bosch BME280, which measures temperature, humidity and air pressure, and
// for the BMP280, which lacks humidity.
//
// We only use the `bme280-sensor` package for its calculations. Its own setup measures
// continuously, which warms the chip, and it also reads synchronously and prints to the console. We
// give the package our bus, so that its transactions are queued and have a timeout.

import type BME280 from "bme280-sensor";
import type { PackageBus } from "bme280-sensor";
import { diagnose } from "#base/problems/diagnoses";
import { type Diagnosis, DiagnosisError } from "#base/problems/diagnosis";
import type { Millis } from "#base/time/time";
import {
  type I2cAccess,
  type I2cPlace,
  type IdentifiedChip,
  waitForChip,
} from "../../buses/i2c/driver.ts";
import { hexOf, type I2cBus } from "../../buses/i2c/port.ts";
import { rounded } from "../filters/filter-stages.ts";
import type { Measurement, PolledDriver } from "../polled-sensor.ts";

/** Registers (BME280 datasheet, table 18). */
const CALIBRATION = { register: 0x88, length: 24 } as const;
const CALIBRATION_H1 = 0xa1;
const CALIBRATION_H2 = { register: 0xe1, length: 7 } as const;
const CHIP_ID = 0xd0;
const CONTROL_HUMIDITY = 0xf2;
const STATUS = 0xf3;
const CONTROL = 0xf4;
const DATA = { register: 0xf7, length: 8 } as const;

const ID_BME280 = 0x60;
/** Production chips have the id 0x58, and samples have the others (BMP280 datasheet, 4.3.1). */
const IDS_BMP280 = [0x56, 0x57, 0x58];
/**
 * Bosch's chips at the same addresses, by id. Some need a kernel driver instead of this one, and
 * `overlay` names the device tree setting that enables it.
 */
const CHIPS = new Map<number, { readonly chip: string; readonly overlay?: string }>([
  [0x55, { chip: "BMP180", overlay: "bmp180" }],
  [0x58, { chip: "BMP280" }],
  [0x60, { chip: "BME280" }],
  [0x61, { chip: "BME680 or BME688", overlay: "bme680" }],
]);
/** These select 4x oversampling for all values, and a single ("forced") measurement. */
const HUMIDITY_X4 = 0b011;
const FORCED_X4 = 0b011_011_01;
/** A measurement takes up to 1.25 + 2.3 x 4 + (2.3 x 4 + 0.575) x 2 ms (datasheet, 9.1). */
const MEASURE_MS: Millis = 32;
const MEASURING = 0x08;
const MEASURING_POLLS_MAX = 5;
/** The data registers before the first measurement (datasheet, 5.4.7). */
const NEVER_MEASURED = [0x80, 0x00, 0x00] as const;

/** Later chips have their id in another register (BMP388 datasheet, 4.3.1). */
const NEW_CHIP_ID = 0x00;
const NEW_CHIPS = new Map([
  [0x50, { chip: "BMP388", overlay: "bmp380" }],
  [0x60, { chip: "BMP390", overlay: "bmp380" }],
]);

interface Bme280Config extends I2cPlace {
  /** Metres above the sea. If set, the pressure is converted to sea level. */
  readonly altitude?: number;
}

export class Bme280Driver implements PolledDriver {
  private readonly config: Bme280Config;
  private readonly access: I2cAccess;

  constructor(config: Bme280Config, access: I2cAccess) {
    this.config = config;
    this.access = access;
  }

  static async identify(
    { address }: I2cPlace,
    { bus }: I2cAccess,
  ): Promise<IdentifiedChip | undefined> {
    const [id = 0] = await bus.readRegister(address, CHIP_ID, 1);
    const [newId = 0] = CHIPS.has(id) ? [] : await bus.readRegister(address, NEW_CHIP_ID, 1);
    const { chip, overlay } = CHIPS.get(id) ?? NEW_CHIPS.get(newId) ?? {};
    if (chip === undefined) return undefined;
    if (overlay === undefined) return { chip, match: "certain" };
    return { chip, match: "kernel", overlay: `${overlay},addr=${hexOf(address)}` };
  }

  async measure(): Promise<readonly Measurement[]> {
    const { sensor, hasHumidity } = await this.readCalibration();
    await this.triggerMeasurement();
    const { temperature_C, humidity, pressure_hPa } = await sensor.readSensorData();
    // Share the pressure with this machine's CO₂ sensors, which correct their readings for it.
    if (this.access.air !== undefined) this.access.air.pressure = pressure_hPa;

    const pressure = atSeaLevel(pressure_hPa, this.config.altitude);
    const values: Measurement[] = [{ kind: "temperature", value: temperature_C }];
    // Round to the datasheet's resolution, because further digits are only calculation noise.
    if (hasHumidity) values.push({ kind: "humidity", value: rounded(humidity, 2) });
    return [...values, { kind: "pressure", value: rounded(pressure, 2) }];
  }

  /**
   * Verifies the chip's id, and reads its factory calibration. We do this for every measurement,
   * because the chip sends no checksum. A misread bit that we kept would distort all later values.
   */
  private async readCalibration() {
    const { address } = this.config;
    const { bus } = this.access;
    const [id = 0] = await bus.readRegister(address, CHIP_ID, 1);
    if (id !== ID_BME280 && !IDS_BMP280.includes(id))
      throw new DiagnosisError(describeWrongChip(address, id));

    const mainCalibration = await bus.readRegister(
      address,
      CALIBRATION.register,
      CALIBRATION.length,
    );
    const hasHumidity = id === ID_BME280;
    const humidity = new Uint8Array(1 + CALIBRATION_H2.length);
    if (hasHumidity) {
      humidity.set(await bus.readRegister(address, CALIBRATION_H1, 1));
      const { register, length } = CALIBRATION_H2;
      humidity.set(await bus.readRegister(address, register, length), 1);
    }
    // A real calibration never consists of one repeated byte.
    if (mainCalibration.every((byte) => byte === mainCalibration[0])) {
      throw new DiagnosisError(diagnose("bme280-uncalibrated", { address: hexOf(address) }));
    }

    const sensor = await createPackageSensor(address, packageBus(bus, mainCalibration, humidity));
    await new Promise<void>((resolve) => sensor.loadCalibration(resolve));
    fixSigns(sensor);
    return { sensor, hasHumidity };
  }

  /** Makes one measurement. The chip sleeps after it and stays cool. */
  private async triggerMeasurement(): Promise<void> {
    const { address } = this.config;
    const { bus, timers } = this.access;
    await bus.writeRegister(address, CONTROL_HUMIDITY, Uint8Array.of(HUMIDITY_X4));
    await bus.writeRegister(address, CONTROL, Uint8Array.of(FORCED_X4));

    for (let poll = 0; poll < MEASURING_POLLS_MAX; poll++) {
      await waitForChip(timers, MEASURE_MS);
      const [status = 0] = await bus.readRegister(address, STATUS, 1);
      if ((status & MEASURING) === 0) return;
    }
    throw new DiagnosisError(diagnose("bme280-unfinished", { address: hexOf(address) }));
  }
}

function describeWrongChip(address: number, id: number): Diagnosis {
  if (id === 0x61) return diagnose("bme280-is-bme680", { address: hexOf(address) });
  return diagnose("bme280-other-chip", { address: hexOf(address), id: hexOf(id) });
}

/** The package's class, which is loaded for the first measurement. */
let Package: typeof BME280 | undefined;

/**
 * Creates the package's sensor object on our bus. We skip its constructor, which loads the native
 * module `i2c-bus` to open a bus that we would never use. An emulated bus must work without that
 * module. The constructor also sets the register numbers, so we supply those that are needed.
 */
async function createPackageSensor(i2cAddress: number, i2cBus: PackageBus): Promise<BME280> {
  Package ??= (await import("bme280-sensor")).default;
  return Object.assign(Object.create(Package.prototype), {
    i2cAddress,
    i2cBus,
    REGISTER_DIG_T1: CALIBRATION.register,
    REGISTER_DIG_H1: CALIBRATION_H1,
    REGISTER_DIG_H2: CALIBRATION_H2.register,
    REGISTER_DIG_H3: 0xe3,
    REGISTER_DIG_H4: 0xe4,
    REGISTER_DIG_H5: 0xe5,
    REGISTER_DIG_H6: 0xe7,
    REGISTER_PRESSURE_DATA: DATA.register,
  });
}

/** Adapts our bus for the package. Calibration reads are served from the given bytes. */
function packageBus(bus: I2cBus, mainCalibration: Uint8Array, humidity: Uint8Array): PackageBus {
  /** Reads a register from `humidity`, which holds H1 followed by the block that starts at H2. */
  const byte = (register: number): number =>
    humidity[register === CALIBRATION_H1 ? 0 : 1 + register - CALIBRATION_H2.register] ?? 0;
  return {
    readI2cBlock: (address, register, length, buffer, done) => {
      if (register === CALIBRATION.register) return done(null, length, mainCalibration);
      bus.readRegister(address, register, DATA.length).then(
        (bytes) => {
          // Check the temperature, which follows the three bytes of the pressure.
          if (NEVER_MEASURED.every((value, index) => bytes[3 + index] === value)) {
            return done(new DiagnosisError(diagnose("bme280-empty")), 0, buffer);
          }
          done(null, bytes.length, bytes);
        },
        (error: Error) => done(error, 0, buffer),
      );
    },
    readByteSync: (_address, register) => byte(register),
    readWordSync: (_address, register) => byte(register) | (byte(register + 1) << 8),
  };
}

/** These calibration values are signed (datasheet, table 16), but the package ignores that. */
function fixSigns({ cal }: BME280): void {
  cal.dig_H2 = signed(cal.dig_H2, 16);
  cal.dig_H4 = signed(cal.dig_H4, 12);
  cal.dig_H5 = signed(cal.dig_H5, 12);
  cal.dig_H6 = signed(cal.dig_H6, 8);
}

function signed(value: number, bits: number): number {
  return (value << (32 - bits)) >> (32 - bits);
}

/** The international barometric formula (BMP180 datasheet, 3.7). */
function atSeaLevel(pressure: number, altitude: number | undefined): number {
  return altitude === undefined ? pressure : pressure / (1 - altitude / 44_330) ** 5.255;
}
