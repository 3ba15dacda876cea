import type { CliDeps } from "#cli/deps";
import { AS_WRITTEN } from "#cli/hints";
import { runCli } from "#cli/program";
import type { Ended } from "../support/cli-harness.ts";

/** Runs a command in this process, which is much quicker than starting one. It gets no input. */
export async function runInProcess(
  words: readonly string[],
  env: CliDeps["env"],
  homedir = "/dev/null",
): Promise<Ended> {
  const printed = { stdout: "", stderr: "" };
  const deps: Partial<CliDeps> = {
    version: "1.0.0",
    env,
    homedir,
    hints: AS_WRITTEN,
    signal: new AbortController().signal,
    stdout: (text) => {
      printed.stdout += text;
    },
    stderr: (text) => {
      printed.stderr += text;
    },
  };
  const code = await runCli(words, deps as CliDeps);
  return { ...printed, code, signal: null };
}
