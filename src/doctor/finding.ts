import type { FindingDocument } from "./schemas.ts";

export type Finding = Readonly<FindingDocument>;

export function fine(check: string, says: string): Finding {
  return { check, state: "ok", says };
}

export function warning(check: string, says: string, mend: string): Finding {
  return { check, state: "warn", says, mend };
}

/** A check that can't run says so, because silence would look like health. */
export function unchecked(check: string, subject: string, reason: string): Finding {
  return warning(check, `can't check ${subject}`, reason);
}

export function failure(check: string, says: string, mend: string): Finding {
  return { check, state: "fail", says, mend };
}

/** Whether the node with this configuration runs on this machine now. */
export type LocalNodeState = "runs" | "does not run" | "unknown";
