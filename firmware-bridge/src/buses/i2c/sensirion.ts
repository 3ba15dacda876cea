// The framing that Sensirion's air quality sensors share. A command is a 16-bit word, and each word
// of an argument or a response is followed by a checksum. A response is read in a separate transfer
// after a pause, because the SCD30 doesn't support a repeated start.

import { diagnose } from "#base/problems/diagnoses";
import { pause } from "#base/time/deadline";
import type { Millis } from "#base/time/time";
import {
  crc8,
  type I2cAccess,
  type IdentifiedChip,
  waitForChip,
  wordsOf,
  wordWithCrc,
} from "./driver.ts";
import { I2cError } from "./port.ts";

/** The slowest chip, the SCD4x, has a measurement every 5 s. We give up after twice that time. */
const READY_MS_MAX: Millis = 10_000;
const READY_POLL_MS: Millis = 250;
/** A chip has data if any of these bits is set (SCD4x datasheet, 3.8.2). */
const READY_MASK = 0x07ff;
/** The range of air pressures that all the CO₂ sensors accept, in hPa. */
const PRESSURE_MIN = 700;
const PRESSURE_MAX = 1_200;
/** Two bytes of data and their checksum. */
const WORD_BYTES = 3;

/** Sends commands to one chip. `commandMs` is how long the chip needs for an ordinary command. */
export class SensirionChip {
  private isClosed = false;
  private readonly address: number;
  private readonly access: I2cAccess;
  private readonly commandMs: Millis;

  constructor(address: number, access: I2cAccess, commandMs: Millis) {
    this.address = address;
    this.access = access;
    this.commandMs = commandMs;
  }

  /** Sends a command without an argument, and waits while the chip is busy with it. */
  send(command: number, busyMs = this.commandMs): Promise<void> {
    return this.write([command >> 8, command], busyMs);
  }

  set(command: number, value: number): Promise<void> {
    return this.write([command >> 8, command, ...wordWithCrc(Math.round(value))], this.commandMs);
  }

  async readWords(command: number, count: number): Promise<number[]> {
    await this.send(command);
    return wordsOf(await this.access.bus.read(this.address, count * WORD_BYTES));
  }

  /** Reads a response of `count` words as bytes, without the checksums. */
  async readBytes(command: number, count: number): Promise<Buffer> {
    const words = await this.readWords(command, count);
    return Buffer.from(words.flatMap((word) => [word >> 8, word & 0xff]));
  }

  /** Polls the chip's "data ready" command. Returns false if no measurement arrives in time. */
  async waitForData(command: number): Promise<boolean> {
    for (let waitedMs = 0; waitedMs < READY_MS_MAX; waitedMs += READY_POLL_MS) {
      const [status = 0] = await this.readWords(command, 1);
      if ((status & READY_MASK) !== 0) return true;

      await pause(this.access.timers, READY_POLL_MS);
    }
    return false;
  }

  /**
   * Checks, without writing anything, whether a scan may send a command. Motor drivers, chargers
   * and gyroscopes use the same addresses, and would take a command as a write to a register. They
   * answer a plain read with their registers, whereas a Sensirion chip refuses the read, sends
   * nothing (all ones), or sends words with checksums.
   */
  async isSafeToAsk(): Promise<boolean> {
    const bytes = await this.access.bus.read(this.address, 3 * WORD_BYTES).catch(ignoreRefusal);
    if (bytes === undefined) return true;

    return [0, 1, 2].every((index) => {
      const word = bytes.subarray(index * WORD_BYTES, (index + 1) * WORD_BYTES);
      return word.every((byte) => byte === 0xff) || crc8(word.subarray(0, 2)) === word[2];
    });
  }

  /** Refuses all further commands, which ends a measurement that is still waiting for the chip. */
  close(): void {
    this.isClosed = true;
  }

  private async write(bytes: readonly number[], busyMs: Millis): Promise<void> {
    // This error is never shown.
    if (this.isClosed) throw new Error("closed");

    await this.access.bus.write(this.address, Uint8Array.from(bytes));
    if (busyMs > 0) await waitForChip(this.access.timers, busyMs);
  }
}

/**
 * Returns a function that measures, and sets the chip up first when necessary. A single failure is
 * usually one bad transfer, which isn't worth another warm-up. After two in a row, the chip has
 * probably lost power.
 */
export function measureWithSetUp<T>(setUp: () => Promise<void>, measure: () => Promise<T>) {
  let triesUntilSetUp = 0;

  return async (): Promise<T> => {
    if (triesUntilSetUp === 0) {
      await setUp();
      triesUntilSetUp = 2;
    }

    triesUntilSetUp -= 1;
    const result = await measure();
    triesUntilSetUp = 2;
    return result;
  };
}

/** Rethrows every error except that of a transfer which the chip didn't acknowledge. */
export function ignoreRefusal(error: unknown): undefined {
  if (error instanceof I2cError && error.reason === "no answer") return undefined;
  throw error;
}

/** Describes a chip that has the address of the model `name`, but couldn't be identified. */
export function guessChip(name: string): IdentifiedChip {
  return { chip: diagnose("found-by-address", { name }), match: "likely" };
}

/** The air pressure in whole hPa, if this Pi measures one that a CO₂ sensor accepts. */
export function findPressure({ air }: I2cAccess): number | undefined {
  const pressure = Math.round(air?.pressure ?? 0);
  return pressure >= PRESSURE_MIN && pressure <= PRESSURE_MAX ? pressure : undefined;
}
