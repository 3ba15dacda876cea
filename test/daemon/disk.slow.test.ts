import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { inOwnMounts, mountsMissing } from "../mesh/store/store-own-mounts.ts";

const skip = mountsMissing("mkfs.ext4", "losetup");

for (const trouble of ["full", "read-only"]) {
  test(`a node whose disk is ${trouble} continues in memory, reports it, and recovers`, {
    skip,
  }, () => {
    const folder = mkdtempSync(join(tmpdir(), "watercooler-node-disk-"));
    try {
      // The assertions are in the script, which runs in its own mount namespace.
      const times = JSON.parse(inOwnMounts("test/daemon/node-disk.ts", folder, trouble));
      const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;
      console.log(
        `# ${trouble}: reported after ${seconds(times.reportedMs)}, ` +
          `recovered ${seconds(times.recoveredMs)} after the disk`,
      );
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
}
