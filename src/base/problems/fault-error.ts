// Lets a driver throw a `Fault`, and turns any caught error back into one.

import { messageOf } from "../time/deadline.ts";
import { type Fault, fault } from "./fault.ts";
import { problemSentence } from "./sentence.ts";

/** An error that carries a fault. Its message is the fault's English sentence, for logs. */
export class FaultError extends Error {
  constructor(
    readonly fault: Fault,
    options?: ErrorOptions,
  ) {
    super(problemSentence(fault, "en"), options);
  }
}

/** Creates a device fault that is too rare to have its own type. `detail` comes from `diagnose`. */
export function diagnosis(detail: string): Fault {
  return fault("device-failing", { detail });
}

/** Returns the fault to report for a device whose driver has thrown this error. */
export function faultOfError(error: unknown): Fault {
  return error instanceof FaultError ? error.fault : diagnosis(messageOf(error));
}
