// "npm run tool -- deb": builds watercooler_VERSION_ARCH.deb for amd64 and arm64 in dist/packages.
// The build is reproducible: the same source gives the same bytes.
//   --arch amd64     builds only this architecture
//   --version V      another version, for testing upgrades
//   --compression C  xz (default), zstd, gzip or none; the last three are faster
//   --node FOLDER    with --arch: an unpacked Node.js, instead of the download in node.sha256
//   --sources FILE   the apt source of the releases, instead of deploy/watercooler.sources, or none
//   --out FOLDER     where to put the packages
//   --stage FOLDER   only collects the files, without Node.js and native modules
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  chmodSync,
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { gzipSync } from "node:zlib";
import type { CliDeps } from "#cli/deps";
import { importBuilt } from "../../scripts/bundle/described.ts";
import { manifestOf } from "../../scripts/bundle/manifest.ts";
import { allBundled } from "../../scripts/bundle/shipped-packages.ts";
import type { Schema } from "../../scripts/reference/schema.ts";
import { describeFailure } from "../release/failure.ts";
import { SOURCES } from "../release/key.ts";
import { copyright } from "./copyright.ts";
import { commandsManual, configurationManual, type Edition } from "./manual.ts";
import { checkImports, copyModules } from "./modules.ts";
import {
  ARCHITECTURES,
  type Architecture,
  addRuntime,
  binaries,
  isArchitecture,
  librariesOf,
  nodeVersion,
  officialNode,
} from "./runtime.ts";

process.chdir(dirname(dirname(dirname(fileURLToPath(import.meta.url)))));

const FILES = "deploy/deb/files";
/** The package has this tree as it is. A file that begins with "#!/bin/sh" becomes executable. */
const TREE = "deploy/deb/root";
const PROGRAM = "usr/lib/watercooler";
const DOC = "usr/share/doc/watercooler";
const COMPLETION = "usr/share/bash-completion/completions/watercooler";
const SCRIPTS = ["preinst", "postinst", "prerm", "postrm"];
/** Shell scripts are executable. Scripts for Node.js run with the Node.js of the package. */
const SHELL_SCRIPT = Buffer.from("#!/bin/sh");
const PERMISSIONS = { folder: 0o755, file: 0o644, program: 0o755 };

interface About extends Edition {
  readonly changelog: string;
  /** The date in seconds since 1970. */
  readonly epoch: number;
}

interface PackageOptions {
  readonly out: string;
  readonly compression: string;
  readonly node: string | undefined;
  readonly sources: string;
}

const own = (name: string) => readFileSync(join(FILES, name), "utf8");
/** Compressed without a time stamp, for reproducible builds. */
const packed = (text: string | Buffer) => gzipSync(text, { level: 9 });

