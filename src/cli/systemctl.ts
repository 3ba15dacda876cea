// Lets commands start, stop and check the installed systemd service.

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { EXIT, ExitError } from "#base/exit";

export const SERVICE = "watercooler";

type Action = "is-active" | "start" | "stop";

/** Runs systemctl for the service. Throws an ExitError if it fails. */
export async function systemctl(action: Action): Promise<void> {
  try {
    await promisify(execFile)("systemctl", [action, SERVICE]);
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: string };
    const [reason = ""] = (stderr || message).split("\n");
    throw new ExitError(
      EXIT.failed,
      `The command "systemctl ${action} ${SERVICE}" failed: ${reason}`,
    );
  }
}

export function isServiceActive(): Promise<boolean> {
  return systemctl("is-active").then(
    () => true,
    () => false,
  );
}
