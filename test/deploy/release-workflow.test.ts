import assert from "node:assert/strict";
import test from "node:test";
import { RELEASE_JOBS as jobs, type WorkflowStep } from "./release-jobs.ts";

const npmLines = (job: string) =>
  (jobs[job]?.steps ?? []).flatMap(({ run = "" }) => run.match(/\bnp[mx] .*/g) ?? []);

test("the release is built in a job that runs no test and no install script", () => {
  const uploadsPackages = (step: WorkflowStep) =>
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

test("the job that signs sets up Node.js first, without a cache that other jobs can write", () => {
  const steps = jobs.sign?.steps ?? [];
  const firstCommand = steps.findIndex(({ run }) => run !== undefined);
  const setup = steps
    .slice(0, firstCommand)
    .find(({ uses }) => uses?.startsWith("actions/setup-node"));

  assert.deepEqual(setup?.with, { "node-version": 26, "package-manager-cache": false });
});

test("nothing is signed or published before the packages have been installed", () => {
  const waitsForInstall = (job: string): boolean => {
    const previous = jobs[job]?.needs;
    return previous !== undefined && (previous === "install" || waitsForInstall(previous));
  };

  const earlier = Object.keys(jobs).filter((job) => !waitsForInstall(job));
  assert.deepEqual(earlier, ["test", "build", "install"]);
});
