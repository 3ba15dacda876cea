// The driver for the `ir` platform, which imitates a remote control with an infrared transmitter.

import { readdir, writeFile } from "node:fs/promises";
import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";
import type { Switched } from "#base/readings/actuator";
import { deniedAdvice, isDenied } from "../buses/access-denied.ts";
import { runTool } from "../run-tool.ts";
import type { ActuatorDriver } from "./driver.ts";
import { parseRecording } from "./infrared-codes.ts";

interface InfraredConfig {
  /** A scancode such as `nec:0x40bf`, or pulses and spaces in microseconds: `+9000 -4500 +560`. */
  readonly on_code: string;
  readonly off_code: string;
  /** The transmitter's path, such as `/dev/lirc0`. By default, the first transmitter is used. */
  readonly device?: string;
}

/** This driver has no `read` method, because a device never confirms that it received a code. */
export class InfraredActuator implements ActuatorDriver {
  /** The device doesn't return to a safe state by itself when commands stop arriving. */
  readonly hasTimer = false;
  private readonly config: InfraredConfig;

  constructor(config: InfraredConfig) {
    this.config = config;
  }

  async switch(state: Switched): Promise<void> {
    const code = state === "on" ? this.config.on_code : this.config.off_code;
    const device = this.config.device ?? (await findTransmitter());

    // Recorded pulses go straight to the kernel, which expects alternating pulses and spaces that
    // end with a pulse, and sends them at 38 kHz. For a scancode, `lengths` is unused, and `ir-ctl`
    // does the encoding.
    const lengths = Uint32Array.from(parseRecording(code));
    if (code.startsWith("+"))
      await writeFile(device, lengths, { flag: "r+" }).catch(explainFailure(device));
    else await irCtl(device, `--scancode=${code}`);
  }

  async close(): Promise<void> {}
}

/**
 * Returns the path of the first infrared transmitter. We have to ask each device, because receivers
 * are also called `lircN`, and the numbers can change at every boot.
 */
async function findTransmitter(): Promise<string> {
  const names = (await readdir("/dev")).filter((name) => /^lirc\d+$/.test(name)).sort();
  for (const name of names) {
    const device = `/dev/${name}`;
    if (/can send/.test(await irCtl(device, "--features"))) return device;
  }

  // The message says how to enable a transmitter. It deliberately doesn't suggest the Pi's
  // `gpio-ir-tx` driver, whose pulses are distorted on a busy Pi (raspberrypi/linux#3792).
  throw new DiagnosisError(diagnose("infrared-no-sender"));
}

function irCtl(device: string, option: string): Promise<string> {
  const missing = diagnose("tool-missing", { command: "ir-ctl", package: "v4l-utils" });
  return runTool("ir-ctl", ["--device", device, option], missing).catch(explainFailure(device));
}

/** Returns an error handler that rethrows known errors with advice on how to fix them. */
function explainFailure(device: string): (error: Error) => never {
  return (error) => {
    const { message } = error;
    if (message.startsWith("EINVAL")) throw new DiagnosisError(diagnose("infrared-too-long"));

    const isDeviceDenied = isDenied(message) && message.includes(device);
    throw isDeviceDenied ? new DiagnosisError(deniedAdvice(device, message, "video")) : error;
  };
}
