// The I2C bus of an emulated board, which connects the real drivers to software models of chips.

import { messageOf } from "#base/time/deadline";
import { type I2cBus, i2cError } from "../buses/i2c/port.ts";

/**
 * A chip as the bus sees it. To refuse a transfer, it throws an error whose message is the kernel's
 * error code, such as ENXIO.
 */
export interface EmulatedChip {
  read(length: number): Uint8Array;
  write(bytes: Uint8Array): void;
}

/** An I2C bus in memory. It fails with the same errors as a Pi's bus. */
export class EmulatedI2cBus implements I2cBus {
  private readonly chips = new Map<number, EmulatedChip>();
  readonly number;

  constructor(number = 1) {
    this.number = number;
  }

  plugIn(address: number, chip: EmulatedChip): void {
    this.chips.set(address, chip);
  }

  unplug(address: number): void {
    this.chips.delete(address);
  }

  probe(address: number): Promise<void> {
    return this.transact(address, () => {});
  }

  read(address: number, length: number): Promise<Uint8Array> {
    return this.transact(address, (chip) => chip.read(length));
  }

  write(address: number, bytes: Uint8Array): Promise<void> {
    return this.transact(address, (chip) => chip.write(bytes));
  }

  readRegister(address: number, register: number, length: number): Promise<Uint8Array> {
    return this.transact(address, (chip) => {
      chip.write(Uint8Array.of(register));
      return chip.read(length);
    });
  }

  writeRegister(address: number, register: number, bytes: Uint8Array): Promise<void> {
    return this.write(address, Uint8Array.of(register, ...bytes));
  }

  async close(): Promise<void> {}

  protected async transact<T>(address: number, operation: (chip: EmulatedChip) => T): Promise<T> {
    const chip = this.chips.get(address);
    if (chip === undefined) throw i2cError(this.number, address, "ENXIO");

    try {
      return operation(chip);
    } catch (error) {
      throw i2cError(this.number, address, messageOf(error));
    }
  }
}
