// "npm run tool -- test-home-assistant": installs Home Assistant, then runs the tests in
// test/system/home-assistant. The first run downloads it; later runs use the cache.
import { spawn } from "node:child_process";
import { suiteArgs } from "../testing/test-args.ts";
import { installHomeAssistant, VERSION } from "./install.ts";

const env: NodeJS.ProcessEnv = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin:/sbin` };
try {
  env.HOME_ASSISTANT_PYTHON = installHomeAssistant();
} catch (error) {
  console.error(`Can't install Home Assistant ${VERSION}: ${(error as Error).message}`);
  process.exit(1);
}

// Home Assistant calls its makers' servers. In a network namespace it has only loopback.
const isolated = ["--net", "--map-root-user", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
const command = [process.execPath, ...suiteArgs("home-assistant")];
const tests = spawn("unshare", [...isolated, ...command], { stdio: "inherit", env });
for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => tests.kill(signal));
tests.once("exit", (code) => process.exit(code ?? 1));
