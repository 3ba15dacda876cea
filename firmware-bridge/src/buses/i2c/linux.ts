// Implements `I2cBus` on Linux with the `i2c-bus` package. Its calls can hang, so drivers only use
// it through an `I2cQueue`.

import type { PromisifiedBus } from "i2c-bus";
import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";
import { nativeModule } from "../native-module.ts";
import { type I2cBus, i2cError } from "./port.ts";

/**
 * The address ranges of memory and clock chips. We probe these by reading, because an empty write
 * can disturb them. See i2cdetect(8).
 */
const READ_ONLY_PROBES = [
  [0x30, 0x37],
  [0x50, 0x5f],
] as const;

type Open = (number: number) => Promise<PromisifiedBus>;

const openPackage: Open = (number) =>
  nativeModule("i2c-bus", async () => (await import("i2c-bus")).default.openPromisified(number));

/** Opens `/dev/i2c-NUMBER` on first use, and again after an error. */
export class LinuxI2cBus implements I2cBus {
  private opened: Promise<PromisifiedBus> | undefined;
  private readonly number: number;
  private readonly openBus: Open;

  constructor(number: number, openBus: Open = openPackage) {
    this.number = number;
    this.openBus = openBus;
  }

  /**
   * Loads the package in advance, which can take seconds on a busy Pi. A custom `openBus` doesn't
   * need it.
   */
  async load(): Promise<void> {
    if (this.openBus === openPackage) await nativeModule("i2c-bus", () => import("i2c-bus"));
  }

  probe(address: number): Promise<void> {
    return this.transact(address, async (bus) => {
      const isMemory = READ_ONLY_PROBES.some(([from, to]) => address >= from && address <= to);
      if (isMemory) await bus.receiveByte(address);
      else await bus.writeQuick(address, 0);
    });
  }

  read(address: number, length: number): Promise<Uint8Array> {
    return this.transact(address, async (bus) => {
      // Some adapters only support SMBus, which can read a single byte without a register.
      if (length === 1) return Uint8Array.of(await bus.receiveByte(address));

      const { bytesRead, buffer } = await bus.i2cRead(address, length, Buffer.alloc(length));
      return requireCompleteRead(buffer, bytesRead);
    });
  }

  write(address: number, bytes: Uint8Array): Promise<void> {
    return this.transact(address, async (bus) => {
      await bus.i2cWrite(address, bytes.length, Buffer.from(bytes));
    });
  }

  readRegister(address: number, register: number, length: number): Promise<Uint8Array> {
    return this.transact(address, async (bus) => {
      // Not all adapters support SMBus block reads, but all can read a single byte.
      if (length === 1) return Uint8Array.of(await bus.readByte(address, register));

      const target = Buffer.alloc(length);
      const { bytesRead, buffer } = await bus.readI2cBlock(address, register, length, target);
      return requireCompleteRead(buffer, bytesRead);
    });
  }

  writeRegister(address: number, register: number, bytes: Uint8Array): Promise<void> {
    return this.transact(address, async (bus) => {
      const [only] = bytes;
      if (bytes.length === 1 && only !== undefined) {
        return bus.writeByte(address, register, only);
      }
      await bus.writeI2cBlock(address, register, bytes.length, Buffer.from(bytes));
    });
  }

  async close(): Promise<void> {
    const { opened } = this;
    this.opened = undefined;
    await opened?.then((bus) => bus.close()).catch(() => {});
  }

  private async transact<T>(
    address: number,
    operation: (bus: PromisifiedBus) => Promise<T>,
  ): Promise<T> {
    const bus = await this.open();
    try {
      return await operation(bus);
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      // Close the bus, because the package keeps a failed address half open and never retries it.
      await this.close();
      if (error instanceof DiagnosisError) throw i2cError(this.number, address, error.diagnosis);
      throw i2cError(this.number, address, `${code ?? ""} ${message}`.trim());
    }
  }

  private async open(): Promise<PromisifiedBus> {
    this.opened ??= this.openBus(this.number);
    try {
      return await this.opened;
    } catch (error) {
      this.opened = undefined;
      throw error;
    }
  }
}

function requireCompleteRead(buffer: Uint8Array, bytesRead: number): Uint8Array {
  if (bytesRead < buffer.length)
    throw new DiagnosisError(
      diagnose("i2c-short-read", { received: bytesRead, expected: buffer.length }),
    );
  return new Uint8Array(buffer);
}
