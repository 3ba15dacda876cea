// Drivers for Sensirion's SEN5x and SEN66 air quality modules. The commands, times and scales are
// those of Sensirion's own drivers, sensirion-i2c-sen5x 0.1.1 and sensirion-i2c-sen66 1.3.1.

import { diagnose } from "#base/problems/diagnoses";
import { type Diagnosis, DiagnosisError } from "#base/problems/diagnosis";
import type { Clock, Millis } from "#base/time/time";
import type { I2cAccess, I2cPlace, IdentifiedChip } from "../../buses/i2c/driver.ts";
import {
  findPressure,
  guessChip,
  ignoreRefusal,
  measureWithSetUp,
  SensirionChip,
} from "../../buses/i2c/sensirion.ts";
import type { Measurement, MissingKind, PolledDriver } from "../polled-sensor.ts";

const START = 0x0021;
const STOP = 0x0104;
const IS_READY = 0x0202;
const READ_PRODUCT_TYPE = 0xd002;
const READ_PRODUCT_NAME = 0xd014;
/** An error flag stays set after its cause has gone, until this command clears it. */
const READ_AND_CLEAR_STATUS = 0xd210;
/** Only the SEN66 has these settings. It forgets them when it loses power. */
const SET_SELF_CALIBRATION = 0x6711;
const SET_PRESSURE = 0x6720;
const SET_ALTITUDE = 0x6736;

const COMMAND_MS: Millis = 20;
const START_MS: Millis = 50;
/** Dust readings are wrong until the fan has produced a steady flow of air. */
const DUST_WARM_UP_MS: Millis = 30_000;
/** Until then, a missing value isn't a fault. The slowest, the VOC index, takes about a minute. */
const WARM_UP_MS: Millis = 120_000;
/**
 * The status bits for a failed fan, laser and dust sensor. The module still sends dust readings.
 */
const DUST_ERRORS = (1 << 4) | (1 << 5) | (1 << 11);
/** The SPS30 dust sensor has the same address and framing as the SEN5x. */
const SPS30_TYPE = "00080000";

/**
 * The position of each value in a measurement, its steps per unit, and its lowest valid word. The
 * VOC index is 0 while the module warms up.
 */
const FIELDS = {
  pm25: { word: 1, scale: 10, min: 0 },
  pm10: { word: 3, scale: 10, min: 0 },
  humidity: { word: 4, scale: 100, min: 0 },
  temperature: { word: 5, scale: 200, min: -0x8000 },
  voc: { word: 6, scale: 10, min: 10 },
  co2: { word: 8, scale: 1, min: 1 },
} as const;
/** An unknown value is 0x7fff, or 0xffff for dust and CO₂, which is negative as a signed word. */
const UNKNOWN = 0x7fff;

type Field = keyof typeof FIELDS;

interface Family {
  readonly name: string;
  /** The measurements of each model, by its product name. */
  readonly models: ReadonlyMap<string, readonly Field[]>;
  readonly readCommand: number;
  readonly words: number;
  readonly stopMs: Millis;
}

const DUST_FIELDS: readonly Field[] = ["pm25", "pm10"];
const COMMON_FIELDS = [...DUST_FIELDS, "humidity", "temperature", "voc"] as const;

const SEN5X: Family = {
  name: "SEN5x",
  models: new Map<string, readonly Field[]>([
    ["SEN50", DUST_FIELDS],
    ["SEN54", COMMON_FIELDS],
    ["SEN55", COMMON_FIELDS],
  ]),
  readCommand: 0x03c4,
  words: 8,
  stopMs: 200,
};

const SEN66: Family = {
  name: "SEN66",
  models: new Map([["SEN66", [...COMMON_FIELDS, "co2"]]]),
  readCommand: 0x0300,
  words: 9,
  stopMs: 1_450,
};

interface SenConfig extends I2cPlace {
  /** In metres above sea level. */
  readonly altitude?: number;
  readonly selfCalibration?: boolean | undefined;
}

abstract class SenDriver implements PolledDriver {
  protected abstract readonly family: Family;
  private readonly chip: SensirionChip;
  private kinds: readonly Field[] = [];
  private faults: readonly MissingKind[] = [];
  private startedMs: Millis = 0;
  /** When the module last started, or last reported an error that affects dust. */
  private dustInterruptedMs: Millis = 0;
  /** The air pressure that the module knows, in hPa. */
  private pressure: number | undefined;

  /**
   * Takes a measurement. It runs `setUp` before the first one, and again after two failures in a
   * row.
   */
  readonly measure = measureWithSetUp(
    () => this.setUp(),
    () => this.read(),
  );
  private readonly config: SenConfig;
  private readonly access: I2cAccess & { readonly clock: Clock };

  constructor(config: SenConfig, access: I2cAccess & { readonly clock: Clock }) {
    this.config = config;
    this.access = access;
    this.chip = new SensirionChip(config.address, access, COMMAND_MS);
  }

  missing(): readonly MissingKind[] {
    return this.faults;
  }

  /** Turns off the fan and the laser, unless the chip was never recognised. */
  async close(): Promise<void> {
    if (this.kinds.length > 0) await this.chip.send(STOP, this.family.stopMs).catch(() => {});
    this.chip.close();
  }

