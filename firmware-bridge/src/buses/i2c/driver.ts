// The interface that drivers for I2C chips implement, and the checksum helpers that several of them
// share. `sensors/drivers/bh1750.ts` is a short example of such a driver.

import { diagnose } from "#base/problems/diagnoses";
import { type Diagnosis, DiagnosisError } from "#base/problems/diagnosis";
import { pause } from "#base/time/deadline";
import type { Clock, Millis } from "#base/time/time";
import type { Timers } from "#base/time/timers";
import type { PolledDriver } from "../../sensors/polled-sensor.ts";
import type { I2cBus } from "./port.ts";

export interface I2cPlace {
  readonly i2cBus: number;
  readonly address: number;
}

/** The dependencies of a driver for an I2C chip. */
export interface I2cAccess {
  readonly bus: I2cBus;
  readonly timers: Timers;
  readonly air?: Air;
}

/** Shared data about the air around this machine. Barometers write it, and CO2 sensors read it. */
export interface Air {
  /** The pressure in hPa, not converted to sea level. It varies by a few percent over days. */
  pressure?: number;
}

/**
 * A chip that a scan has recognised. `match` says how it was recognised.
 *
 * - `certain`: the chip has an id, and the driver supports it.
 * - `likely`: the chip has no id, so only its address matches.
 * - `kernel`: it is a related chip that only a kernel driver supports. `overlay` is its part of the
 *   `dtoverlay=i2c-sensor,...` line in config.txt.
 */
export type IdentifiedChip =
  | { readonly chip: Diagnosis; readonly match: "certain" | "likely" }
  | { readonly chip: Diagnosis; readonly match: "kernel"; readonly overlay: string };

export interface I2cDriverClass<S> {
  new (config: S & I2cPlace, access: I2cAccess & { readonly clock: Clock }): PolledDriver;
  /** Identifies the chip at an address. For an unrelated chip, it returns undefined or rejects. */
  identify(place: I2cPlace, access: I2cAccess): Promise<IdentifiedChip | undefined>;
}

/**
 * Computes the CRC-8 that Sensirion and Aosong use, with the polynomial 0x31 and the initial value
 * 0xFF (SHT3x datasheet, section 4.12).
 */
export function crc8(bytes: Iterable<number>): number {
  let crc = 0xff;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++)
      crc = (crc & 0x80) === 0 ? crc << 1 : ((crc << 1) ^ 0x31) & 0xff;
  }
  return crc & 0xff;
}

/** Encodes a 16-bit argument for a Sensirion chip as its high byte, low byte and checksum. */
export function wordWithCrc(word: number): readonly [number, number, number] {
  const high = (word >> 8) & 0xff;
  const low = word & 0xff;
  return [high, low, crc8([high, low])];
}

/**
 * Verifies the checksum in the last byte, and returns the bytes before it. Throws if it's wrong.
 */
export function checkedBytes(answer: Uint8Array): Uint8Array {
  const bytes = answer.subarray(0, -1);
  if (crc8(bytes) === answer.at(-1)) return bytes;
  throw new DiagnosisError(diagnose("i2c-checksum"));
}

/**
 * Decodes a response of big-endian 16-bit words, each followed by its checksum. Throws if any
 * checksum is wrong.
 */
export function wordsOf(answer: Uint8Array): number[] {
  const words: number[] = [];
  for (let offset = 0; offset + 2 < answer.length; offset += 3) {
    const [high = 0, low = 0] = checkedBytes(answer.subarray(offset, offset + 3));
    words.push((high << 8) | low);
  }
  return words;
}

/** Node.js counts time in whole milliseconds, on a coarse clock, so its timers can fire early. */
const TIMER_EARLY_MS_MAX: Millis = 2;

/** Waits until a chip has had at least `busyMs`, the time that its maker specifies for a command. */
export function waitForChip(timers: Timers, busyMs: Millis): Promise<void> {
  return pause(timers, busyMs + TIMER_EARLY_MS_MAX);
}

/** How long Sensirion's drivers wait for an SHT3x's status, and for an SHT4x's serial number. */
const ANSWER_MS: Millis = 10;

/**
 * Whether a chip responds to a command with a word and a valid checksum. Rejects if the chip
 * doesn't respond at all.
 */
export async function answersWithWord(
  { address }: I2cPlace,
  command: Uint8Array,
  { bus, timers }: I2cAccess,
): Promise<boolean> {
  await bus.write(address, command);
  await waitForChip(timers, ANSWER_MS);
  const answer = await bus.read(address, 3);
  return crc8(answer.subarray(0, 2)) === answer[2];
}