function put(stage: string, path: string, content: string | Buffer) {
  const file = join(stage, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
}

/** The version and its date, which becomes the date of all files in the package. */
function aboutOf(version: string | undefined): About {
  const changelog = own("changelog");
  const [, newest] = /^watercooler \((.+?)\)/.exec(changelog) ?? [];
  const ours = manifestOf(".").version;
  if (newest !== ours) {
    throw new Error(
      `${FILES}/changelog starts with version ${newest}, but package.json has ${ours}`,
    );
  }
  const [, date = ""] = /^ -- .*> {2}(.+)$/m.exec(changelog) ?? [];
  const epoch = Number(process.env.SOURCE_DATE_EPOCH ?? Date.parse(date) / 1_000);
  if (!Number.isInteger(epoch)) throw new Error(`no date in ${FILES}/changelog`);
  return {
    version: version ?? ours,
    changelog: changelog.replace(newest, version ?? ours),
    epoch,
    date: new Date(epoch * 1_000).toISOString().slice(0, 10),
  };
}

/**
 * The version in package.json and the time of the last commit, such as 0.3.0+202612291831. With the
 * same version, apt would keep the installed package.
 */
function buildVersion() {
  const { version } = manifestOf(".");
  const format = ["log", "-1", "--format=%cd", "--date=format-local:%Y%m%d%H%M"];
  const options = { env: { ...process.env, TZ: "UTC" }, encoding: "utf8" } as const;
  return `${version}+${execFileSync("git", format, options).trim()}`;
}

function addProgram(stage: string, { version }: About) {
  const program = join(stage, PROGRAM);
  for (const path of ["bin", "dist/app", "dist/dashboard", "dist/watercooler.schema.json"]) {
    cpSync(path, join(program, path), {
      recursive: true,
      filter: (from) => !from.endsWith(".map"),
    });
  }
  const manifest = { name: "watercooler", version, type: "module", private: true };
  put(program, "package.json", `${JSON.stringify(manifest, undefined, 2)}\n`);
  copyModules(program);
  checkImports(program);
  put(stage, "usr/bin/watercooler", own("watercooler.sh"));
}

/** The commands and the shell completion. Only names and descriptions are read, no command runs. */
async function commandLine(version: string) {
  const [{ createProgram }, { completionScript }] = await Promise.all([
    importBuilt("program.js"),
    importBuilt("completion.js"),
  ]);
  const silent = { version, stdout: () => {}, stderr: () => {}, env: {} };
  const program = await createProgram(silent as unknown as CliDeps, () => {});
  return { program, completion: completionScript(program) };
}

async function addManuals(stage: string, about: About) {
  const { program, completion } = await commandLine(about.version);
  put(stage, COMPLETION, completion);
  const schema: Schema = JSON.parse(readFileSync("dist/watercooler.schema.json", "utf8"));
  put(stage, "usr/share/man/man1/watercooler.1.gz", packed(commandsManual(program, about)));
  const keys = configurationManual(schema, about);
  put(stage, "usr/share/man/man5/watercooler.yaml.5.gz", packed(keys));
}

function addSystem(stage: string, about: About) {
  cpSync(TREE, stage, { recursive: true });
  put(stage, "usr/share/watercooler/watercooler.yaml", own("watercooler.yaml"));
  put(stage, "usr/lib/sysusers.d/watercooler.conf", readFileSync("systemd/sysusers.conf"));
  put(stage, "usr/lib/modules-load.d/watercooler.conf", own("modules-load.conf"));
  put(stage, "usr/lib/udev/rules.d/60-watercooler.rules", own("udev.rules"));
  for (const name of ["watercooler-bluetooth-cache.service", "watercooler-bluetooth-cache.timer"]) {
    put(stage, `usr/lib/systemd/system/${name}`, own(name));
  }
  const bluez = "usr/lib/systemd/system/bluetooth.service.d/10-watercooler.conf";
  put(stage, bluez, own("bluetooth.conf"));
  const unit = "systemd/watercooler.service";
  put(stage, "usr/lib/systemd/system/watercooler.service", readFileSync(unit));
  cpSync(`${unit}.d`, join(stage, DOC, "examples"), { recursive: true });
  cpSync("deploy/sightings", join(stage, DOC, "examples/sightings"), { recursive: true });
  // postinst enables this file if systemd is new enough.
  put(stage, join(PROGRAM, "backoff.conf"), readFileSync(`${unit}.d/backoff.conf.example`));
  put(stage, "usr/share/lintian/overrides/watercooler", own("lintian-overrides"));
  put(stage, join(DOC, "changelog.gz"), packed(about.changelog));
  put(stage, join(DOC, "copyright"), copyright(allBundled(), readFileSync("LICENSE", "utf8")));
}

/** The installer, and the apt source if releases are set up. postinst links it into /etc/apt. */
function addInstaller(stage: string, sources: string) {
  put(stage, "usr/share/watercooler/install.sh", readFileSync("deploy/install.sh"));
  if (sources === "none" || (sources === SOURCES && !existsSync(SOURCES))) return;
  put(stage, "usr/share/watercooler/watercooler.sources", readFileSync(sources));
}

/** All paths in a folder, sorted, with each folder before its content. */
const listOf = (folder: string) =>
  readdirSync(folder, { recursive: true, encoding: "utf8" }).sort();

function setPermissions(stage: string, epoch: number) {
  const isProgram = (path: string) =>
    path === `${PROGRAM}/node` ||
    readFileSync(join(stage, path)).subarray(0, SHELL_SCRIPT.length).equals(SHELL_SCRIPT);
  const modeOf = (path: string) => {
    if (lstatSync(join(stage, path)).isDirectory()) return PERMISSIONS.folder;
    return isProgram(path) ? PERMISSIONS.program : PERMISSIONS.file;
  };
  for (const path of [...listOf(stage).reverse(), "."]) {
    chmodSync(join(stage, path), path === "." ? PERMISSIONS.folder : modeOf(path));
    utimesSync(join(stage, path), epoch, epoch);
  }
}

const BLOCK_BYTES = 1_024;

function addControl(stage: string, arch: Architecture, { version }: About) {
  const files = listOf(stage).filter((path) => lstatSync(join(stage, path)).isFile());
  const sizeKib = listOf(stage).reduce((sum, path) => {
    const stat = lstatSync(join(stage, path));
    return sum + (stat.isFile() ? Math.ceil(stat.size / BLOCK_BYTES) : 1);
  }, 0);
  const sums = files.map((path) => {
    const sum = createHash("md5")
      .update(readFileSync(join(stage, path)))
      .digest("hex");
    return `${sum}  ${path}\n`;
  });
  const libraries = librariesOf(binaries(join(stage, PROGRAM)));
  const values: Record<string, string> = {
    VERSION: version,
    ARCH: arch,
    SIZE: String(sizeKib),
    NODE: nodeVersion(arch),
    LIBRARIES: libraries.join(", "),
  };
  const control = own("control").replace(
    /@(\w+)@/g,
    (whole, name: string) => values[name] ?? whole,
  );
  put(stage, "DEBIAN/control", control);
  put(stage, "DEBIAN/md5sums", sums.join(""));
  for (const script of SCRIPTS) put(stage, join("DEBIAN", script), own(script));
}

async function fill(stage: string, about: About, sources: string) {
  addProgram(stage, about);
  await addManuals(stage, about);
  addSystem(stage, about);
  addInstaller(stage, sources);
}

async function buildPackage(arch: Architecture, about: About, options: PackageOptions) {
  const { out, compression, node, sources } = options;
  const startedMs = performance.now();
  const work = mkdtempSync(join(tmpdir(), "watercooler-deb-"));
  const stage = join(work, "stage");
  try {
    await fill(stage, about, sources);
    const runtime = node ?? officialNode(arch, join(work, "node"));
    addRuntime(join(stage, PROGRAM), runtime, arch);
    put(stage, join(DOC, "node-license.gz"), packed(readFileSync(join(runtime, "LICENSE"))));
    addControl(stage, arch, about);
    setPermissions(stage, about.epoch);
    mkdirSync(out, { recursive: true });
    const file = join(out, `watercooler_${about.version}_${arch}.deb`);
    const env = { ...process.env, SOURCE_DATE_EPOCH: String(about.epoch) };
    const args = ["dpkg-deb", "--root-owner-group", `-Z${compression}`, "--build", stage, file];
    execFileSync("nice", args, { env, stdio: ["ignore", "ignore", "inherit"] });
    const size = lstatSync(file).size;
    const tookS = (performance.now() - startedMs) / 1_000;
    console.log(`${file}: ${(size / 1e6).toFixed(1)} MB, ${tookS.toFixed(0)} s`);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

const OPTIONS = ["arch", "version", "compression", "node", "sources", "out", "stage"];
const { values } = parseArgs({
  options: Object.fromEntries(OPTIONS.map((name) => [name, { type: "string" }])),
});
const { arch, node, stage, version } = values;
const { out = "dist/packages", compression = "xz", sources = SOURCES } = values;
if (arch !== undefined && !isArchitecture(arch)) {
  console.error(`--arch must be ${Object.keys(ARCHITECTURES).join(" or ")}`);
  process.exit(2);
}
try {
  if (!existsSync("dist/.built"))
    throw new Error("the program is not built yet. Run: npm run tool -- deb");
  if (stage === undefined) {
    const about = aboutOf(version ?? buildVersion());
    for (const one of arch === undefined
      ? Object.keys(ARCHITECTURES).filter(isArchitecture)
      : [arch]) {
      await buildPackage(one, about, { out, compression, node, sources });
    }
  } else {
    const about = aboutOf(version);
    await fill(stage, about, sources);
    setPermissions(stage, about.epoch);
  }
} catch (error) {
  console.error(`Can't build the package: ${describeFailure(error)}`);
  process.exit(1);
}
