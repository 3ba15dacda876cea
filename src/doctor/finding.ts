import type { FindingDocument } from "./schemas.ts";

export type Finding = Readonly<FindingDocument>;

export function fine(check: string, says: string): Finding {
  return { check, state: "ok", says };
}

export function warning(check: string, says: string, mend: string): Finding {
  return { check, state: "warn", says, mend };
}

export function failure(check: string, says: string, mend: string): Finding {
  return { check, state: "fail", says, mend };
}

/** Whether the node with this configuration runs on this machine now. */
export type LocalNodeState = "runs" | "does not run" | "unknown";
