// "npm run tool -- test-mcp": installs the official Python client and the conformance suite of MCP,
// then runs the tests in test/system/mcp. The first run downloads them; later runs use the cache.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { suiteArgs } from "../testing/test-args.ts";

const CLIENT = "2.4.1";
const CONFORMANCE = "0.1.16";
const CACHE = join(process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache"), "watercooler-mcp");

const folder = join(CACHE, `${CLIENT}-${CONFORMANCE}`);
const done = join(folder, "installed");
if (!existsSync(done)) {
  console.log(`Installing the client and the conformance suite in ${folder} ...`);
  rmSync(folder, { recursive: true, force: true });
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { stdio: "inherit" });
  run("python3", "-m", "venv", folder);
  run(join(folder, "bin/pip"), "install", "--quiet", `mcp==${CLIENT}`);
  const suite = `@modelcontextprotocol/conformance@${CONFORMANCE}`;
  run("npm", "install", "--prefix", folder, "--ignore-scripts", "--loglevel=error", suite);
  writeFileSync(done, "");
}

const env = { ...process.env, MCP_CHECKERS_FOLDER: folder };
const tests = spawnSync(process.execPath, suiteArgs("mcp"), { stdio: "inherit", env });
process.exit(tests.status ?? 1);
