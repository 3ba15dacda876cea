import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { closeSync, constants, mkdtempSync, openSync, rmSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { withDeadline } from "#base/time/deadline";
import { systemTimers } from "#base/time/timers";
import { BlockingBudget } from "#firmware-bridge/buses/blocking-budget";
import { LinuxFiles } from "#firmware-bridge/buses/sysfs/linux";
import { underLoad } from "../../support/until.ts";

/** Opening a pipe without a writer blocks a thread, as a hanging driver does. */
const HANGING_COUNT = 6;
/** The time limit for reading a small file on a busy machine. */
const READ_MS_MAX = 5_000;

test("files stay readable while six sensors hang in the kernel", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-hang-"));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  const pipes = Array.from({ length: HANGING_COUNT }, (_, index) => join(folder, `pipe${index}`));
  execFileSync("mkfifo", pipes);
  const plain = join(folder, "plain");
  writeFileSync(plain, "21000\n");

  const files = new LinuxFiles({ timers: systemTimers, budget: new BlockingBudget() });
  const reads = pipes.map((pipe) => files.read(pipe).then(() => "read", String));
  try {
    for (let turn = 0; turn < 20; turn++) {
      const read = readFile(plain, "utf8");
      const late = () => "no thread is free for a normal file";
      assert.equal(await withDeadline(systemTimers, underLoad(READ_MS_MAX), read, late), "21000\n");
    }
    assert.match(
      await Promise.race(reads),
      /took more than 10 seconds\. Check the sensor's wiring/,
    );
  } finally {
    // Unblock the threads. Opening a writer releases those that wait to open the pipe, and closing
    // it releases those that wait for data.
    const writers = pipes.map((pipe) => openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK));
    for (const writer of writers) closeSync(writer);
    rmSync(folder, { recursive: true, force: true });
    await Promise.all(reads);
  }
});
