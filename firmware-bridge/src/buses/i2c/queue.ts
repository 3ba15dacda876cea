// Lets several drivers share an I2C bus, and protects them from calls that hang in the kernel.

import { diagnose } from "#base/problems/diagnoses";
import { type Diagnosis, DiagnosisError } from "#base/problems/diagnosis";
import { withDeadline } from "#base/time/deadline";
import { SECOND_MS } from "#base/time/time";
import type { Timers } from "#base/time/timers";
import type { BlockingBudget } from "../blocking-budget.ts";
import { hexOf, type I2cBus } from "./port.ts";

/**
 * The timeout for a transaction, including its time in the queue. The Pi's adapter (i2c-bcm2835)
 * gives up after 1 s. We allow longer, so that a busy machine isn't mistaken for a hanging bus.
 */
export const OPERATION_MS_MAX = 5 * SECOND_MS;
/** The queue's capacity, which allows two transactions for each of a bus's 112 addresses. */
const WAITING_COUNT_MAX = 256;

export interface I2cQueueOptions {
  /** The number of the bus, such as 1 for `/dev/i2c-1`. */
  readonly number: number;
  /** The real bus. Its operations can hang. */
  readonly wire: I2cBus;
  readonly timers: Timers;
  /** Limits how many worker threads the blocking calls of all buses and files use at once. */
  readonly budget: BlockingBudget;
}

/**
 * Runs a bus's transactions one at a time, each with a timeout.
 *
 * If a transaction hangs, its caller gets an error. The next transaction still waits for it to
 * return, because a second call on a dead bus would only block another thread.
 */
export class I2cQueue implements I2cBus {
  private lastTransaction: Promise<unknown> = Promise.resolve();
  private waiting = 0;
  private readonly options: I2cQueueOptions;

  constructor(options: I2cQueueOptions) {
    this.options = options;
  }

  probe(address: number): Promise<void> {
    return this.enqueue(address, (wire) => wire.probe(address));
  }

  read(address: number, length: number): Promise<Uint8Array> {
    return this.enqueue(address, (wire) => wire.read(address, length));
  }

  write(address: number, bytes: Uint8Array): Promise<void> {
    return this.enqueue(address, (wire) => wire.write(address, bytes));
  }

  readRegister(address: number, register: number, length: number): Promise<Uint8Array> {
    return this.enqueue(address, (wire) => wire.readRegister(address, register, length));
  }

  writeRegister(address: number, register: number, bytes: Uint8Array): Promise<void> {
    return this.enqueue(address, (wire) => wire.writeRegister(address, register, bytes));
  }

  /** Closes the bus, unless a transaction is still pending. */
  async close(): Promise<void> {
    if (this.waiting === 0) await this.options.wire.close();
  }

  /** Loads the native module before the timeout starts, because loading is slow on a busy Pi. */
  private async enqueue<T>(address: number, operation: (wire: I2cBus) => Promise<T>): Promise<T> {
    await this.options.wire.load?.();
    return this.transact(address, operation);
  }

  private transact<T>(address: number, operation: (wire: I2cBus) => Promise<T>): Promise<T> {
    const { number, wire, timers, budget } = this.options;
    if (this.waiting >= WAITING_COUNT_MAX) {
      return Promise.reject(new DiagnosisError(diagnose("i2c-busy", { bus: number })));
    }

    this.waiting++;
    const previousTransaction = this.lastTransaction;

    // A transaction is "queued" behind earlier ones, and then "next" while it waits for a free
    // worker thread. After its timeout it is "given up", and no longer starts.
    let state: "queued" | "next" | "running" | "given up" = "queued";
    const runInTurn = async (): Promise<T> => {
      await previousTransaction;
      if (state === "queued") state = "next";
      return budget.run(async () => {
        if (state === "given up") throw new Error("given up");
        state = "running";
        return operation(wire);
      });
    };

    const result = runInTurn();
    this.lastTransaction = result.then(
      () => this.waiting--,
      () => this.waiting--,
    );

    return withDeadline(timers, OPERATION_MS_MAX, result, () => {
      const stateAtTimeout = state;
      state = "given up";
      if (stateAtTimeout === "running") return describeHangingChip(number, address);
      // This bus was free, but hanging calls on other buses or files occupied all threads.
      if (stateAtTimeout === "next") return diagnose("others-hang", { path: `i2c-${number}` });
      return diagnose("i2c-hangs", { bus: number });
    });
  }
}

function describeHangingChip(number: number, address: number): Diagnosis {
  const seconds = OPERATION_MS_MAX / SECOND_MS;
  return diagnose("i2c-chip-hangs", { address: hexOf(address), bus: number, seconds });
}
