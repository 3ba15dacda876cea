import { setImmediate } from "node:timers/promises";

/**
 * Lets all pending promises settle, including those of `import()`. Call it after each step of
 * virtual time.
 *
 * A Pi loads a driver at its first use. On older versions of Node.js, tsx loads modules in another
 * thread, which takes real time. Virtual time must wait for that thread, or the result of a test
 * would depend on the speed of the machine.
 */
export async function settle(): Promise<void> {
  do {
    await setImmediate();
  } while (process.getActiveResourcesInfo().includes("MessagePort"));
}
