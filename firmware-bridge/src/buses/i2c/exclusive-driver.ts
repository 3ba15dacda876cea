// Several devices can share one chip, such as the inputs of an ADS1115. A measurement consists of
// several transactions (select the input, wait, and read), so the bus's queue alone doesn't stop
// one device from reading the result of another.

import { oncePer } from "#base/once-per";
import type { PolledDriver } from "../../sensors/polled-sensor.ts";
import type { I2cBus } from "./port.ts";

/**
 * Returns the map that all drivers on a bus share. For each chip's address, it has a promise that
 * resolves when the chip's last queued task ends.
 */
const lastTasksOf = oncePer((_: I2cBus) => new Map<number, Promise<unknown>>());

/**
 * Wraps a driver so that it has its chip to itself while it measures or closes. Other chips on the
 * bus don't have to wait. The wait is bounded, because every transaction has a time limit.
 */
export function makeExclusive(driver: PolledDriver, bus: I2cBus, address: number): PolledDriver {
  const lastTasks = lastTasksOf(bus);

  function enqueue<T>(task: () => Promise<T>): Promise<T> {
    const result = Promise.resolve(lastTasks.get(address)).then(task);
    const ended = result.catch(() => {});
    lastTasks.set(address, ended);
    return result;
  }

  return {
    measure: () => enqueue(() => driver.measure()),
    missing: () => driver.missing?.() ?? [],
    close: () => enqueue(async () => driver.close?.()),
  } satisfies Required<PolledDriver>;
}
