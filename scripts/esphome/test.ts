// "npm run tool -- test-esphome": installs ESPHome, compiles its firmware as a Linux program, and
// runs the tests in test/system/esphome. Later runs use the cache.
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { copyFileSync, existsSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { suiteArgs } from "../testing/test-args.ts";

const VERSION = "2026.10.0";
const PACKAGES = [`esphome==${VERSION}`, "airgradient==0.11.0"];
const cache = process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache");
const folder = join(cache, "watercooler-esphome", VERSION);
const python = join(folder, "bin/python");
const env: NodeJS.ProcessEnv = {
  ...process.env,
  PATH: `${folder}/bin:${process.env.PATH}:/usr/sbin:/sbin`,
};
const run = (program: string, ...args: string[]) =>
  execFileSync(program, args, { env, stdio: ["ignore", "ignore", "inherit"] });

function install() {
  console.log(`Installing ESPHome ${VERSION} in ${folder} ...`);
  rmSync(folder, { recursive: true, force: true });
  const has = (program: string) => spawnSync(program, ["--version"]).status === 0;
  const channel = ["--override-channels", "--channel", "conda-forge"];
  if (has("python3.13")) run("python3.13", "-m", "venv", folder);
  else if (!has("micromamba")) throw new Error("install python3.13 or micromamba first");
  else run("micromamba", "create", "-qy", "-p", folder, ...channel, "python=3.13", "pip");
  run(python, "-m", "pip", "install", "--quiet", "--root-user-action=ignore", "uv");
  run(python, "-m", "uv", "pip", "install", "--quiet", ...PACKAGES);
  writeFileSync(join(folder, "installed"), "");
}

try {
  if (!existsSync(join(folder, "installed"))) install();
  for (const file of ["firmware.yaml", "air-conditioner.yaml"]) {
    copyFileSync(join("test/system/esphome", file), join(folder, file));
    run(python, "-m", "esphome", "--quiet", "compile", join(folder, file));
  }
} catch (error) {
  console.error(`Can't build the firmware of ESPHome ${VERSION}: ${(error as Error).message}`);
  process.exit(1);
}

const programOf = (name: string) =>
  join(folder, ".esphome/build", name, ".pioenvs", name, "program");
env.ESPHOME_PROGRAM ??= programOf("meeting-room");
env.ESPHOME_AIR_CONDITIONER = programOf("split-unit");
env.ESPHOME_PYTHON = python;
const tests = spawn(process.execPath, suiteArgs("esphome"), { stdio: "inherit", env });
for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => tests.kill(signal));
tests.once("exit", (code) => process.exit(code ?? 1));
