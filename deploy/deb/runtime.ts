// The architecture-specific files: Node.js and the native modules for it.
import { type ExecFileSyncOptions, execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

const PINS = readFileSync(new URL("node.sha256", import.meta.url), "utf8");

/** Architectures by Debian's name, with the names that Node.js and the compiler use. */
export const ARCHITECTURES = {
  amd64: { node: "x64", gnu: "x86_64-linux-gnu", compiler: "g++-x86-64-linux-gnu" },
  arm64: { node: "arm64", gnu: "aarch64-linux-gnu", compiler: "g++-aarch64-linux-gnu" },
};

export type Architecture = keyof typeof ARCHITECTURES;

export function isArchitecture(name: string): name is Architecture {
  return Object.hasOwn(ARCHITECTURES, name);
}

/** Returns the version of Node.js that is pinned for an architecture, such as "26.15.1". */
export function nodeVersion(arch: Architecture): string {
  const pin = new RegExp(`^\\w+ +node-v([\\d.]+)-linux-${ARCHITECTURES[arch].node}\\.`, "m");
  const [, version] = pin.exec(PINS) ?? [];
  if (version === undefined) throw new Error(`deploy/deb/node.sha256 has no Node.js for ${arch}`);
  return version;
}

/** The npm packages that have no binary, with the name of their only source file. */
const COMPILED = { "i2c-bus": "i2c", epoll: "epoll" };
/** The options of node-gyp, which would need Python and make. */
const COMPILER_OPTIONS = [
  ...["-shared", "-fPIC", "-pthread", "-std=gnu++20", "-O2", "-w", "-fno-rtti", "-fno-exceptions"],
  ...["-fno-strict-aliasing", "-DBUILDING_NODE_EXTENSION", "-Inode_modules/nan"],
];

const run = (
  file: string,
  args: readonly string[],
  options: Pick<ExecFileSyncOptions, "stdio"> = {},
) => execFileSync(file, args, { encoding: "utf8", stdio: ["ignore", "pipe", "pipe"], ...options });

const isHere = (tool: string) => {
  try {
    run("sh", ["-c", `command -v ${tool}`]);
    return true;
  } catch {
    return false;
  }
};

/** The name of a compiler tool for an architecture. */
function tool(name: string, arch: Architecture) {
  const { gnu, compiler, node } = ARCHITECTURES[arch];
  const cross = `${gnu}-${name}`;
  if (isHere(cross)) return cross;
  if (node === process.arch && isHere(name)) return name;
  throw new Error(`${cross} is not installed. Run: sudo apt-get install ${compiler}`);
}

/** Copies a binary without its symbols. */
function copyStripped(arch: Architecture, from: string, to: string) {
  mkdirSync(dirname(to), { recursive: true });
  run(tool("strip", arch), ["--strip-unneeded", "-R", ".comment", "-R", ".note", "-o", to, from]);
}

/** Unpacks the pinned Node.js into a folder, and returns the folder. */
export function officialNode(arch: Architecture, folder: string): string {
  run("sh", ["deploy/deb/node.sh", arch, folder], { stdio: ["ignore", "inherit", "pipe"] });
  return folder;
}

/** Copies the Node.js in the folder `node` to `program`, with the native modules for it. */
export function addRuntime(program: string, node: string, arch: Architecture): void {
  const processor = ARCHITECTURES[arch].node;
  copyStripped(arch, join(node, "bin/node"), join(program, "node"));
  for (const [name, file] of Object.entries(COMPILED)) {
    const built = join(program, "node_modules", name, "build/Release", `${file}.node`);
    mkdirSync(dirname(built), { recursive: true });
    const own = [`-I${join(node, "include/node")}`, `-DNODE_GYP_MODULE_NAME=${file}`];
    const source = join("node_modules", name, "src", `${file}.cc`);
    run(tool("g++", arch), [...COMPILER_OPTIONS, ...own, source, "-o", built]);
    copyStripped(arch, built, built);
  }
  const sqlite = `node_modules/better-sqlite3/prebuilds/linux-${processor}.node`;
  copyStripped(arch, sqlite, join(program, sqlite));
  const ports = `node_modules/@serialport/bindings-cpp/prebuilds/linux-${processor}`;
  for (const file of readdirSync(ports).filter((name) => name.includes("glibc"))) {
    copyStripped(arch, join(ports, file), join(program, ports, file));
  }
}

/** All architecture-specific files in `program`. */
export function binaries(program: string): string[] {
  return readdirSync(program, { recursive: true, encoding: "utf8" })
    .filter((path) => path === "node" || path.endsWith(".node"))
    .map((path) => join(program, path))
    .sort();
}

/** The system libraries that these files need, in Debian's notation. */
export function librariesOf(files: readonly string[]): string[] {
  const wanted = files.flatMap((file) =>
    [...run("readelf", ["-W", "-V", file]).matchAll(/\b(GLIBC|GLIBCXX|GCC)_([\d.]+)/g)].map(
      ([, library, version = ""]) => ({ library, version }),
    ),
  );
  const newest = (name: string) => {
    const found = wanted
      .filter(({ library }) => library === name)
      .map(({ version }) => version)
      .sort((one, other) => one.localeCompare(other, "en", { numeric: true }))
      .at(-1);
    if (found === undefined) throw new Error(`the binaries name no version of ${name}`);
    return found;
  };
  return [
    "libatomic1",
    `libc6 (>= ${newest("GLIBC")})`,
    "libgcc-s1",
    `libstdc++6 (>= ${compilerOf(newest("GLIBCXX"))})`,
  ];
}

/** The first GCC version whose libstdc++ has these symbols (GCC's ABI history). */
function compilerOf(symbols: string) {
  const first = { 21: "5", 22: "6", 23: "7", 24: "7", 25: "8", 26: "9", 27: "9", 28: "9" };
  const later = { 29: "11", 30: "12", 31: "13", 32: "13", 33: "14" };
  const versions: Record<number, string> = { ...first, ...later };
  const minor = Number(symbols.split(".")[2] ?? 0);
  const found = minor < 21 ? "5" : versions[minor];
  if (found === undefined)
    throw new Error(
      `GLIBCXX_${symbols} is missing in the list of GCC versions in ${import.meta.url}`,
    );
  return found;
}
