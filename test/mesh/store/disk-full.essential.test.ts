import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { inOwnMounts, mountsMissing } from "./store-own-mounts.ts";

const skip = mountsMissing("mkfs.ext4", "losetup");

test("on a full or read-only disk only commits fail", {
  skip,
}, (t) => {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-disk-"));
  try {
    const { full, readOnly } = JSON.parse(
      inOwnMounts("test/mesh/store/store-fill-disk.ts", folder),
    );
    t.diagnostic(readOnly.restart);
    // The script itself checks that reads work, that refused batches change nothing, and that the
    // open store accepts commits again once there is space.
    assert.deepEqual(full.failures, ["full", "full", "full"]);
    assert.deepEqual(full.log, ["error", "info", "error", "info", "error", "info"]);
    assert.equal(readOnly.failure, "read-only");
    assert.deepEqual(readOnly.again, { ok: false, error: "read-only" });
    assert.equal(readOnly.state, "read-only");
    assert.match(readOnly.restart, /Check .* read-only|Check who owns the folder/);
    assert.doesNotMatch(readOnly.restart, /\n/);
    // A new card in place of the old one is used and locked.
    assert.match(readOnly.second, /Watercooler is already running/);
    assert.deepEqual(readOnly.log, [
      ["error", "can't write to the database, so changes are being kept in memory"],
      ["info", "the database is writable again"],
    ]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
