// Asks what a removal, a move or a replacement affects, so that a command can say so.

import { type DependentDocument, dependentSchema } from "#office/references/schemas";
import { describeDependent } from "#office/references/shared/describe-dependent";
import type { Cli } from "./cli.ts";

/** `path` is that of a device, a room or a Pi. Call this before you make the change. */
export function fetchDependents(
  cli: Cli,
  path: string,
  query: Record<string, string> = {},
): Promise<DependentDocument[]> {
  return cli.api.list(`${path}/dependents?${new URLSearchParams(query)}`, dependentSchema);
}

/** Returns one line for each dependent. */
export function formatDependents(dependents: readonly DependentDocument[]): string {
  return dependents.map((dependent) => `- ${describeDependent(dependent, "en")}\n`).join("");
}
