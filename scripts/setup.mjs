// The first step of every npm script: installs and builds what is missing or out of date.
//   --no-build          only installs
//   --optimised-sqlite  compiles SQLite again if it was compiled without optimisation
import { spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const root = dirname(dirname(fileURLToPath(import.meta.url)));
process.chdir(root);

const [major, minor] = process.versions.node.split(".").map(Number);
if (major < 20 || (major === 20 && minor < 19) || major > 24) {
  fail(`Watercooler needs Node.js 20.19 to 24. This is ${process.versions.node}.`);
}

const MODULES = "node_modules/.package-lock.json";
const ABI_FILE = "node_modules/.watercooler-abi";
/** All built code is in dist, so Node.js finds this link before the package in node_modules. */
const SQLITE_LINK = "dist/node_modules/better-sqlite3";
const PREBUILT_SQLITE = "../../node_modules/better-sqlite3-prebuilt";
/** Every compilation empties this folder, also one by a manual "npm rebuild". */
const UNOPTIMISED_FILE = "node_modules/better-sqlite3/build/.unoptimised";
/** These come after gyp's -O3 on the command line, and the last one counts. */
const UNOPTIMISED = { CFLAGS: "-O0", CXXFLAGS: "-O0" };
const SOURCES = ["src", "firmware-bridge/src", "test", "bench", "scripts"];
const FILES = ["package.json", "tsconfig.json", MODULES];
/** A checkout writes the files in any order within this time. A guess. */
const CHECKOUT_MS = 2_000;

const age = (path) => (existsSync(path) ? statSync(path).mtimeMs : 0);

/** Runs npm with these further environment variables, and returns whether it succeeded. */
function npm(what, args, variables = {}) {
  console.log(`${what} (npm ${args.join(" ")}) ...`);
  const env = { ...process.env, ...variables, npm_config_loglevel: "error" };
  // Use the headers that came with this Node.js, if any. That needs no download.
  const prefix = dirname(dirname(process.execPath));
  if (existsSync(join(prefix, "include/node/node_version.h"))) env.npm_config_nodedir = prefix;
  // npm may belong to another Node.js. Native modules must be compiled for this one.
  env.PATH = `${dirname(process.execPath)}:${process.env.PATH}`;
  const ours = process.env.npm_execpath ?? "";
  const done = ours.endsWith("npm-cli.js")
    ? spawnSync(process.execPath, [ours, ...args], { stdio: "inherit", env })
    : spawnSync("npm", args, { stdio: "inherit", env });
  if (done.error !== undefined) console.error(done.error.message);
  return done.status === 0;
}

function fail(message) {
  console.error(message);
  process.exit(1);
}

function needTools() {
  const missing = ["make", "g++", "python3"].filter(
    (tool) => spawnSync(tool, ["--version"], { stdio: "ignore" }).error !== undefined,
  );
  if (missing.length === 0) return;
  fail(
    `A C++ toolchain is needed. Missing: ${missing.join(", ")}. ` +
      "On Debian and Raspberry Pi OS: sudo apt-get install build-essential python3",
  );
}

function installPackages() {
  if (age(MODULES) > 0 && age("package-lock.json") <= age(MODULES) + CHECKOUT_MS) return;

  needTools();
  // npm can't leave out the install script of one package, so the next steps run those we need.
  if (!npm("Installing packages", ["ci", "--ignore-scripts", "--no-audit", "--no-fund"])) {
    fail("Installing packages failed. Check the messages above and the network, then try again.");
  }
}

/** Runs the install scripts of all packages except SQLite, unless they ran for this Node.js. */
function buildNativeModules() {
  if (existsSync(ABI_FILE) && readFileSync(ABI_FILE, "utf8") === process.versions.modules) return;

  const { packages } = JSON.parse(readFileSync("package-lock.json", "utf8"));
  const names = Object.keys(packages)
    .filter((path) => packages[path].hasInstallScript)
    .map((path) => path.split("node_modules/").at(-1))
    .filter((name) => name !== "better-sqlite3");
  if (!npm("Building native modules", ["rebuild", ...names])) {
    console.error("A native module was not built, so wired sensors may not work. See above.");
  }
  writeFileSync(ABI_FILE, process.versions.modules);
}

function canOpenDatabase(packageName) {
  try {
    const Database = createRequire(import.meta.url)(packageName);
    new Database(":memory:").close();
    return true;
  } catch {
    return false;
  }
}

/** Takes version 13 where it runs: it comes compiled. On Node.js 20 it crashes the process. */
function prepareSqlite() {
  if (major >= 22 && canOpenDatabase("better-sqlite3-prebuilt")) {
    mkdirSync(dirname(SQLITE_LINK), { recursive: true });
    if (!existsSync(SQLITE_LINK)) symlinkSync(PREBUILT_SQLITE, SQLITE_LINK);
    return;
  }

  rmSync(dirname(SQLITE_LINK), { recursive: true, force: true });
  const needsOptimised = process.argv.includes("--optimised-sqlite");
  const isTooSlow = needsOptimised && existsSync(UNOPTIMISED_FILE);
  if (!isTooSlow && canOpenDatabase("better-sqlite3")) return;

  needTools();
  const what = "Downloading or compiling SQLite, which can take a few minutes";
  if (!npm(what, ["rebuild", "better-sqlite3"], needsOptimised ? {} : UNOPTIMISED)) {
    fail("Compiling SQLite failed. Check the messages above and the toolchain, then try again.");
  }
  if (needsOptimised) rmSync(UNOPTIMISED_FILE, { force: true });
  else writeFileSync(UNOPTIMISED_FILE, "");
}

/**
 * The newest time in a folder. Subfolders count too, because they change when a file is removed.
 */
function newest(folder) {
  let latest = age(folder);
  if (latest === 0) return latest;
  for (const entry of readdirSync(folder, { withFileTypes: true, recursive: true })) {
    latest = Math.max(latest, age(join(entry.parentPath ?? entry.path, entry.name)));
  }
  return latest;
}

installPackages();
buildNativeModules();
prepareSqlite();

const isStale = () => Math.max(...SOURCES.map(newest), ...FILES.map(age)) > age("dist/.built");
if (!process.argv.includes("--no-build") && isStale()) {
  console.log("Building ...");
  const done = spawnSync(process.execPath, ["scripts/build.mjs"], { stdio: "inherit" });
  if (done.status !== 0) process.exit(1);
}
