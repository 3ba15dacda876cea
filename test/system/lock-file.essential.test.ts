import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { folder } from "../support/cli-harness.ts";

const FILES = ["package.json", "package-lock.json"];

test("npm ci accepts the lock file, and refuses it when it doesn't match package.json", (context) => {
  const copy = folder(context);
  for (const file of FILES) cpSync(file, join(copy, file));

  // Use an empty cache, so that npm can only rely on the lock file.
  const args = ["ci", "--dry-run", "--offline", "--ignore-scripts", "--cache", join(copy, "cache")];
  // Drop the environment variables of "npm test", which point to the repository's folder.
  const env = { PATH: process.env.PATH, HOME: copy };
  const check = () => spawnSync("npm", args, { cwd: copy, env, encoding: "utf8" });

  const { status, stderr } = check();
  assert.equal(status, 0, `Run: npm install --package-lock-only\n${stderr}`);

  const manifest = JSON.parse(readFileSync("package.json", "utf8"));
  manifest.dependencies.ws = "^1";
  writeFileSync(join(copy, "package.json"), JSON.stringify(manifest));
  assert.notEqual(check().status, 0);
});
