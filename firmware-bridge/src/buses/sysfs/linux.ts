// Implements `SensorFiles` for this machine, with timeouts and a limit on concurrent reads.

import { readdir, readFile, realpath } from "node:fs/promises";
import { diagnose } from "#base/problems/diagnoses";
import { withDeadline } from "#base/time/deadline";
import { SECOND_MS } from "#base/time/time";
import type { Timers } from "#base/time/timers";
import { BlockingBudget } from "../blocking-budget.ts";
import type { SensorFiles } from "./port.ts";

/** The timeout for a read. The slowest known driver, scd4x, takes 6 s. */
const FILE_MS_MAX = 10 * SECOND_MS;
/** How long a read may be queued. This allows for 40 1-Wire thermometers at 0.75 s each. */
const QUEUE_MS_MAX = 30 * SECOND_MS;
/**
 * The `budget` limits the concurrent calls of all buses and files together. Files may only use this
 * many of its slots, so that slow 1-Wire reads can't block I2C.
 */
const FILES_COUNT_MAX = 2;

export interface LinuxFilesOptions {
  readonly timers: Timers;
  readonly budget: BlockingBudget;
  /** Reads a file. Tests replace this to simulate slow reads. */
  readonly readText?: (path: string) => Promise<string>;
}

/**
 * Concurrent reads of the same file share one system call, which helps when many sensors start
 * together and look for their chips. It also means that a hanging file isn't read again until the
 * first read has returned.
 */
export class LinuxFiles implements SensorFiles {
  private readonly pendingReads = new Map<string, Promise<string>>();
  private readonly fileSlots = new BlockingBudget(FILES_COUNT_MAX);
  private readonly options: LinuxFilesOptions;

  constructor(options: LinuxFilesOptions) {
    this.options = options;
  }

  async list(folder: string): Promise<readonly string[]> {
    try {
      return (await readdir(folder)).sort();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
      throw error;
    }
  }

  resolve(path: string): Promise<string> {
    return realpath(path).catch(() => path);
  }

  read(path: string): Promise<string> {
    const forget = () => this.pendingReads.delete(path);
    return this.pendingReads.getOrInsertComputed(path, () => this.start(path, forget));
  }

  /** Starts a read. Calls `forget` once the kernel responds, even if that is after the timeout. */
  private async start(path: string, forget: () => void): Promise<string> {
    const { timers, budget, readText = (file) => readFile(file, "utf8") } = this.options;
    let state: "waiting" | "given up" = "waiting";
    const { promise: started, resolve: markStarted } = Promise.withResolvers<void>();

    const work = this.fileSlots.run(() =>
      budget.run(async () => {
        if (state === "given up") throw new Error("given up");
        markStarted();
        return readText(path);
      }),
    );
    work.then(forget, forget);

    // Waiting for a free thread and reading the file each have their own timeout.
    await withDeadline(timers, QUEUE_MS_MAX, started, () => {
      state = "given up";
      return diagnose("others-hang", { path });
    });

    const hangs = () => diagnose("file-hangs", { path, seconds: FILE_MS_MAX / SECOND_MS });
    return (await withDeadline(timers, FILE_MS_MAX, work, hangs)).trim();
  }
}
