import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { parse } from "yaml";
import { ROOT } from "../support/repository.ts";

const sums = readFileSync(join(ROOT, "deploy/deb/node.sha256"), "utf8");
const [, SHIPPED = "", MAJOR = ""] = / node-((v\d+)[\d.]+)-/.exec(sums) ?? [];

/** The answer of "npm audit --json", with one advisory for each of these folders. */
function auditOf(...folders: readonly string[]) {
  const entries = folders.map((name) => {
    const advisory = { name, severity: "high", title: "A fault", url: "https://example.org/1" };
    return [name, { via: [advisory, "a-dependency"], nodes: [`node_modules/${name}`] }];
  });
  return { auditReportVersion: 2, vulnerabilities: Object.fromEntries(entries) };
}

function check({
  audit = auditOf() as object,
  index = [{ version: SHIPPED, security: true }],
  end = "9999-04-30",
}) {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-advisories-"));
  for (const [name, content] of Object.entries({ audit, index, schedule: { [MAJOR]: { end } } })) {
    writeFileSync(join(folder, `${name}.json`), JSON.stringify(content));
  }

  const options = { cwd: ROOT, encoding: "utf8" } as const;
  const run = spawnSync(process.execPath, ["scripts/advisories.ts", folder], options);
  rmSync(folder, { recursive: true });
  assert.equal(run.stderr, "");
  return { status: run.status, lines: run.stdout.trimEnd().split("\n") };
}

test("the check ignores advisories for build tools and irrelevant Node.js releases", () => {
  const index = [
    { version: "v999.0.1", security: true },
    { version: `${MAJOR}.999.0`, security: false },
    { version: SHIPPED, security: true },
    { version: `${MAJOR}.0.0`, security: true },
  ];

  assert.equal(check({ audit: auditOf("vite", "knip"), index }).status, 0);
});

test("an advisory for a shipped package fails the check, even for a devDependency", () => {
  const shipped = ["ws", "mqtt-packet", "preact", "better-sqlite3"];

  assert.deepEqual(check({ audit: auditOf(...shipped) }), {
    status: 1,
    lines: shipped.map((name) => `${name} (high): A fault, https://example.org/1`),
  });
});

test("the check fails if Node.js lacks a security release or has reached its end of life", () => {
  const index = [`${MAJOR}.999.0`, SHIPPED].map((version) => ({ version, security: true }));

  assert.deepEqual(check({ index, end: "2020-04-30" }), {
    status: 1,
    lines: [
      `Node.js ${SHIPPED} lacks the security fixes of ${MAJOR}.999.0`,
      `Node.js ${MAJOR} has had no fixes since 2020-04-30`,
    ],
  });
});

test("the check fails if the audit report or the list of releases is unavailable", () => {
  assert.deepEqual(check({ audit: { message: "503 Service Unavailable" }, index: [] }), {
    status: 1,
    lines: [
      "npm audit gave no report: 503 Service Unavailable",
      `Node.js ${SHIPPED} is not in the list of releases`,
    ],
  });
});

test("the workflow runs the check weekly, without secrets or write permission", () => {
  const text = readFileSync(join(ROOT, ".github/workflows/advisories.yml"), "utf8");
  const { on, permissions, jobs } = parse(text);

  assert.match(on.schedule[0].cron, /^\d+ \d+ \* \* \d$/);
  assert.match(jobs.advisories.steps.at(-1).run, /^node scripts\/advisories\.ts /);
  assert.deepEqual(permissions, { contents: "read" });
  assert.doesNotMatch(text, /secrets\./);
});
