// Maintains the file `working`, which tells the updater what works on this Pi, one item per line.
//
// A new version only passes its health check if it lists everything that the previous version did,
// so the wording of the lines must never change. See docs/internals/updates.md.

import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Log } from "#base/log";
import { SECOND_MS } from "#base/time/time";
import type { Timers } from "#base/time/timers";
import type { FeatureContext } from "#feature/feature";
import { isInNetwork, isPushed } from "#office/devices/devices";
import { devicesFeature } from "#office/devices/feature";
import { sensorsFeature } from "#office/sensors/feature";

const POLL_MS = 2 * SECOND_MS;
const PAGE_CHECK_MS = 10 * SECOND_MS;

/**
 * Returns the line `joined` if this Pi is connected to another Pi, and `sensor ID` for each wired
 * sensor that delivers readings. Other sensors are left out, because they can go silent for reasons
 * that have nothing to do with an update.
 */
export function workingParts({ overlay, use }: FeatureContext): readonly string[] {
  const devices = use(devicesFeature);
  const { sensors } = use(sensorsFeature);
  const working = devices
    .served()
    .filter((device) => !isInNetwork(device) && !isPushed(device))
    .filter(({ id }) => sensors.hasReported(id) && sensors.faultOf(id) === undefined);

  const joined = overlay.membership.views.active.size > 0 ? ["joined"] : [];
  return [...joined, ...working.map(({ id }) => `sensor ${id}`)];
}

interface WorkingFileParts {
  /** A folder in memory, which systemd deletes when the service stops. */
  readonly folder: string;
  readonly timers: Timers;
  readonly log: Log;
  lines(): readonly string[];
}

/** Keeps the file up to date until the process ends. A failed write is retried. */
export function keepWorkingFile({ folder, timers, log, lines }: WorkingFileParts): void {
  const path = join(folder, "working");
  let written: string | undefined;
  let hasWarned = false;

  const poll = () => {
    timers.set(POLL_MS, poll);
    const text = `${lines().join("\n")}\n`;
    if (text === written) return;

    try {
      writeFileSync(`${path}.new`, text);
      renameSync(`${path}.new`, path);
      written = text;
    } catch (error) {
      if (!hasWarned) log.write("warn", `Couldn't write ${path}.`, { reason: String(error) });
      hasWarned = true;
    }
  };
  poll();
}

interface PageLineParts extends Pick<WorkingFileParts, "timers" | "log"> {
  /** Whether the node is running, and the updater is testing its version. */
  isInHealthCheck(): boolean;
  /** Rejects if the dashboard doesn't work. */
  check(): Promise<void>;
}

/**
 * Repeatedly tests the dashboard during a health check. Returns a function that gives the line
 * `page` if the last test passed, and otherwise no lines.
 */
export function watchPage({ timers, log, isInHealthCheck, check }: PageLineParts): () => string[] {
  let lines: string[] = [];

  const poll = async () => {
    if (!isInHealthCheck()) {
      timers.set(POLL_MS, poll);
      return;
    }

    try {
      await check();
      lines = ["page"];
    } catch (error) {
      lines = [];
      log.write("warn", "The dashboard isn't working in this version.", { reason: String(error) });
    }
    timers.set(PAGE_CHECK_MS, poll);
  };
  void poll();
  return () => lines;
}
