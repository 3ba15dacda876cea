import { pause } from "#base/time/deadline";
import type { Clock, Millis } from "#base/time/time";
import type { Timers } from "#base/time/timers";
import type { PolledDriver } from "../../sensors/polled-sensor.ts";
import type { I2cBus } from "./port.ts";

export interface I2cPlace {
  readonly i2cBus: number;
  readonly address: number;
}

/** For drivers of chips on an I2C bus. */
export interface I2cAccess {
  readonly bus: I2cBus;
  readonly timers: Timers;
  readonly air?: Air;
}

/** The air around this machine. Barometers write it, and CO2 sensors need it. */
export interface Air {
  /** In hPa, not converted to sea level. It changes by a few percent in days. */
  pressure?: number;
}

/**
 * A chip that a scan has recognised.
 * - `certain`: it has an id, and the driver reads it.
 * - `likely`: it has no id, only its address fits.
 * - `kernel`: a related chip that only a kernel driver reads. `overlay` is its part of the line
 *   `dtoverlay=i2c-sensor,...` in config.txt.
 */
export type IdentifiedChip =
  | { readonly chip: string; readonly match: "certain" | "likely" }
  | { readonly chip: string; readonly match: "kernel"; readonly overlay: string };

export interface I2cDriverClass<S> {
  new (config: S & I2cPlace, access: I2cAccess & { readonly clock: Clock }): PolledDriver;
  /** Asks a chip what it is. For another chip it returns undefined, or rejects. */
  identify(place: I2cPlace, access: I2cAccess): Promise<IdentifiedChip | undefined>;
}

/** The checksum of Sensirion and Aosong: polynomial 0x31, from 0xFF (SHT3x datasheet, 4.12). */
export function crc8(bytes: Iterable<number>): number {
  let crc = 0xff;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++)
      crc = (crc & 0x80) === 0 ? crc << 1 : ((crc << 1) ^ 0x31) & 0xff;
  }
  return crc & 0xff;
}

/** An argument for Sensirion's chips: two bytes and their checksum. */
export function wordWithCrc(word: number): readonly [number, number, number] {
  const high = (word >> 8) & 0xff;
  const low = word & 0xff;
  return [high, low, crc8([high, low])];
}

/** The bytes before the last one, which is their checksum. Throws if that is wrong. */
export function checkedBytes(answer: Uint8Array): Uint8Array {
  const bytes = answer.subarray(0, -1);
  if (crc8(bytes) === answer.at(-1)) return bytes;
  throw new Error("wrong checksum: use shorter wires, or check the pull-ups");
}

/** The 16-bit words of an answer. Throws if one of their checksums is wrong. */
export function wordsOf(answer: Uint8Array): number[] {
  const words: number[] = [];
  for (let at = 0; at + 2 < answer.length; at += 3) {
    const [high = 0, low = 0] = checkedBytes(answer.subarray(at, at + 3));
    words.push((high << 8) | low);
  }
  return words;
}

/** The SHT4x needs the longest, for its serial number. */
const ANSWER_MS: Millis = 10;

/** Whether a chip answers a command with a word and its checksum. Rejects without an answer. */
export async function answersWithWord(
  { address }: I2cPlace,
  command: Uint8Array,
  { bus, timers }: I2cAccess,
): Promise<boolean> {
  await bus.write(address, command);
  await pause(timers, ANSWER_MS);
  const answer = await bus.read(address, 3);
  return crc8(answer.subarray(0, 2)) === answer[2];
}
