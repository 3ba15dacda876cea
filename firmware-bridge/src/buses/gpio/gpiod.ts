// Accesses GPIO pins, which Linux calls "lines", by running the command-line tools of libgpiod.
// `open.ts` chooses this method if sysfs is unavailable, or if a pin needs a pull resistor.

import { type ChildProcess, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { type DiagnosisCode, diagnose } from "#base/problems/diagnoses";
import { type Diagnosis, DiagnosisError } from "#base/problems/diagnosis";
import { diagnosisOfError } from "#base/problems/fault-error";
import { SECOND_MS } from "#base/time/time";
import { runTool, ToolMissing } from "../../run-tool.ts";
import { deniedAdvice, isDenied } from "../access-denied.ts";
import { startGuard } from "./line-guard.ts";
import {
  chooseChip,
  type GpioLine,
  type LineEvents,
  type LineLevel,
  type LineRequest,
  lineError,
  type OutputLine,
  type OutputLineRequest,
} from "./port.ts";

const FIRST_CHIP = "/dev/gpiochip0";
const SETPRIV = "/usr/bin/setpriv";
/** The limit for buffered output. It is generous, because `gpiomon` prints 2 bytes per event. */
const BUFFER_CHARS_MAX = 1_024;

/** The installed tools from Debian's gpiod package. Versions 1.6 and 2.x take different options. */
interface GpiodTools {
  readonly version: 1 | 2;
  /** `at` is a chip's device name, such as `gpiochip0`. */
  readonly chips: readonly { readonly label: string; readonly at: string }[];
}

/**
 * Returns the version of the tools and the available GPIO chips. If the tools are missing, it
 * throws the diagnosis `whyGpiod`, which tells the user why they are needed.
 */
async function detectGpiod(whyGpiod: DiagnosisCode): Promise<GpiodTools> {
  const output = await runGpiod("gpioget", ["--version"]).catch((error: Error) => {
    throw error instanceof ToolMissing ? new DiagnosisError(diagnose(whyGpiod)) : error;
  });
  const version = /v(\d+)\./.exec(output)?.[1];

  const listing = await runGpiod("gpiodetect", []).catch((error: Error) => {
    if (!isDenied(error.message)) throw error;
    throw new DiagnosisError(deniedAdvice(FIRST_CHIP, error.message, "gpio"));
  });

  // Each line of the listing looks like `gpiochip0 [pinctrl-bcm2711] (58 lines)`.
  const chips = [...listing.matchAll(/^(\S+) \[(.*)\] \(\d+ lines?\)/gm)].map(
    ([, at = "", label = ""]) => ({ at, label }),
  );
  return { version: version === "1" ? 1 : 2, chips };
}

/**
 * Opens an input line, and watches it with its own `gpiomon` process.
 *
 * We read the initial level first, because no other process can read a line while it is being
 * watched. A change in the few milliseconds between those two steps is missed.
 */
export async function openGpiodLine(
  request: LineRequest,
  events: LineEvents,
  whyGpiod: DiagnosisCode,
): Promise<GpioLine> {
  const tools = await detectGpiod(whyGpiod);
  const chip = chooseChip(tools.chips, request, "gpiodetect").at;
  const device = `/dev/${chip}`;
  const bias = request.pull === undefined ? [] : [`--bias=pull-${request.pull}`];
  const pin = String(request.pin);
  const lineArgs = tools.version === 1 ? [chip, pin] : ["--chip", chip, pin];

  const getArgs =
    tools.version === 1 ? [...bias, ...lineArgs] : ["--numeric", ...bias, ...lineArgs];
  const level = await runGpiod("gpioget", getArgs).catch((error: Error) => {
    throw new DiagnosisError(lineError(request, diagnosisOfError(error), device));
  });

  const flags = tools.version === 1 ? ["--line-buffered"] : ["--edges", "both"];
  const options = [...flags, ...bias, "--format", "%e", ...lineArgs];
  // The child must exit if this process is killed, or the line would still be busy at the next
  // start. `setpriv` ensures that. It is part of util-linux, which Debian always has.
  const endsWithParent = existsSync(SETPRIV) ? [SETPRIV, "--pdeathsig", "TERM", "--"] : [];
  const [command = "", ...args] = [...endsWithParent, "gpiomon", ...options];
  const child = spawn(command, args, { env: { ...process.env, LC_ALL: "C" } });

  events.level(parseLevel(level.trim()));
  return watch(child, events, (detail) => lineError(request, detail, device));
}

/** Turns the output and the exit of a `gpiomon` process into line events. */
function watch(
  child: ChildProcess,
  events: LineEvents,
  explain: (detail: Diagnosis) => Diagnosis,
): GpioLine {
  let state: "open" | "closed" = "open";
  let partialLine = "";
  let errorText = "";
  const end = (detail: Diagnosis) => {
    if (state === "closed") return;
    state = "closed";
    child.kill();
    events.closed(explain(detail));
  };

  child.stdout?.setEncoding("utf8").on("data", (text: string) => {
    const lines = (partialLine + text).split("\n");
    partialLine = (lines.pop() ?? "").slice(-BUFFER_CHARS_MAX);
    for (const line of lines) if (state === "open") events.level(parseLevel(line.trim()));
  });
  child.stderr?.setEncoding("utf8").on("data", (text: string) => {
    errorText = (errorText + text).slice(0, BUFFER_CHARS_MAX);
  });

  child.on("error", (error) => end(error.message));
  const closed = new Promise<void>((resolve) => child.on("close", () => resolve()));
  child.on("close", () =>
    end(errorText.trim() || diagnose("program-stopped", { command: "gpiomon" })),
  );

  return {
    close: async () => {
      state = "closed";
      child.kill();
      await closed;
    },
  };
}

/** A rising edge is printed as 1. A falling edge is 0 in libgpiod 1.6, and 2 in libgpiod 2.x. */
function parseLevel(text: string): LineLevel {
  return text === "1" ? 1 : 0;
}

function runGpiod(command: string, args: readonly string[]): Promise<string> {
  return runTool(command, args, diagnose("tool-missing", { command, package: "gpiod" }));
}

/**
 * The "guard" script for an output. A line only keeps its level while a process holds it, so the
 * script starts a `gpioset` process for each level that it reads. When its input ends, even because
 * Watercooler has crashed, it sets the safe level, so that a heater isn't left on.
 *
 * The arguments are the pin, the safe level, the option for holding the line, the option for
 * setting it once, and the arguments that select the chip.
 */
const HOLD_SCRIPT = `
pin=$1 safe=$2 hold=$3 once=$4; shift 4
release() { if [ -n "$holder" ]; then kill "$holder"; wait "$holder"; fi 2>/dev/null; }
while read -r level; do
  release
  gpioset $hold "$@" "$pin=$level" </dev/null & holder=$!
  echo started
done
release
gpioset $once "$@" "$pin=$safe"`;

/** How long to wait for `gpioset` to take the line. It needs 5 ms, or longer on a busy Pi. */
const HELD_MS_MAX = 5 * SECOND_MS;
const POLL_MS = 20;

/** Opens an output line. `whyGpiod` is the diagnosis to report if the tools are missing. */
export async function openGpiodOutput(
  request: OutputLineRequest,
  whyGpiod: DiagnosisCode,
): Promise<OutputLine> {
  const tools = await detectGpiod(whyGpiod);
  const chip = chooseChip(tools.chips, request, "gpiodetect").at;
  const { pin, safe } = request;
  const chipArgs = tools.version === 1 ? [chip] : ["--chip", chip];
  const options = tools.version === 1 ? ["--mode=signal", "--mode=exit"] : ["", "--toggle=0"];
  const guard = startGuard(HOLD_SCRIPT, [pin, safe, ...options, ...chipArgs]);

  const set = async (level: LineLevel) => {
    await guard.ask(String(level));
    const endMs = performance.now() + HELD_MS_MAX;
    while (!(await isHeld(chipArgs, pin))) {
      const isLate = performance.now() > endMs;
      const detail =
        guard.error ?? (isLate ? diagnose("program-hangs", { command: "gpioset" }) : undefined);
      if (detail !== undefined)
        throw new DiagnosisError(lineError(request, detail, `/dev/${chip}`));
      await sleep(POLL_MS);
    }
  };
  return { set, close: () => guard.finish() };
}

/** Whether the kernel says that `gpioset` holds the line. */
async function isHeld(chipArgs: readonly string[], pin: number): Promise<boolean> {
  const lines = await runGpiod("gpioinfo", chipArgs);
  return new RegExp(`^\\s*line\\s+${pin}:.*gpioset`, "m").test(lines);
}
