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
// The page's bundler, Vite, crashes on Node.js 21.
if (major < 20 || (major === 20 && minor < 19) || major === 21) {
  fail(
    `Watercooler can't be built with Node.js ${process.versions.node}. ` +
      "Install the latest version from https://nodejs.org, or any since 20.19 except 21.",
  );
}
if (process.platform === "win32") {
  fail(
    'On Windows, Watercooler needs WSL. Run "wsl --install", then clone the repository again ' +
      "inside WSL.",
  );
}

const MODULES = "node_modules/.package-lock.json";
const ABI_FILE = "node_modules/.watercooler-abi";
/**
 * The bundle is in dist, so Node.js finds this link before the package in node_modules. Code that
 * runs from source finds it through "paths" in tsconfig.json.
 */
const SQLITE_LINK = "dist/node_modules/better-sqlite3";
const PREBUILT_SQLITE = "../../node_modules/better-sqlite3-prebuilt";
/** Every compilation empties this folder, also one by a manual "npm rebuild". */
const UNOPTIMISED_FILE = "node_modules/better-sqlite3/build/.unoptimised";
/** These come after gyp's -O3 on the command line, and the last one counts. */
const UNOPTIMISED = { CFLAGS: "-O0", CXXFLAGS: "-O0" };
/** The native modules for I2C and GPIO. They need Linux and a compiler. */
const WIRE_MODULES = ["i2c-bus", "epoll"];
const SOURCES = ["src", "firmware-bridge/src", "scripts/bundle"];
/** The manual includes example files from outside docs. */
const MANUAL_SOURCES = ["docs", "scripts/manual", "deploy"];
const FILES = [
  "package.json",
  "tsconfig.json",
  "scripts/build.mjs",
  "watercooler.example.yaml",
  MODULES,
];
/** A checkout writes the files in any order within this time. */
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

/** Runs the install scripts of packages, which .npmrc turns off. */
function rebuild(what, names, variables) {
  return npm(what, ["rebuild", "--ignore-scripts=false", ...names], variables);
}

function missingTools() {
  return ["make", "g++", "python3"].filter(
    (tool) => spawnSync(tool, ["--version"], { stdio: "ignore" }).status !== 0,
  );
}

function installPackages() {
  if (age(MODULES) > 0 && age("package-lock.json") <= age(MODULES) + CHECKOUT_MS) return;

  // Without "--include", NODE_ENV=production would leave out the tools that build the program.
  const args = ["ci", "--include=dev", "--ignore-scripts", "--no-audit", "--no-fund"];
  if (!npm("Installing packages", args)) {
    fail(
      "Installing packages failed. Check the messages above and your network connection, " +
        "then try again.",
    );
  }
}

/** Without these modules, everything else works, and a wired sensor says what to install. */
function buildWireModules() {
  if (existsSync(ABI_FILE) && readFileSync(ABI_FILE, "utf8") === process.versions.modules) return;
  if (process.platform !== "linux" || missingTools().length > 0) return;

  if (!rebuild("Compiling the modules for wired sensors", WIRE_MODULES)) {
    console.error('Wired sensors will not work. To try again, run "npm ci" and "npm run build".');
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

/** Version 13 comes compiled, but crashes a process without Node-API 10: before Node.js 22.14. */
function prepareSqlite() {
  if (Number(process.versions.napi) >= 10 && canOpenDatabase("better-sqlite3-prebuilt")) {
    mkdirSync(dirname(SQLITE_LINK), { recursive: true });
    if (!existsSync(SQLITE_LINK)) symlinkSync(PREBUILT_SQLITE, SQLITE_LINK);
    return;
  }

  // From Node.js 24.19 on, version 12 crashes when one of its objects is garbage-collected.
  if (major >= 24) {
    fail(
      `SQLite can't be loaded with Node.js ${process.versions.node} on this computer. ` +
        'Run "npm ci --include=dev" and try again. If that fails too, use Node.js 22, for which ' +
        "SQLite can be compiled.",
    );
  }

  rmSync(dirname(SQLITE_LINK), { recursive: true, force: true });
  const needsOptimised = process.argv.includes("--optimised-sqlite");
  const isTooSlow = needsOptimised && existsSync(UNOPTIMISED_FILE);
  if (!isTooSlow && canOpenDatabase("better-sqlite3")) return;

  const what = "Downloading or compiling SQLite, which can take a few minutes";
  if (!rebuild(what, ["better-sqlite3"], needsOptimised ? {} : UNOPTIMISED)) {
    fail(
      "SQLite could not be downloaded or compiled. Install Node.js 24 or newer, which doesn't " +
        "need this step, or install a compiler with: sudo apt-get install build-essential python3",
    );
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
buildWireModules();
prepareSqlite();

const isStale = () =>
  Math.max(...[...SOURCES, ...MANUAL_SOURCES].map(newest), ...FILES.map(age)) > age("dist/.built");
if (!process.argv.includes("--no-build") && isStale()) {
  console.log("Building ...");
  const done = spawnSync(process.execPath, ["scripts/build.mjs"], { stdio: "inherit" });
  if (done.status !== 0) process.exit(1);
}
