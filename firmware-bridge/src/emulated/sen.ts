// Emulates Sensirion's SEN5x and SEN66 air quality modules on an I2C bus. A "word" is a 16-bit
// number. `refuse` throws, as a transfer does when the chip doesn't acknowledge it.

import type { Clock, Millis } from "#base/time/time";
import type { EmulatedAir } from "./description.ts";
import type { EmulatedChip } from "./i2c-bus.ts";
import { checkWord, encodeResponse, refuse, splitIntoWords } from "./sensirion.ts";

const COMMAND = {
  start: 0x0021,
  stop: 0x0104,
  getDataReady: 0x0202,
  readSen66Values: 0x0300,
  readSen5xValues: 0x03c4,
  setSelfCalibration: 0x6711,
  setAmbientPressure: 0x6720,
  setAltitude: 0x6736,
  getProductName: 0xd014,
  readDeviceStatus: 0xd206,
  readAndClearDeviceStatus: 0xd210,
} as const;

const INTERVAL_MS: Millis = 1_000;
const BUSY_MS = { usual: 20, start: 50, stopSen5x: 160, stopSen66: 1_400 } as const;
const WARM_UP_MS = { co2: 6_000, nox: 11_000, dust: 30_000, voc: 45_000 } as const;
const UNKNOWN = { signed: 0x7fff, unsigned: 0xffff } as const;
const FAN_ERROR = 0x0010;
/** The module takes a moment to notice a blocked fan again after its status was cleared. */
const FAN_CHECK_MS: Millis = 2_000;

/**
 * A module that has just been powered on. It refuses every transfer while it executes a command.
 * Its firmware compensates for its own heat, so it reports the temperature of the air.
 */
export class EmulatedSen implements EmulatedChip {
  isFanBlocked = false;
  /** This is undefined while the module is idle. */
  private startedMs: Millis | undefined;
  /** When the next measurement is ready. This is Infinity while the module is idle. */
  private readyMs: Millis = Infinity;
  private busyUntilMs: Millis = 0;
  private response: number[] = [];
  /** Error flags are sticky, which means that they stay set until a command clears them. */
  private errors = 0;
  private clearedMs: Millis = 0;
  private readonly model: string;
  private readonly air: () => EmulatedAir;
  private readonly clock: Pick<Clock, "monotonicMs">;

  constructor(model: string, air: () => EmulatedAir, clock: Pick<Clock, "monotonicMs">) {
    this.model = model;
    this.air = air;
    this.clock = clock;
  }

  read(length: number): Uint8Array {
    if (this.clock.monotonicMs() < this.busyUntilMs) refuse();

    return encodeResponse(this.response.splice(0), length);
  }

  write([high = 0, low = 0, ...argument]: Uint8Array): void {
    const nowMs = this.clock.monotonicMs();
    if (nowMs < this.busyUntilMs) refuse();

    if (this.isFanBlocked && nowMs - this.clearedMs >= FAN_CHECK_MS) this.errors |= FAN_ERROR;
    this.response = this.execute((high << 8) | low, argument, nowMs);
    this.busyUntilMs = Math.max(this.busyUntilMs, nowMs + BUSY_MS.usual);
  }

  private execute(command: number, argument: readonly number[], nowMs: Millis): number[] {
    const isSen66 = this.model === "SEN66";

    switch (command) {
      case COMMAND.start:
        if (this.startedMs !== undefined) refuse();
        this.startedMs = nowMs;
        this.readyMs = nowMs + INTERVAL_MS;
        this.busyUntilMs = nowMs + BUSY_MS.start;
        return [];
      case COMMAND.stop:
        this.startedMs = undefined;
        this.readyMs = Infinity;
        this.busyUntilMs = nowMs + (isSen66 ? BUSY_MS.stopSen66 : BUSY_MS.stopSen5x);
        return [];
      case COMMAND.getDataReady:
        return [Number(nowMs >= this.readyMs)];
      case isSen66 ? COMMAND.readSen66Values : COMMAND.readSen5xValues:
        return this.takeMeasurement(nowMs).map((value) => Math.round(value) & 0xffff);
      case COMMAND.getProductName:
        return splitIntoWords(Buffer.from(this.model.padEnd(32, "\0")));
      case COMMAND.readDeviceStatus:
        return [0, this.errors];
      case COMMAND.readAndClearDeviceStatus:
        return [0, this.clearErrors(nowMs)];
    }

    // The remaining commands are the SEN66's CO₂ settings. We verify their checksum, but they have
    // no effect.
    if (!isSen66 || !this.acceptsCo2Setting(command)) refuse();
    checkWord(argument);
    return [];
  }

  /** Returns the flags as they were before. */
  private clearErrors(nowMs: Millis): number {
    const { errors } = this;
    if (errors !== 0) this.clearedMs = nowMs;
    this.errors = 0;
    return errors;
  }

  private acceptsCo2Setting(command: number): boolean {
    if (command === COMMAND.setAmbientPressure) return true;

    const isIdle = this.startedMs === undefined;
    return isIdle && (command === COMMAND.setAltitude || command === COMMAND.setSelfCalibration);
  }

  /**
   * Returns the words of a measurement: four dust values, humidity, temperature, VOC, NOx and, on a
   * SEN66, CO₂. The factors are the steps per unit, such as 200 steps per °C.
   */
  private takeMeasurement(nowMs: Millis): number[] {
    const runningMs = nowMs - (this.startedMs ?? refuse());
    const { pm25, humidity, temperature, voc, co2 } = this.air();
    this.readyMs = nowMs + INTERVAL_MS - (runningMs % INTERVAL_MS);

    // PM1, PM2.5, PM4 and PM10 differ, so that a driver that reads the wrong word is found out.
    const flow = this.isFanBlocked ? 0 : Math.min(1, runningMs / WARM_UP_MS.dust);
    const dust = [0.8, 1, 1.1, 1.2].map((share) => 10 * share * flow * pm25);
    if (this.model === "SEN50") return [...dust, ...Array<number>(4).fill(UNKNOWN.signed)];

    const hasNox = this.model !== "SEN54" && runningMs >= WARM_UP_MS.nox;
    const gases = [runningMs < WARM_UP_MS.voc ? 0 : 10 * voc, hasNox ? 10 : UNKNOWN.signed];
    const words = [...dust, 100 * humidity, 200 * temperature, ...gases];
    if (this.model !== "SEN66") return words;

    return [...words, runningMs < WARM_UP_MS.co2 ? UNKNOWN.unsigned : co2];
  }
}
