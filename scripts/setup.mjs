// The first step of every npm script: installs and builds what is missing or out of date.
//   --no-build    only installs
//   --no-compile  leaves out the native modules, which a tarball doesn't contain
//   --rebuild     builds even if no source has changed
//
// A step writes a stamp once it has finished, so the next run repeats an interrupted step.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { rm } from "node:fs/promises";
import { totalmem } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { hasLockedPackages, INSTALLED_LIST } from "./setup/installed-packages.mjs";
import { lockFolder } from "./setup/lock.mjs";
import { addAddresses } from "./setup/package-addresses.mjs";
import { adviceFor, describeFailure, runStep, showProgress } from "./setup/steps.mjs";

const root = dirname(dirname(fileURLToPath(import.meta.url)));
process.chdir(root);

const NODE_MAJOR_MIN = 26;
const STAMPS = "node_modules/.watercooler";
/** npm installs here, from a copy of the lock file that has the addresses of the packages. */
const STAGING = "node_modules/.staging-project";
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
  join(STAMPS, "packages"),
];
/** With less memory than this, the compilers and the bundlers take turns. */
const PARALLEL_BYTES_MIN = 3 * 2 ** 30;

const modifiedMs = (path) => (existsSync(path) ? statSync(path).mtimeMs : 0);
const contentOf = (path) => (existsSync(path) ? readFileSync(path, "utf8") : "");
const readStamp = (step) => contentOf(join(STAMPS, step));

function writeStamp(step, text) {
  mkdirSync(STAMPS, { recursive: true });
  writeFileSync(join(STAMPS, step), text);
}

function checkSystem() {
  if (Number.parseInt(process.versions.node, 10) < NODE_MAJOR_MIN) {
    throw new Error(
      `Watercooler can't be built with Node.js ${process.versions.node}. It needs version ` +
        `${NODE_MAJOR_MIN} or later, which you can get from https://nodejs.org.`,
    );
  }

  if (process.platform === "win32") {
    throw new Error(
      'On Windows, Watercooler needs WSL. Run "wsl --install", then clone the repository again ' +
        "inside WSL.",
    );
  }
}

/**
 * "npm install --global git+..." passes that option on to the "npm install" that prepares its
 * temporary clone. The result is a link to the clone, which npm then deletes.
 */
function checkGlobalInstall() {
  const { _PACOTE_NO_PREPARE_, npm_config_global, npm_config_install_links } = process.env;
  if (_PACOTE_NO_PREPARE_ && npm_config_global && !npm_config_install_links) {
    throw new Error('To install Watercooler globally from Git, add the option "--install-links".');
  }
}

/** Returns the command of the npm that started this script, or else of the one on PATH. */
function findNpm() {
  const ownNpm = process.env.npm_execpath ?? "";
  return ownNpm.endsWith("npm-cli.js") ? [process.execPath, ownNpm] : ["npm"];
}

/** Runs npm as a step. */
function runNpm({ name, activity, args, cwd }) {
  const env = { ...process.env };
  // npm may belong to another Node.js. Native modules must be compiled for this one.
  env.PATH = `${dirname(process.execPath)}:${process.env.PATH}`;

  // Use the headers that came with this Node.js, if any. That needs no download.
  const prefix = dirname(dirname(process.execPath));
  if (existsSync(join(prefix, "include/node/node_version.h"))) {
    env.npm_config_nodedir = prefix;
    // A Node.js with a shared libuv, such as conda-forge's, has uv.h outside its own folder.
    env.CPATH = [process.env.CPATH, join(prefix, "include")].filter(Boolean).join(":");
  }

  // Below this level, npm doesn't always say why a download failed.
  return runStep({ name, activity, command: [...findNpm(), ...args, "--loglevel=http"], env, cwd });
}

function hasCompiler() {
  return ["make", "g++", "python3"].every(
    (tool) => spawnSync(tool, ["--version"], { stdio: "ignore" }).status === 0,
  );
}

/** Changes when other packages are needed, or when another command has changed node_modules. */
function hashPackages() {
  return createHash("sha256")
    .update(`${process.platform} ${process.arch}`)
    .update(contentOf("package-lock.json"))
    .update(contentOf(INSTALLED_LIST))
    .digest("hex");
}

/** node_modules itself stays, because it is a volume in many containers. */
async function removePackages() {
  rmSync(INSTALLED_LIST, { force: true });

  const paths = readdirSync("node_modules").map((name) => join("node_modules", name));
  await Promise.all(paths.map((path) => rm(path, { recursive: true, force: true })));
}

