// Explains why a script has failed. The file is in this folder, because signing uses no other one.

/** Returns what a failed program wrote to its standard error, or "" for any other error. */
export function stderrOf(error: unknown): string {
  if (!(error instanceof Error && "stderr" in error)) return "";
  return String(error.stderr ?? "").trim();
}

/** Prefers the output of a failed program, which says more than Node.js's own message. */
export function describeFailure(error: unknown): string {
  return stderrOf(error) || (error instanceof Error ? error.message : String(error));
}
