// A Pi without an office has no API. So it leaves a line in its data folder, for the commands.

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { textOrEmpty } from "#base/optional-file";

/** Holds the id of the process, a space, and the line. */
const WAITING_FILE = "waiting";

export function noteWaiting(dataDir: string, line: string): void {
  try {
    writeFileSync(join(dataDir, WAITING_FILE), `${process.pid} ${line}`, { mode: 0o600 });
  } catch {
    // The log has the same line, and a full disk must not keep a Pi from joining.
  }
}

export function endWaiting(dataDir: string): void {
  const path = join(dataDir, WAITING_FILE);
  if (textOrEmpty(path) !== "") rmSync(path, { force: true });
}

/** The status line of a Pi that waits to join. Undefined if none waits, or it can't be read. */
export function waitingLine(dataDir: string): string | undefined {
  const [, pid, line] = /^([1-9]\d*) (.+)$/s.exec(textOrEmpty(join(dataDir, WAITING_FILE))) ?? [];
  try {
    // A killed process leaves its file behind. Signal 0 only asks whether it still runs.
    return pid !== undefined && process.kill(Number(pid), 0) ? line : undefined;
  } catch {
    return undefined;
  }
}
