// Chooses how to access a GPIO pin, which Linux calls a line. We prefer sysfs (`onoff.ts`), and use
// the tools of libgpiod (`gpiod.ts`) if sysfs is unavailable or the pin needs a pull resistor.
//
// A killed process may have left the pin open in sysfs, so we release it there before libgpiod uses
// it.

import type { DiagnosisCode } from "#base/problems/diagnoses";
import { openGpiodLine, openGpiodOutput } from "./gpiod.ts";
import { diagnoseSysfs, openOnoffLine, openOnoffOutput, releaseInSysfs } from "./onoff.ts";
import type { LineRequest, OpenLine, OpenOutputLine } from "./port.ts";

/** Returns the reason why a line needs libgpiod, or undefined if it can use sysfs. */
async function whyGpiod({ pull }: LineRequest): Promise<DiagnosisCode | undefined> {
  return pull === undefined ? diagnoseSysfs() : "gpiod-for-pull";
}

/** Opens one of this machine's pins as an input. */
export const openLine: OpenLine = async (request, events) => {
  const reason = await whyGpiod(request);
  if (reason === undefined) return openOnoffLine(request, events);
  await releaseInSysfs(request);
  return openGpiodLine(request, events, reason);
};

/** Opens one of this machine's pins as an output. */
export const openOutputLine: OpenOutputLine = async (request) => {
  const reason = await diagnoseSysfs();
  if (reason === undefined) return openOnoffOutput(request);
  await releaseInSysfs(request);
  return openGpiodOutput(request, reason);
};
