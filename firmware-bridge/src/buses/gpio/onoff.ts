// Accesses GPIO pins, which Linux calls "lines", through the files in sysfs and the `onoff`
// package. The package is loaded on first use. `gpiod.ts` is the alternative.

import { access, constants, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Gpio } from "onoff";
import { type DiagnosisCode, diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";
import { nativeModule } from "../native-module.ts";
import { startGuard } from "./line-guard.ts";
import {
  chooseChip,
  type GpioChip,
  type GpioLine,
  type LineEvents,
  type LineLevel,
  type LineRequest,
  lineError,
  type OutputLine,
  type OutputLineRequest,
} from "./port.ts";

const SYSFS_GPIO = "/sys/class/gpio";

/** The folder with the GPIO files, and the package that uses them. Tests pass their own. */
const LINUX_SYSFS = {
  root: SYSFS_GPIO,
  load: (): Promise<{ Gpio: typeof Gpio }> => nativeModule("onoff", () => import("onoff")),
};

interface SysfsChip extends GpioChip {
  readonly base: number;
  readonly count: number;
}

/**
 * Returns a line's number in sysfs, which is its chip's base number plus the pin.
 *
 * We look the base up by the chip's label, because it varies. It changed from 0 to 512 in kernel
 * 6.6, and is different again on a Pi 5.
 */
export async function sysfsNumber(request: LineRequest, root = SYSFS_GPIO): Promise<number> {
  const chip = chooseChip(await sysfsChips(root), request, root);
  // Callers pass this message to `lineError`, which explains that the pin doesn't exist.
  if (request.pin >= chip.count) throw new Error("EINVAL");
  return chip.base + request.pin;
}

/**
 * Releases a line that a killed process left open in sysfs, so that libgpiod can use it. Does
 * nothing if the line is free, or if sysfs is unavailable.
 */
export async function releaseInSysfs(request: LineRequest, root = SYSFS_GPIO): Promise<void> {
  try {
    const number = await sysfsNumber(request, root);
    await access(join(root, `gpio${number}`));
    await writeFile(join(root, "unexport"), String(number));
  } catch {
    // If the line is still in use, libgpiod reports it.
  }
}

async function sysfsChips(root: string): Promise<readonly SysfsChip[]> {
  const names = (await readdir(root)).filter((name) => /^gpiochip\d+$/.test(name)).sort();
  return Promise.all(
    names.map(async (name) => {
      const text = async (file: string) => (await readFile(join(root, name, file), "utf8")).trim();
      const base = Number(await text("base"));
      const count = Number(await text("ngpio"));
      return { label: await text("label"), base, count, at: `base ${base}` };
    }),
  );
}

const EXPORT = `${SYSFS_GPIO}/export`;

/** Returns undefined if GPIO works through sysfs, or else a diagnosis that asks for gpiod. */
export async function diagnoseSysfs(): Promise<DiagnosisCode | undefined> {
  // The file may exist without being writable. Containers mount it read-only, and on Debian only
  // root can write to it.
  return access(EXPORT, constants.W_OK).then(
    () => undefined,
    ({ code }: NodeJS.ErrnoException) =>
      code === "ENOENT" ? "gpiod-without-sysfs" : "gpiod-without-access",
  );
}

/** Opens an input line. */
export async function openOnoffLine(
  request: LineRequest,
  events: LineEvents,
  sysfs = LINUX_SYSFS,
): Promise<GpioLine> {
  try {
    const number = await sysfsNumber(request, sysfs.root);
    const { Gpio } = await sysfs.load();
    const line = new Gpio(number, "in", "both");

    return watchInput(line, request, events);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    // Only system errors, and the "EINVAL" from `sysfsNumber`, are turned into advice here.
    if (code === undefined && message !== "EINVAL") throw error;
    throw new DiagnosisError(lineError(request, `${code ?? ""} ${message}`.trim(), EXPORT));
  }
}

/** Turns the interrupts and the failures of an input into line events. */
export function watchInput(line: Gpio, request: LineRequest, events: LineEvents): GpioLine {
  let state: "open" | "closed" = "open";
  const close = () => {
    if (state === "closed") return;
    state = "closed";
    line.unexport();
  };
  const fail = (error: Error) => {
    if (state === "closed") return;
    close();
    events.closed(lineError(request, error.message, EXPORT));
  };
  const report = (level: LineLevel) => {
    if (state === "open") events.level(level);
  };

  // The package also calls `readSync` in its interrupt handler, where an exception would end our
  // process. The level that we return after a failure is never reported, because the line is closed.
  const readLevel = line.readSync.bind(line);
  line.readSync = () => {
    try {
      return readLevel();
    } catch (error) {
      fail(error as Error);
      return 0;
    }
  };
  line.watch((error, level) => (error ? fail(error) : report(level)));

  // Read after the watch has begun, so that no change is lost between the two.
  const reread = () => report(line.readSync());
  reread();
  return { reread, close: async () => close() };
}

/**
 * The guard is a separate shell process that keeps a heater from staying on if Watercooler crashes.
 * Its input ends when we close the line or our process dies. It then writes the safe level ($1) to
 * the line's file ($2).
 */
const GUARD_SCRIPT = 'read -r _; echo "$1" > "$2"';

/**
 * All outputs that have ever been opened, by sysfs number. We never release them, because a
 * released pin can float and switch its relay. `onoff` can't close a line without releasing it, so
 * we keep the object for reuse.
 */
const openedOutputs = new Map<number, Gpio>();

/** Opens an output line at its safe level. */
export async function openOnoffOutput(
  request: OutputLineRequest,
  sysfs = LINUX_SYSFS,
): Promise<OutputLine> {
  const { pin, safe } = request;
  const toDiagnosisError = (error: unknown) => {
    const { code = "", message } = error as NodeJS.ErrnoException;
    const detail = message.includes(code) ? message : `${code} ${message}`;
    return new DiagnosisError(lineError(request, detail, EXPORT));
  };

  const { Gpio } = await sysfs.load();
  const number = await sysfsNumber(request, sysfs.root).catch((error) => {
    throw error.message === "EINVAL" ? toDiagnosisError(error) : error;
  });

  const direction = safe === 1 ? "high" : "low";
  let line: Gpio;
  try {
    line = openedOutputs.get(number) ?? new Gpio(number, direction);
    // This also sets the level, so that the line is never at the unsafe level, even briefly.
    line.setDirection(direction);
  } catch (error) {
    throw toDiagnosisError(error);
  }
  openedOutputs.set(number, line);

  const guard = startGuard(GUARD_SCRIPT, [safe, `${sysfs.root}/gpio${number}/value`]);
  return {
    set: async (level) => {
      try {
        line.writeSync(level);
      } catch (error) {
        throw toDiagnosisError(error);
      }
      if (line.readSync() === level) return;
      throw new DiagnosisError(diagnose("gpio-level-stuck", { pin }));
    },
    close: () => guard.finish(),
  };
}