function prepareStaging() {
  const lock = JSON.parse(readFileSync("package-lock.json", "utf8"));
  const [program, ...args] = [...findNpm(), "config", "get", "registry"];
  const registry = spawnSync(program, args, { encoding: "utf8" });
  // npm refuses to print an address that contains a password.
  if (registry.status === 0) addAddresses(lock, registry.stdout.trim());

  mkdirSync(STAGING, { recursive: true });
  writeFileSync(join(STAGING, "package-lock.json"), JSON.stringify(lock));
  // A user may have put a .npmrc into the clone, for example to choose a registry.
  for (const file of ["package.json", ".npmrc"]) {
    writeFileSync(join(STAGING, file), contentOf(file));
  }
}

async function installPackages() {
  if (readStamp("packages") === hashPackages()) return;

  // Another command may have replaced the modules that we have compiled.
  rmSync(STAMPS, { recursive: true, force: true });
  if (hasLockedPackages()) return writeStamp("packages", hashPackages());

  if (existsSync("node_modules")) await showProgress("removing the old packages", removePackages());
  prepareStaging();

  // NODE_ENV=production or the user's .npmrc could leave out the tools that build the program.
  const included = ["--include=dev", "--include=optional"];
  // As the script "prepare", this inherits the options of commands such as "npm pack --dry-run".
  const local = ["--no-dry-run", "--no-global"];
  const args = ["ci", ...included, ...local, "--ignore-scripts", "--no-audit", "--no-fund"];
  const step = await runNpm({
    name: "packages",
    activity: "installing packages",
    args,
    cwd: STAGING,
  });

  // npm can exit with status 0 after a failed download.
  const isComplete = step.succeeded && existsSync(join(STAGING, INSTALLED_LIST));
  if (!isComplete) throw new Error(describeFailure(step));

  for (const name of readdirSync(join(STAGING, "node_modules"))) {
    renameSync(join(STAGING, "node_modules", name), join("node_modules", name));
  }
  rmSync(STAGING, { recursive: true });
  writeStamp("packages", hashPackages());
}

/** Without these modules, everything else works, and a wired sensor says what to install. */
async function compileWireModules() {
  if (readStamp("wires") === process.versions.modules) return;
  if (process.platform !== "linux" || !hasCompiler()) return;

  writeStamp("wires", "");
  // "allowScripts" in package.json turns off their install scripts, and so may the user's .npmrc.
  const allowed = ["--ignore-scripts=false", "--dangerously-allow-all-scripts"];
  const { succeeded, log } = await runNpm({
    name: "wires",
    activity: "compiling the modules for wired sensors",
    args: ["rebuild", ...allowed, "--no-bin-links", ...WIRE_MODULES],
  });
  if (!succeeded) {
    console.error(`Wired sensors won't work, because their modules didn't compile: see ${log}.`);
  }
  writeStamp("wires", process.versions.modules);
}

/**
 * The newest time in a folder. Subfolders count too, because they change when a file is removed.
 */
function newest(folder) {
  let latest = modifiedMs(folder);
  if (latest === 0) return latest;
  for (const entry of readdirSync(folder, { withFileTypes: true, recursive: true })) {
    latest = Math.max(latest, modifiedMs(join(entry.parentPath, entry.name)));
  }
  return latest;
}

function needsBuild() {
  if (process.argv.includes("--no-build")) return false;
  if (process.argv.includes("--rebuild")) return true;

  const changedMs = [...[...SOURCES, ...MANUAL_SOURCES].map(newest), ...FILES.map(modifiedMs)];
  return Math.max(...changedMs) > modifiedMs("dist/.built");
}

async function buildProgram() {
  if (!needsBuild()) return;

  const command = [process.execPath, "scripts/build.mjs"];
  const step = await runStep({ name: "build", activity: "building Watercooler", command });
  if (!step.succeeded) throw new Error(describeFailure(step));

  // A successful build only prints warnings.
  process.stderr.write(step.output);
}

function reportFailure({ code, message }) {
  const advice = adviceFor(code ?? "");
  console.error(advice === undefined ? message : `${message}\n${advice}`);
  process.exitCode = 1;
}

async function setUp() {
  checkSystem();
  checkGlobalInstall();
  await lockFolder(root);
  await installPackages();
  if (process.argv.includes("--no-compile")) return buildProgram();

  const steps = [compileWireModules, buildProgram];
  const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  if (memoryBytes < PARALLEL_BYTES_MIN) for (const step of steps) await step();
  else await Promise.all(steps.map((step) => step().catch(reportFailure)));
}

setUp().catch(reportFailure);
