import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { parse } from "yaml";
import { inRepository } from "../support/repository.ts";

interface Step {
  readonly run?: string;
  readonly uses?: string;
  readonly with?: { readonly name?: string };
}

const file = inRepository(".github/workflows/release.yml");
const { jobs } = parse(readFileSync(file, "utf8")) as { jobs: Record<string, { steps: Step[] }> };

const npmLines = (job: string) =>
  (jobs[job]?.steps ?? []).flatMap(({ run = "" }) => run.match(/\bnp[mx] .*/g) ?? []);

test("the release is built in a job that runs no test and no install script", () => {
  const uploadsPackages = (step: Step) =>
    step.uses?.startsWith("actions/upload-artifact") && step.with?.name === "packages";
  const builders = Object.keys(jobs).filter((job) => jobs[job]?.steps.some(uploadsPackages));

  assert.deepEqual(builders, ["build"]);
  assert.deepEqual(npmLines("build"), ["npm ci --ignore-scripts --no-audit --no-fund"]);
});

test("only the job that signs gets the key, and it runs no npm package", () => {
  const withKey = Object.keys(jobs).filter((job) => /secrets\./.test(JSON.stringify(jobs[job])));

  assert.deepEqual(withKey, ["sign"]);
  assert.deepEqual(npmLines("sign"), []);
});
