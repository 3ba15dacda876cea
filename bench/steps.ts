// Lets several runs of the benchmark measure at the same moment, for example of two commits.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { progress } from "./report.ts";
import type { Options } from "./sections.ts";

type Step = "warm-up" | "profile" | "lamps" | "charts" | "restart" | "death";

/** With `--before-step`, runs that program with the name of the step, and waits for its end. */
export async function beginStep(step: Step, { beforeStep }: Options): Promise<void> {
  if (beforeStep === undefined) return;
  await once(spawn(beforeStep, [step], { stdio: "inherit" }), "exit");
}

export async function warmUp(options: Options): Promise<void> {
  await beginStep("warm-up", options);
  progress(`warming up for ${options.warmUpS} s, then measuring for ${options.seconds} s`);
  await sleep(options.warmUpS * 1_000);
}
