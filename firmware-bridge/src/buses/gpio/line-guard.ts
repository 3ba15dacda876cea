// Returns a GPIO output to its safe level even if Watercooler crashes, so that a heater isn't left
// on.
//
// A "guard" is a shell script that waits for input from this process. When this process ends, even
// through `kill -9`, that input closes and the script sets the safe level. It does the same when
// systemd sends a signal to all of the service's processes, to stop them or because of its watchdog.
//
// Nothing survives SIGKILL, so systemd also gets a copy of the script, which it runs after the
// service has ended. See `ExecStopPost` in `systemd/watercooler.service`.

import { type ChildProcess, spawn } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { diagnose } from "#base/problems/diagnoses";
import type { Diagnosis } from "#base/problems/diagnosis";

/** Starts a guard. `script` must set the safe level as soon as its `read` command fails. */
export function startGuard(script: string, args: readonly (string | number)[]): LineGuard {
  // With this trap, a signal interrupts `read` without terminating the script.
  const text = `trap : TERM INT HUP ALRM\n${script}`;
  const words = args.map(String);
  const env = { ...process.env, LC_ALL: "C" };
  // "watercooler-output" becomes the script's `$0`, and `args` follow as `$1`, `$2` and so on.
  const child = spawn("/bin/sh", ["-c", text, "watercooler-output", ...words], { env });

  const folder = process.env.RUNTIME_DIRECTORY;
  if (folder === undefined) return new LineGuard(child);

  const copy = join(folder, `guard-${child.pid}`);
  writeFileSync(copy, `set -- ${words.map(quoteWord).join(" ")}\n${script}\n`);
  return new LineGuard(child, copy);
}

function quoteWord(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}

/** Longer messages are cut off. */
const ERROR_CHARS_MAX = 1_024;

export class LineGuard {
  private readonly ended: Promise<void>;
  private errorOutput = "";
  private resolveAnswer: () => void = () => {};
  private readonly child: ChildProcess;
  private readonly copy: string | undefined;

  /** `copy` is the path of the script's copy, if systemd runs this process. */
  constructor(child: ChildProcess, copy?: string) {
    this.child = child;
    this.copy = copy;
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      this.errorOutput = (this.errorOutput + text).slice(0, ERROR_CHARS_MAX);
    });
    child.stdout?.on("data", () => this.resolveAnswer());
    // The script can end before it has read everything.
    child.stdin?.on("error", () => {});
    this.ended = new Promise((resolve) => {
      child.on("close", () => resolve());
      child.on("error", ({ message }) => {
        this.errorOutput = message;
        resolve();
      });
    });
  }

  /** Sends a line of text to the script, and waits until it prints something or exits. */
  async ask(line: string): Promise<void> {
    this.errorOutput = "";
    const answer = new Promise<void>((resolve) => {
      this.resolveAnswer = resolve;
    });
    this.child.stdin?.write(`${line}\n`);
    await Promise.race([answer, this.ended]);
  }

  /** The errors that the script has printed since the last `ask`. */
  get error(): Diagnosis | undefined {
    if (this.errorOutput !== "") return this.errorOutput.trim();
    return this.child.exitCode === null
      ? undefined
      : diagnose("program-stopped", { command: "sh" });
  }

  /** Ends the input of the script, and waits until it has set the safe level. */
  async finish(): Promise<void> {
    this.child.stdin?.end();
    await this.ended;

    // The pin may get another use, or another safe level.
    if (this.copy !== undefined) rmSync(this.copy, { force: true });
  }
}
