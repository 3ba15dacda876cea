import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import test from "node:test";
import { ROOT } from "../support/repository.ts";
import { readmeBlocks } from "./readme-blocks.ts";

/**
 * Applies a diff from the README. Each part of the diff is one existing line of the file, followed
 * by the lines to add below it.
 */
function addLines(file: string, diff: string): void {
  const lines = readFileSync(file, "utf8").split("\n");
  for (const part of diff.trimEnd().split("\n\n")) {
    const [above = "", ...added] = part.split("\n").map((line) => line.slice(1));
    const index = lines.indexOf(above);
    assert.notEqual(index, -1, `${file} lacks the line that the README shows: ${above}`);
    lines.splice(index + 1, 0, ...added);
  }
  writeFileSync(file, lines.join("\n"));
}

test("the page compiles with the changes of the README's example", (context) => {
  const copy = mkdtempSync(join(tmpdir(), "watercooler-example-"));
  context.after(() => rmSync(copy, { recursive: true, force: true }));
  for (const part of ["package.json", "src", "firmware-bridge/src"]) {
    cpSync(join(ROOT, part), join(copy, part), { recursive: true });
  }
  symlinkSync(join(ROOT, "node_modules"), join(copy, "node_modules"));

  for (const [name, code] of readmeBlocks("ts")) {
    const file = join(copy, "src", name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, code);
  }
  const diffs = readmeBlocks("diff");
  assert.equal(diffs.size, 3);
  for (const [name, diff] of diffs) addLines(join(copy, "src", name), diff);

  const tsc = join(ROOT, "node_modules/typescript/bin/tsc");
  const { status, stdout } = spawnSync(process.execPath, [tsc, "-p", "src/dashboard"], {
    cwd: copy,
    encoding: "utf8",
  });
  assert.equal(status, 0, stdout);
});
