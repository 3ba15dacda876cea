// The byte stream through which the serial driver reads a board such as an Arduino, and its
// implementation for real serial ports. Tests supply their own `OpenByteStream`.

import { readSync } from "node:fs";
import { access, constants } from "node:fs/promises";
import type { AutoDetectTypes } from "@serialport/bindings-cpp";
import { diagnose } from "#base/problems/diagnoses";
import { type Diagnosis, DiagnosisError } from "#base/problems/diagnosis";
import { messageOf } from "#base/time/deadline";
import { deniedAdvice, isDenied } from "../access-denied.ts";

type Port = Awaited<ReturnType<AutoDetectTypes["open"]>>;

/** The size of a terminal's buffer in Linux. */
const READ_BYTES_MAX = 4_096;

/** The events of an open stream. No events follow `closed`. */
export interface ByteStreamEvents {
  data(bytes: Uint8Array): void;
  /** Called when the device is lost, with a one-line explanation for the user. */
  closed(reason: Diagnosis): void;
}

export interface ByteStream {
  /** Closes the stream, without emitting the `closed` event. */
  close(): Promise<void>;
  /** Is called for each line with readings, which shows that this port leads to a sensor board. */
  confirm?(): void;
}

/** Makes one attempt to open the device. Rejects with a one-line message that says what to do. */
export type OpenByteStream = (events: ByteStreamEvents) => Promise<ByteStream>;

export interface SerialPortOptions {
  readonly path: string;
  readonly baud: number;
}

/** Returns a function that opens a real serial port. It loads the native module on first use. */
export function serialPort(options: SerialPortOptions): OpenByteStream {
  return async (events) => {
    await checkAccess(options.path);
    const { autoDetect } = await import("@serialport/bindings-cpp");
    const port = await autoDetect()
      .open({ path: options.path, baudRate: options.baud })
      .catch((error: unknown) => {
        throw new DiagnosisError(openingError(options.path, messageOf(error)));
      });

    const close = async () => {
      // Closing can fail if the device is gone.
      if (port.isOpen) await port.close().catch(() => {});
    };
    void readAll(port, events).then(async () => {
      // If reading has ended although we didn't close the port, the device has disappeared.
      if (!port.isOpen) return;
      await close();
      events.closed(diagnose("serial-unplugged", { path: options.path }));
    });
    return { close };
  };
}

/**
 * Reads until the port is closed or its device disappears. We don't use the package's own read
 * loop, because an unplugged terminal returns zero bytes, and that loop then retries forever and
 * occupies a whole CPU core.
 */
async function readAll(port: Port, events: ByteStreamEvents): Promise<void> {
  const buffer = new Uint8Array(READ_BYTES_MAX);
  while (port.fd !== null && "poller" in port) {
    const error = await new Promise((resolve) => port.poller.once("readable", resolve));
    if (error !== null || port.fd === null) return;

    let count: number;
    try {
      count = readSync(port.fd, buffer);
    } catch (failure) {
      if (/^(?:EAGAIN|EINTR)/.test(messageOf(failure))) continue;
      return;
    }
    if (count === 0) return;
    events.data(buffer.slice(0, count));
  }
}

/** We check access first, because the package's errors mention neither groups nor paths. */
async function checkAccess(path: string): Promise<void> {
  try {
    await access(path, constants.R_OK | constants.W_OK);
  } catch (error) {
    const code = error instanceof Error && "code" in error ? String(error.code) : String(error);
    throw new DiagnosisError(openingError(path, code));
  }
}

/** Explains why a port failed to open, and what to do. */
export function openingError(path: string, detail: string): Diagnosis {
  if (/ENOENT|No such file|ENXIO|ENODEV/i.test(detail)) {
    return diagnose("serial-missing", { path });
  }
  if (isDenied(detail)) return deniedAdvice(path, detail, "dialout");
  if (/lock|busy|temporarily unavailable/i.test(detail)) {
    return diagnose("serial-in-use", { path });
  }
  if (/ioctl|ENOTTY|tcgetattr|attributes/i.test(detail)) {
    return diagnose("serial-not-a-port", { path });
  }
  return diagnose("serial-failed", { path, error: messageOf(detail) });
}
