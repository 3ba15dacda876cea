// Runs short-lived command-line tools, such as `ip` and `gpioget`, with limits on time and output.

import { execFile } from "node:child_process";
import { diagnose } from "#base/problems/diagnoses";
import { type Diagnosis, DiagnosisError } from "#base/problems/diagnosis";
import { SECOND_MS } from "#base/time/time";

/** The tools normally take milliseconds, but much longer on a machine that is swapping. */
const TIMEOUT_MS = 5 * SECOND_MS;
/** An entry of `ip neigh` has about 200 bytes, so this is enough for 20,000. */
const OUTPUT_BYTES_MAX = 4 * 1024 * 1024;

/** The program is not installed. */
export class ToolMissing extends DiagnosisError {}

/**
 * Runs a command and returns its output. If the command fails, rejects with the first line of its
 * error output. If it isn't installed, rejects with a `ToolMissing` that has the message `missing`.
 */
export function runTool(
  command: string,
  args: readonly string[],
  missing: Diagnosis,
): Promise<string> {
  // Debian has `ip` and `iw` in a folder that is not in every user's PATH.
  const env = { ...process.env, LC_ALL: "C", PATH: `${process.env.PATH ?? ""}:/usr/sbin:/sbin` };
  const limits = { timeout: TIMEOUT_MS, maxBuffer: OUTPUT_BYTES_MAX, env };
  const seconds = TIMEOUT_MS / SECOND_MS;

  return new Promise((resolve, reject) => {
    execFile(command, args, limits, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else if (error.code === "ENOENT") reject(new ToolMissing(missing));
      else if (error.killed)
        reject(new DiagnosisError(diagnose("tool-hangs", { command, seconds })));
      else reject(new Error(stderr.split("\n", 1)[0] || error.message));
    });
  });
}
