import type { MemoryPi } from "../support/memory-office.ts";

/** Restarts a Pi, or starts a stopped one, under another version number. The code stays the same. */
export async function restartAs(pi: MemoryPi, version: string): Promise<void> {
  if (pi.host.process !== undefined) await pi.stop();
  pi.version = version;
  await pi.start();
}
