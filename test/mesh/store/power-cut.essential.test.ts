import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import type { Cut } from "./store-cut-card.ts";
import { inOwnMounts, mountsMissing } from "./store-own-mounts.ts";

const skip = mountsMissing("mkfs.xfs", "mkfs.ext4", "losetup");

test("a power cut loses no durable commit, and only the newest batched ones", {
  skip,
}, (t) => {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-power-"));
  try {
    const output = inOwnMounts("test/mesh/store/store-cut-card.ts", folder);
    const { mixed, batched } = JSON.parse(output) as Record<"mixed" | "batched", readonly Cut[]>;
    for (const cut of [...mixed, ...batched]) {
      // The script itself checks that the data is the history up to one commit.
      assert.equal(cut.movedAside, null);
      assert.ok(cut.held >= cut.acknowledgedDurable, JSON.stringify(cut));
      assert.ok(cut.held <= cut.acknowledged + 1, JSON.stringify(cut));
    }
    const lost = (cuts: readonly Cut[]) =>
      cuts.map(({ acknowledged, held }) => Math.max(0, acknowledged - held));
    t.diagnostic(`batched commits lost, a durable one among each five: ${lost(mixed)}`);
    t.diagnostic(`batched commits lost, with no durable one: ${lost(batched)}`);
    // If nothing was lost, the copy is not what the disk had, and the test proves nothing.
    assert.ok(Math.max(...lost(batched)) > 0);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