  private async setUp(): Promise<void> {
    const { chip, family } = this;
    const { altitude, selfCalibration } = this.config;

    // Without a product name, we fall back on the family's name. That accepts a nameless SEN66, but
    // not a nameless SEN5x, whose family has several models.
    const model = (await readText(chip, READ_PRODUCT_NAME)) || family.name;
    this.kinds = family.models.get(model) ?? [];
    if (this.kinds.length === 0)
      throw new DiagnosisError(diagnose("air-sensor-other-model", { model }));

    // After a crash, the module is still measuring, and would refuse the settings and the start.
    await chip.send(STOP, family.stopMs).catch(ignoreRefusal);
    if (altitude !== undefined) await chip.set(SET_ALTITUDE, altitude);
    if (selfCalibration !== undefined) {
      await chip.set(SET_SELF_CALIBRATION, Number(selfCalibration));
    }

    await chip.send(START, START_MS);
    this.startedMs = this.access.clock.monotonicMs();
    this.dustInterruptedMs = this.startedMs;
    this.pressure = undefined;
  }

  private async read(): Promise<readonly Measurement[]> {
    const { chip, kinds } = this;
    const { name, readCommand, words } = this.family;

    await this.updatePressure();
    if (!(await chip.waitForData(IS_READY))) {
      throw new DiagnosisError(diagnose("air-sensor-no-data", { name }));
    }
    const bytes = await chip.readBytes(readCommand, words);
    const [, status = 0] = await chip.readWords(READ_AND_CLEAR_STATUS, 2);

    // A fan that runs again needs another warm-up. That also gives the module time to set the flag
    // again if the error has remained.
    const nowMs = this.access.clock.monotonicMs();
    if ((status & DUST_ERRORS) !== 0) this.dustInterruptedMs = nowMs;
    const hasDust = nowMs - this.dustInterruptedMs >= DUST_WARM_UP_MS;
    const values = kinds
      .filter((kind) => !DUST_FIELDS.includes(kind) || hasDust)
      .flatMap((kind) => decodeField(bytes, kind) ?? []);

    const expected = nowMs - this.startedMs < WARM_UP_MS ? [] : kinds;
    this.faults = expected
      .filter((kind) => !values.some((value) => value.kind === kind))
      .map((kind) => ({ kind, reason: explainMissing(name, kind) }));
    return values;
  }

  /** Passes the air pressure from another of this Pi's sensors to a module that measures CO₂. */
  private async updatePressure(): Promise<void> {
    const pressure = this.kinds.includes("co2") ? findPressure(this.access) : undefined;
    if (pressure === undefined || pressure === this.pressure) return;

    await this.chip.set(SET_PRESSURE, pressure);
    this.pressure = pressure;
  }
}

/** The SEN50 measures fine dust. The SEN54 and SEN55 add odours, temperature and humidity. */
export class Sen5xDriver extends SenDriver {
  protected readonly family = SEN5X;

  static async identify(place: I2cPlace, access: I2cAccess): Promise<IdentifiedChip | undefined> {
    const chip = new SensirionChip(place.address, access, COMMAND_MS);
    // Other chips use this address too, and could take a command as a write to a register.
    if (!(await chip.isSafeToAsk())) return guessChip("SEN50/54/55");

    const model = await readText(chip, READ_PRODUCT_NAME).catch(() => "");
    if (SEN5X.models.has(model)) return { chip: model, match: "certain" };

    // Only the kernel has a driver for the SPS30, so name the device tree overlay that loads it.
    const isSps30 = (await readText(chip, READ_PRODUCT_TYPE)) === SPS30_TYPE;
    return isSps30 ? { chip: "SPS30", match: "kernel", overlay: "sps30" } : undefined;
  }
}

/** The SEN66 measures fine dust, odours, CO₂, temperature and humidity. */
export class Sen66Driver extends SenDriver {
  protected readonly family = SEN66;

  static async identify(place: I2cPlace, access: I2cAccess): Promise<IdentifiedChip | undefined> {
    const chip = new SensirionChip(place.address, access, COMMAND_MS);
    const model = (await chip.isSafeToAsk()) ? await readText(chip, READ_PRODUCT_NAME) : "";
    if (model === "") return guessChip(SEN66.name);

    return SEN66.models.has(model) ? { chip: model, match: "certain" } : undefined;
  }
}

/** Reads up to eight characters of a null-terminated text, which is enough to tell the model. */
async function readText(chip: SensirionChip, command: number): Promise<string> {
  const bytes = await chip.readBytes(command, 4);
  return /^\w*/.exec(bytes.toString("latin1"))?.[0] ?? "";
}

function decodeField(bytes: Buffer, kind: Field): Measurement | undefined {
  const { word, scale, min } = FIELDS[kind];
  const raw = bytes.readInt16BE(2 * word);
  return raw === UNKNOWN || raw < min ? undefined : { kind, value: raw / scale };
}

function explainMissing(name: string, kind: Field): Diagnosis {
  if (DUST_FIELDS.includes(kind)) return diagnose("air-sensor-no-dust", { name });

  return diagnose("air-sensor-incomplete", { name });
}
