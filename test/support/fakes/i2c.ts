import { type EmulatedChip, EmulatedI2cBus } from "#firmware-bridge/emulated/i2c-bus";

/** An emulated I2C bus that counts its transactions, and that a test can make hang. */
export class MemoryI2cBus extends EmulatedI2cBus {
  private release: (() => void) | undefined;
  private hanging: Promise<void> | undefined;
  /** Highest number of simultaneous transactions. */
  mostAtOnce = 0;
  transactions = 0;
  private underWay = 0;

  /** Blocks all transactions until `recover`. */
  hang(): void {
    this.hanging = new Promise((resolve) => {
      this.release = resolve;
    });
  }

  recover(): void {
    this.release?.();
    this.hanging = undefined;
  }

  protected override async transact<T>(
    address: number,
    operation: (chip: EmulatedChip) => T,
  ): Promise<T> {
    this.transactions++;
    this.underWay++;
    this.mostAtOnce = Math.max(this.mostAtOnce, this.underWay);
    try {
      await this.hanging;
      return await super.transact(address, operation);
    } finally {
      this.underWay--;
    }
  }
}

/** A chip with 256 registers and an address pointer that advances, as in many sensors. */
export class RegisterChip implements EmulatedChip {
  readonly registers = new Uint8Array(256);
  private pointer = 0;

  load(register: number, bytes: Iterable<number>): void {
    this.registers.set([...bytes], register);
  }

  read(length: number): Uint8Array {
    const bytes = this.registers.slice(this.pointer, this.pointer + length);
    this.pointer = (this.pointer + length) & 0xff;
    return bytes;
  }

  write([register = 0, ...values]: Uint8Array): void {
    this.pointer = register;
    for (const value of values) {
      this.registers[this.pointer] = value;
      this.pointer = (this.pointer + 1) & 0xff;
    }
  }
}
