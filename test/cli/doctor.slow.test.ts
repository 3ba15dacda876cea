import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import test from "node:test";
import { fault } from "#base/problems/fault";
import { type Problem, problemOf } from "#base/problems/problem";
import { pattern } from "../support/catalogue-texts.ts";
import {
  ACCESS,
  fakeNode,
  folder,
  PROGRAM,
  refusing,
  run,
  SELF,
  writeConfig,
} from "../support/cli-harness.ts";
import { sentenceOf } from "../support/problems.ts";
import { asAlert } from "../support/rule-alerts.ts";

interface Finding {
  readonly check: string;
  readonly state: "ok" | "warn" | "fail";
  readonly message: string;
  readonly fix?: string;
}

const basicConfig = (dir: string) => ({
  data: join(dir, "data"),
  mesh: { listen: "127.0.0.1:0", discovery: "off" },
  api: { listen: "127.0.0.1:0" },
});
/** Nothing listens on port 9, which belongs to the discard service. */
const NO_NODE = ["--node", "http://127.0.0.1:9"];

function findingsOf(stdout: string): readonly Finding[] {
  return (JSON.parse(stdout) as { findings: Finding[] }).findings;
}

test("doctor prints a line for each check, and exits with 0 if none fails", async (context) => {
  const dir = folder(context);
  const config = writeConfig(join(dir, "w.yaml"), basicConfig(dir));
  const { code, stdout } = await run(["doctor", "--config", config, ...NO_NODE]);
  assert.equal(code, 0, stdout);
  for (const check of ["config", "clock", "disk", "ports"]) {
    assert.match(stdout, new RegExp(`^(ok|warn) +${check} +\\S`, "m"));
  }
  assert.match(stdout, /^warn +pi +Can't reach a Pi/m);
});

test("doctor reports a port that another program uses, and exits with 1", async (context) => {
  const dir = folder(context);
  const holder = createServer();
  await new Promise<void>((resolve) => holder.listen(0, "127.0.0.1", resolve));
  context.after(() => holder.close());
  const address = holder.address();
  assert.ok(address !== null && typeof address === "object");
  const config = writeConfig(join(dir, "w.yaml"), {
    ...basicConfig(dir),
    api: { listen: `127.0.0.1:${address.port}` },
  });

  const { code, stdout } = await run(["doctor", "--json", "--config", config, ...NO_NODE]);
  assert.equal(code, 1);
  const failures = findingsOf(stdout).filter(({ state }) => state === "fail");
  assert.deepEqual(failures.map(({ check }) => check).sort(), ["ports"]);
  const failureOf = (check: string) => failures.find((finding) => finding.check === check);
  assert.match(failureOf("ports")?.message ?? "", /^Port \d+ is in use by another program\.$/);
});

test("doctor reports an invalid configuration like any other finding", async (context) => {
  const config = writeConfig(join(folder(context), "w.yaml"), "mesh: { discovery: of }");
  const { code, stdout } = await run(["doctor", "--json", "--config", config, ...NO_NODE]);
  assert.equal(code, 1);
  assert.match(findingsOf(stdout)[0]?.message ?? "", /Did you mean off/);
});

const atPi = (id: string, name: string) =>
  ({ subject: { kind: "pi", id, name }, room: name }) as const;

test("doctor fails for problems that degrade this Pi, and only warns about the others", async (context) => {
  const dir = folder(context);
  const config = writeConfig(join(dir, "w.yaml"), basicConfig(dir));
  const climate = { subject: { kind: "device", id: "c", name: "climate" }, room: "lab" } as const;
  const store = problemOf(fault("store-failing", { reason: "full" }), atPi("a", "lab"));
  const others = [
    problemOf(fault("device-failing", { detail: "i2c-1 hangs: turn it off and on" }), climate),
    problemOf(fault("pi-offline"), atPi("c", "attic")),
    problemOf(fault("store-failing", { reason: "full" }), atPi("b", "hall")),
  ];
  const doctor = async (localProblems: readonly Problem[]) => {
    const node = await fakeNode(context, {
      "/v1/health": {
        status: localProblems.length === 0 ? "ok" : "degraded",
        problems: localProblems,
      },
      "/v1/nodes/self/status": { ...SELF, id: "a" },
      "/v1/access": ACCESS,
      "/v1/alerts": [...localProblems, ...others].map(asAlert),
      "*": [],
    });
    return run(["doctor", "--config", config, "--node", node.url]);
  };

  const warned = await doctor([]);
  assert.equal(warned.code, 0, "these are only warnings");
  assert.match(warned.stdout, /^ok +pi +Watercooler is running normally\.$/m);
  assert.match(warned.stdout, /^warn +device +climate in Lab: i2c-1 hangs: turn it off and on$/m);
  assert.match(warned.stdout, /^warn +pi +attic has gone offline\. Check its power .*\.$/m);

  const failed = await doctor([store]);
  assert.equal(failed.code, 1);
  const cannotWrite = sentenceOf("store-failing", { reason: "full" });
  assert.match(failed.stdout, pattern`(^|\n)fail +pi +lab: ${cannotWrite}\n`);
});

test("doctor contacts the configured node, and shows its reason for refusing a request", async (context) => {
  const dir = folder(context);
  const reason = "this Pi has too many connections";
  const node = await fakeNode(context, { "*": refusing(503, reason) });
  const api = { listen: new URL(node.url).host };
  const config = writeConfig(join(dir, "w.yaml"), { ...basicConfig(dir), api });

  const { code, stdout } = await run(["doctor", "--config", config]);
  assert.equal(code, 0, stdout);
  assert.match(stdout, new RegExp(`^warn +pi +${reason}$`, "m"));
  assert.match(stdout, /^ok +ports +api\.listen \S+ is in use by Watercooler\.$/m);
});

test("doctor warns about each address in mesh.peers at which no Pi responds", async (context) => {
  const dir = folder(context);
  const { url } = await fakeNode(context, {});
  const { host } = new URL(url);
  const peers = ["127.0.0.1:9", host];
  const mesh = { listen: "127.0.0.1:0", discovery: "off", peers };
  const config = writeConfig(join(dir, "w.yaml"), { ...basicConfig(dir), mesh });

  const { stdout } = await run(["doctor", "--config", config, ...NO_NODE]);
  assert.match(stdout, /^warn +peers +No Pi responds at 127\.0\.0\.1:9 .* was refused/m);
  assert.match(stdout, new RegExp(`^warn +peers +No Pi responds at ${host}`, "m"));
});

test("doctor reports the state of the systemd service", async (context) => {
  const dir = folder(context);
  const config = writeConfig(join(dir, "w.yaml"), basicConfig(dir));
  const unit = "LoadState=loaded\\nActiveState=failed\\nExecMainStatus=78\\n";
  const systemctl = `#!/bin/sh\n[ "$1 $2" = "show watercooler" ] && printf '${unit}'\n`;
  writeFileSync(join(dir, "systemctl"), systemctl, { mode: 0o755 });
  const env = { PATH: `${dir}:${process.env.PATH}` };

  const { code, stdout } = await run(["doctor", "--config", config, ...NO_NODE], env);
  assert.equal(code, 1);
  assert.match(
    stdout,
    /^fail +service +.* failed because its configuration is invalid\. .*: sudo watercooler/m,
  );
});

const isRoot = process.getuid?.() === 0;
const skip = isRoot ? false : "needs root, to run as a user without groups";

test("doctor reports a disk that is full, out of inodes or read-only", {
  skip,
}, (context) => {
  const dir = folder(context);
  const config = writeConfig(join(dir, "w.yaml"), {
    ...basicConfig(dir),
    data: `${dir}/disk/data`,
  });
  const doctor = `"${process.execPath}" "${PROGRAM}" doctor --json --config "${config}" ${NO_NODE.join(" ")}`;
  const checkDisk = (options: string, afterMount = ":") => {
    // The mounts are in their own namespace, and end with it.
    const script = `mkdir -p ${dir}/disk && mount -t tmpfs -o ${options} none ${dir}/disk && ${afterMount} && ${doctor}`;
    const { stdout, stderr } = spawnSync("unshare", ["-m", "sh", "-c", script], {
      encoding: "utf8",
    });
    const found = findingsOf(stdout || stderr).filter(({ check }) => check === "disk");
    return found.map(({ state, message }) => `${state} ${message}`);
  };

  assert.match(checkDisk("size=4m").join(), /^fail There is [0-4] MB of free space for /);
  assert.match(checkDisk("size=100m").join(), /^warn There is \d+ MB of free space for /);
  assert.match(checkDisk("size=1g,nr_inodes=99").join(), /^fail .* only room for 9\d more files/);
  const remount = `mount -o remount,ro ${dir}/disk`;
  assert.match(checkDisk("size=1g", remount).join(), /^fail .*\/disk is read-only\.$/);
});
