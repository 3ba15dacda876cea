// Limits a node's memory without the kernel's memory controller, which Raspberry Pi OS turns off.
// It takes the heap limit of Node.js (`--max-old-space-size`), and applies it to the whole process.

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { getHeapStatistics } from "node:v8";
import * as v from "valibot";
import type { Log } from "#base/log";
import { textOrEmpty } from "#base/optional-file";
import { type Fault, fault } from "#base/problems/fault";
import { type Clock, DAY_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { Timers } from "#base/time/timers";

const MIB = 2 ** 20;
const CHECK_MS = 5 * SECOND_MS;
/** After the restart, the problem is shown for this long. */
const SHOWN_MS = DAY_MS;

/**
 * The diagnostic report that Node.js writes to the data folder when it crashes. When we stop the
 * process ourselves, we write `OUT_OF_MEMORY` to the same file.
 */
const REPORT_FILE = "last-crash.json";
const OUT_OF_MEMORY = { header: { trigger: "OOMError" } } as const;
const outOfMemoryReportSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ header: v.object({ trigger: v.literal(OUT_OF_MEMORY.header.trigger) }) }),
);

interface MemoryParts {
  readonly dataDir: string;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
}

/** Requests a clean stop if the process uses too much memory, and reports it after the restart. */
export class MemoryLimit {
  private readonly stop = new AbortController();
  /** Aborts when the process is over its limit. */
  readonly exceeded = this.stop.signal;
  private readonly path: string;
  private shownUntilMs: Millis = -Infinity;
  private readonly parts: MemoryParts;

  constructor(parts: MemoryParts) {
    this.parts = parts;
    this.path = join(parts.dataDir, REPORT_FILE);
    // If the heap fills up between two checks, Node.js exits at once and only leaves this report.
    Object.assign(process.report, {
      directory: parts.dataDir,
      filename: REPORT_FILE,
      reportOnFatalError: true,
      excludeEnv: true,
      excludeNetwork: true,
    });
  }

  /**
   * Starts the checks, and reads and deletes the report of an earlier memory failure. Call this
   * once the node is running, so that a failed start doesn't lose that report.
   */
  start(): void {
    const { clock, timers, log } = this.parts;
    timers.set(CHECK_MS, () => this.check());
    if (!v.safeParse(outOfMemoryReportSchema, textOrEmpty(this.path)).success) return;

    log.write("warn", "Watercooler stopped last time because it was using too much memory.");
    this.shownUntilMs = clock.monotonicMs() + SHOWN_MS;
    this.changeReport(() => rmSync(this.path));
  }

  faults(): readonly Fault[] {
    return this.parts.clock.monotonicMs() < this.shownUntilMs ? [fault("memory-exceeded")] : [];
  }

  private check(): void {
    const { timers, log } = this.parts;
    const heap = getHeapStatistics();
    const used = usedBytes();
    if (used <= heap.heap_size_limit) {
      timers.set(CHECK_MS, () => this.check());
      return;
    }

    log.write("error", "Watercooler is stopping because it is using too much memory.", {
      used_mib: Math.ceil(used / MIB),
      limit_mib: Math.floor(heap.heap_size_limit / MIB),
      heap_mib: Math.round(heap.used_heap_size / MIB),
      buffers_mib: Math.round(heap.external_memory / MIB),
    });
    this.changeReport(() => writeFileSync(this.path, JSON.stringify(OUT_OF_MEMORY)));
    this.stop.abort();
  }

  /** Only logs errors, because a full or read-only SD card must not prevent a start or a stop. */
  private changeReport(change: () => void): void {
    try {
      change();
    } catch (error) {
      this.parts.log.write("warn", `Couldn't update ${this.path}.`, { reason: String(error) });
    }
  }
}

/**
 * Returns the memory that the process uses, or 0 on systems other than Linux. It includes swap,
 * because leaked memory is the first to be swapped out.
 */
function usedBytes(): number {
  // The lines look like "VmRSS:    81234 kB".
  const lines = textOrEmpty("/proc/self/status").matchAll(/^Vm(?:RSS|Swap):\s*(\d+) kB/gm);
  return [...lines].reduce((bytes, [, kib]) => bytes + 1_024 * Number(kib), 0);
}
