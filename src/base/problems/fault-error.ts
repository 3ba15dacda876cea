// Lets a driver throw a `Fault`, and turns any caught error back into one.
//
// A `Fault` is a type of problem, such as "device-failing", with its details. A `Diagnosis`
// explains the cause. It is either an object with a code that can be translated, or a plain string.

import { messageOf } from "../time/deadline.ts";
import { type DiagnosisCode, diagnose } from "./diagnoses.ts";
import { type Diagnosis, DiagnosisError } from "./diagnosis.ts";
import { type Fault, fault } from "./fault.ts";
import type { Figures } from "./problem-types.ts";
import { problemSentence } from "./sentence.ts";

/** An error that carries a fault. Its message is the fault's English sentence, for logs. */
export class FaultError extends Error {
  readonly fault: Fault;

  constructor(fault: Fault, options?: ErrorOptions) {
    super(problemSentence(fault, "en"), options);
    this.fault = fault;
  }
}

/** Creates a device fault that is too rare to have its own type. `detail` comes from `diagnose`. */
export function deviceFault(detail: Diagnosis): Fault {
  return fault("device-failing", { detail });
}

/** Creates the fault of a device that won't work until someone corrects a setting. */
export function settingFault(code: DiagnosisCode, values?: Figures): Fault {
  return fault("device-misconfigured", { detail: diagnose(code, values) });
}

/** Returns the fault to report for a device whose driver has thrown this error. */
export function faultOfError(error: unknown): Fault {
  return error instanceof FaultError ? error.fault : deviceFault(diagnosisOfError(error));
}

/** Returns the diagnosis that an error carries, or otherwise the first line of its message. */
export function diagnosisOfError(error: unknown): Diagnosis {
  const isCoded = error instanceof DiagnosisError && typeof error.diagnosis === "object";
  return isCoded ? error.diagnosis : messageOf(error);
}
