// The common parts of the tests on a virtual Pi: tools, cache, temporary folder and the test
// process.
import { spawn, spawnSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describeFailure } from "../../deploy/release/failure.ts";
import { suiteArgs } from "../testing/test-args.ts";

export interface Folders {
  /** Keeps downloads and disks for later runs. */
  readonly cache: string;
  /** A temporary folder, which is removed at the end. */
  readonly work: string;
}

/** The Debian package of each program that a suite needs. */
type Tools = Readonly<Record<string, string>>;

const CACHE = join(
  process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache"),
  "watercooler-virtual-pi",
);
const TOOLS: Tools = {
  "qemu-system-x86_64": "qemu-system-x86",
  mmdebstrap: "mmdebstrap",
  mksquashfs: "squashfs-tools",
  setpriv: "util-linux",
  make: "make",
  gcc: "gcc",
  xz: "xz-utils",
  // Without root, mmdebstrap needs subordinate user ids.
  ...(process.getuid?.() === 0 ? {} : { newuidmap: "uidmap" }),
};

/** Ends the program with a reason. In CI a skipped suite is a failure. */
function skip(reason: string): never {
  const line = `skipped the tests on a virtual Pi: ${reason}`;
  console.log(line);
  if (process.env.FAILURES_FILE) appendFileSync(process.env.FAILURES_FILE, `${line}\n`);
  process.exit(process.env.CI === "true" ? 1 : 0);
}

const installed = (tool: string) => spawnSync("sh", ["-c", `command -v ${tool}`]).status === 0;

function needTools(tools: Tools) {
  const missing = () => Object.entries(tools).filter(([tool]) => !installed(tool));
  const packages = () => missing().map(([, name]) => name);
  if (missing().length === 0) return;
  if (process.getuid?.() === 0) {
    console.log(`Installing ${packages().join(" ")} ...`);
    const env = { ...process.env, DEBIAN_FRONTEND: "noninteractive" };
    spawnSync("apt-get", ["update", "-q"], { stdio: "ignore" });
    const install = ["install", "-qy", "--no-install-recommends", ...packages()];
    const done = spawnSync("apt-get", install, { env, encoding: "utf8" });
    if (done.status !== 0) console.error(done.stderr);
  }
  if (missing().length === 0) return;
  skip(`some programs are missing. Run: sudo apt-get install ${packages().join(" ")}`);
}

/** The guest's Debian release. Another one must not be older than this machine's: DEBIAN=bookworm. */
function suite() {
  const text = existsSync("/etc/os-release") ? readFileSync("/etc/os-release", "utf8") : "";
  const [, id] = /^ID=(.*)$/m.exec(text) ?? [];
  return id === "debian" ? (process.env.DEBIAN ?? "trixie") : undefined;
}

/**
 * Installs the tools, or ends the program with a reason. Returns the cache folder, the name of the
 * guest's Debian release, and a temporary folder.
 */
export function prepareWith(tools: Tools) {
  process.chdir(fileURLToPath(new URL("../..", import.meta.url)));
  process.env.PATH = `${process.env.PATH}:/usr/sbin:/sbin`;
  if (process.platform !== "linux" || process.arch !== "x64") skip("they need Linux on x86-64.");
  const debian = suite();
  if (debian === undefined) skip("they need Debian.");
  needTools(tools);
  mkdirSync(CACHE, { recursive: true });
  const work = mkdtempSync(join(tmpdir(), "watercooler-virtual-pi-"));
  process.on("exit", () => rmSync(work, { recursive: true, force: true }));
  return { cache: CACHE, debian, work };
}

/** Like `prepareWith`, but also installs QEMU and the tools that create its disks. */
export function prepare(moreTools: Tools = {}) {
  return prepareWith({ ...TOOLS, ...moreTools });
}

/** Returns the result of `make`. If it fails, prints the reason and ends the program. */
export function orExit<T>(make: () => T): T {
  try {
    return make();
  } catch (error) {
    console.error(`Can't create the virtual Pi: ${describeFailure(error)}`);
    process.exit(1);
  }
}

/**
 * Runs a suite with additional environment variables, and ends with its exit code. `wrapper` is a
 * command line that runs the rest of its arguments.
 */
export function runTests(
  folder: string,
  variables: NodeJS.ProcessEnv,
  wrapper: readonly string[] = [],
): void {
  const env = { ...process.env, ...variables };
  const command = [process.execPath, ...suiteArgs(folder, process.argv.slice(2))];
  const [program = "", ...args] = [...wrapper, ...command];
  const tests = spawn(program, args, { stdio: "inherit", env });
  // Pass signals on, so that the tests can stop the virtual machine before our folder is removed.
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => tests.kill(signal));
  tests.once("exit", (code) => process.exit(code ?? 1));
}
