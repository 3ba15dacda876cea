import { type ChildProcessByStdio, spawn } from "node:child_process";
import type { Readable } from "node:stream";

/** QEMU and a node need well under a second. */
const END_MS_MAX = 5_000;

export type BoundProcess = ChildProcessByStdio<null, Readable, Readable>;

/** Starts a process that the kernel kills when this process ends for any reason. */
export function spawnBound(command: readonly string[]): BoundProcess {
  const args = ["--pdeathsig", "KILL", ...command];
  return spawn("setpriv", args, { stdio: ["ignore", "pipe", "pipe"] });
}

/** Ends a process with SIGTERM, and with SIGKILL if it takes too long. */
export async function endProcess(child: BoundProcess | undefined): Promise<void> {
  if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
  const ended = new Promise((resolve) => child.once("exit", resolve));
  child.kill("SIGTERM");
  const timeout = setTimeout(() => child.kill("SIGKILL"), END_MS_MAX);
  await ended;
  clearTimeout(timeout);
}
