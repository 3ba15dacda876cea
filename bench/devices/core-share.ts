// Limits processes to a share of a core, with the kernel's control groups of version 1 or 2.
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Running } from "../measuring.ts";

const ROOT = "/sys/fs/cgroup";
const IS_VERSION_2 = existsSync(join(ROOT, "cgroup.controllers"));
const PERIOD_US = 100_000;

/** A control group. Its processes get their share before all others, as on a Pi of their own. */
export class CoreShare {
  private readonly folder: string;

  /** Throws with advice if this user or kernel can't limit processor time. */
  constructor(name: string, percent: number) {
    this.folder = join(ROOT, IS_VERSION_2 ? "" : "cpu", `watercooler-bench-${name}`);
    const quotaUs = Math.round((PERIOD_US * percent) / 100);
    const files = IS_VERSION_2
      ? { "../cgroup.subtree_control": "+cpu", "cpu.max": `${quotaUs} ${PERIOD_US}` }
      : { "cpu.cfs_period_us": PERIOD_US, "cpu.cfs_quota_us": quotaUs };
    const weight = IS_VERSION_2 ? { "cpu.weight": 10_000 } : { "cpu.shares": 262_144 };

    try {
      if (!existsSync(this.folder)) mkdirSync(this.folder);
      for (const [file, value] of Object.entries({ ...files, ...weight })) this.write(file, value);
    } catch (cause) {
      throw new Error(`It needs root, and the controller "cpu" in a writable ${ROOT}`, { cause });
    }
  }

  add({ pid }: Running): void {
    if (pid !== undefined) this.write("cgroup.procs", pid);
  }

  /** Its processes must have ended. */
  remove(): void {
    rmdirSync(this.folder);
  }

  private write(file: string, value: unknown): void {
    writeFileSync(join(this.folder, file), String(value));
  }
}
