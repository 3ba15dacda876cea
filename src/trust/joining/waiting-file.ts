// A Pi that hasn't joined an office has no API yet. It therefore writes its status to a file in its
// data folder, where the command line can read it.

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { textOrEmpty } from "#base/optional-file";
import { tryOrUndefined } from "#base/result";

/** The file contains the process id, a space, and the status line. */
const WAITING_FILE = "waiting";

/** Writes the status line to the file. Never throws. */
export function noteWaiting(dataDir: string, line: string): void {
  try {
    writeFileSync(join(dataDir, WAITING_FILE), `${process.pid} ${line}`, { mode: 0o600 });
  } catch {
    // The same line is in the log, and a full disk must not keep a Pi from joining.
  }
}

/** Deletes the status file, if there is one. */
export function endWaiting(dataDir: string): void {
  const path = join(dataDir, WAITING_FILE);
  if (textOrEmpty(path) !== "") rmSync(path, { force: true });
}

/** Returns the status of a Pi that is waiting to join. Undefined if none is, or it's unreadable. */
export function waitingLine(dataDir: string): string | undefined {
  // The file's text is, for example, "812 Looking for an office on this network".
  const [, pid, line] = /^([1-9]\d*) (.+)$/s.exec(textOrEmpty(join(dataDir, WAITING_FILE))) ?? [];
  // A killed process leaves its file behind. Signal 0 only tests whether the process exists.
  const isRunning = pid !== undefined && tryOrUndefined(() => process.kill(Number(pid), 0));
  return isRunning ? line : undefined;
}
