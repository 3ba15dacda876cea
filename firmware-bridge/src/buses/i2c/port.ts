// The interface through which drivers use an I2C bus, and the errors that it reports. `linux.ts`
// implements it, `queue.ts` runs the calls one at a time, and `emulated/i2c-bus.ts` emulates it.

import { diagnose } from "#base/problems/diagnoses";
import {
  codesOf,
  type Diagnosis,
  DiagnosisError,
  englishOf,
  withCodes,
} from "#base/problems/diagnosis";
import { messageOf } from "#base/time/deadline";
import { deniedAdvice, isDenied } from "../access-denied.ts";

/**
 * An I2C bus. Each call is one transaction, and a failed call rejects with a one-line message that
 * says what to do. Addresses are 7 bits wide, and register numbers are 8 bits wide.
 */
export interface I2cBus {
  /** Loads the module that talks to the bus, which can take seconds on a busy Pi. */
  load?(): Promise<void>;
  /** Checks that a chip responds, using the method that is safest for its address. */
  probe(address: number): Promise<void>;
  /** Reads `length` bytes without selecting a register first. */
  read(address: number, length: number): Promise<Uint8Array>;
  write(address: number, bytes: Uint8Array): Promise<void>;
  /** Reads 1 to 32 bytes (an SMBus block), starting at `register`. */
  readRegister(address: number, register: number, length: number): Promise<Uint8Array>;
  /** Writes 1 to 32 bytes, starting at `register`. */
  writeRegister(address: number, register: number, bytes: Uint8Array): Promise<void>;
  close(): Promise<void>;
}

/** Formats an address or a byte in hexadecimal, such as `0x76`. */
export function hexOf(value: number): string {
  return `0x${value.toString(16).padStart(2, "0")}`;
}

/** A failed I2C call. Code should check `reason`, and the message tells the user what to do. */
export class I2cError extends DiagnosisError {
  readonly reason: "permission" | "no bus" | "no answer" | "in use" | "timeout" | "other";

  constructor(
    reason: "permission" | "no bus" | "no answer" | "in use" | "timeout" | "other",
    diagnosis: Diagnosis,
  ) {
    super(diagnosis);
    this.reason = reason;
  }
}

/** Converts the kernel's error message, `cause`, into an `I2cError` with advice. */
export function i2cError(bus: number, address: number, cause: Diagnosis): I2cError {
  const detail = englishOf(cause);
  const where = { address: hexOf(address), bus };
  if (isDenied(detail)) {
    return new I2cError("permission", deniedAdvice(`/dev/i2c-${bus}`, detail, "i2c"));
  }
  if (/ENOENT|ENODEV/.test(detail)) {
    return new I2cError("no bus", diagnose("i2c-no-bus", { bus }));
  }
  // A Pi reports EREMOTEIO. Node has no name for that code, so we have to match its text.
  if (/ENXIO|EREMOTEIO|EIO|Remote I\/O error/.test(detail)) {
    return new I2cError("no answer", diagnose("i2c-no-answer", where));
  }
  if (/EBUSY/.test(detail)) {
    return new I2cError("in use", diagnose("i2c-in-use", where));
  }
  if (/ETIMEDOUT|EAGAIN/.test(detail)) {
    return new I2cError("timeout", diagnose("i2c-timeout", where));
  }

  const reason = withCodes(messageOf(detail), codesOf(cause));
  return new I2cError("other", diagnose("i2c-failed", { ...where, reason }));
}
