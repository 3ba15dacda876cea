import { runTool } from "#firmware-bridge/run-tool";

/** Runs a program of this machine. Returns its output; "" if it is missing or fails. */
export type RunProgram = (command: string, ...args: readonly string[]) => Promise<string>;

export const runProgram: RunProgram = (command, ...args) =>
  runTool(command, args, "")
    .catch(() => "")
    .then((output) => output.trim());
