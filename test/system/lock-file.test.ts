import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { folder } from "../support/cli-harness.ts";

const FILES = ["package.json", "package-lock.json"];

test("npm ci accepts the lock file, and refuses one that is out of step", (context) => {
  const copy = folder(context);
  for (const file of FILES) cpSync(file, join(copy, file));
  // An empty cache, so that the lock file alone has to answer.
  const args = ["ci", "--dry-run", "--offline", "--ignore-scripts", "--cache", join(copy, "cache")];
  // "npm test" passes its own folder on in variables.
  const env = { PATH: process.env.PATH, HOME: copy };
  const check = () => spawnSync("npm", args, { cwd: copy, env, encoding: "utf8" });
  const { status, stderr } = check();
  assert.equal(status, 0, `Run: npm install --package-lock-only\n${stderr}`);

  const manifest = JSON.parse(readFileSync("package.json", "utf8"));
  manifest.dependencies.ws = "^1";
  writeFileSync(join(copy, "package.json"), JSON.stringify(manifest));
  assert.notEqual(check().status, 0);
});
