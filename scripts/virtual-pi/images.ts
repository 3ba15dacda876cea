// The disks of the virtual Pi: Debian with systemd, a disk with Node.js and Watercooler, and the
// initramfs that mounts both.
import { type ExecFileSyncOptions, execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
} from "node:fs";
import { basename, join } from "node:path";
import { buildSync } from "esbuild";
import { type LockFile, manifestOf } from "../bundle/manifest.ts";
import { download, once, tidy } from "./kernel.ts";
import type { Folders } from "./tools.ts";

interface BootParts extends Folders {
  readonly modules: readonly string[];
  /** A guest with another processor than this machine needs a BusyBox of its own. */
  readonly guestBusybox?: string;
}

const GUEST = "test/system/hardware/guest";
/** The files that give a real Pi access to its devices. The guest must not have better ones. */
const OWN_FILES: readonly (readonly [from: string, to: string])[] = [
  ["deploy/deb/files/udev.rules", "udev/rules.d/60-watercooler.rules"],
  ["deploy/deb/files/bluetooth.conf", "systemd/system/bluetooth.service.d/10-watercooler.conf"],
  ...["service", "timer"]
    .map((type) => `watercooler-bluetooth-cache.${type}`)
    .map((name) => [`deploy/deb/files/${name}`, `systemd/system/${name}`] as const),
  ["systemd/sysusers.conf", "sysusers.d/watercooler.conf"],
  ["systemd/watercooler.service", "systemd/system/watercooler.service"],
];
const AGENT = "test/system/hardware/guest/agent.ts";
const ROOT_PACKAGES = [
  "systemd",
  "systemd-sysv",
  "udev",
  "dbus",
  "iproute2",
  "gpiod",
  "i2c-tools",
  "v4l-utils",
  "bluez",
  "unattended-upgrades",
  "libatomic1",
  "libstdc++6",
];
/** Compressing takes longer than it saves. */
const UNCOMPRESSED = ["-noI", "-noD", "-noF", "-noX", "-no-progress", "-quiet"];

/** Enough to build the package. */
const DISK_SIZE = "3G";

const run = (
  file: string,
  args: readonly string[],
  options: Pick<ExecFileSyncOptions, "input" | "stdio"> = {},
) => execFileSync(file, args, { encoding: "utf8", stdio: ["ignore", "pipe", "pipe"], ...options });

/** Runs a command line that ends with mmdebstrap and a suite, and writes root.squashfs. */
export function writeRoot(folder: string, mmdebstrap: readonly string[]): void {
  const tar = join(folder, "root.tar");
  run("nice", [...mmdebstrap, tar, "--quiet"]);
  const args = ["-c", `exec sqfstar ${UNCOMPRESSED.join(" ")} "$1" <"$0"`];
  run("sh", [...args, tar, join(folder, "root.squashfs")]);
  rmSync(tar);
}

/**
 * A read-only disk with Debian, and with `more` packages than the few that every guest has. The
 * cache keeps one disk of each `name`.
 */
export function rootImage(
  cache: string,
  suite: string,
  more: readonly string[] = [],
  name = "root",
): string {
  const packages = [...ROOT_PACKAGES, ...more].join();
  const key = createHash("sha256").update(packages).digest("hex").slice(0, 12);
  const prefix = `${name}-${suite}-`;
  const image = once(join(cache, prefix + key), (folder) => {
    console.log(`Creating a disk with Debian ${suite} ...`);
    writeRoot(folder, ["mmdebstrap", "--variant=minbase", `--include=${packages}`, suite]);
  });
  tidy(image, prefix);
  return join(image, "root.squashfs");
}

/**
 * Compiles the agent into this folder. Node.js could remove the types itself, but it would load a
 * WebAssembly compiler for that at every boot of an emulated machine.
 */
function writeAgent(folder: string) {
  buildSync({ entryPoints: [AGENT], outfile: join(folder, "agent.mjs"), format: "esm" });
}

/** The folders of the packages that users install, without the development packages. */
function productionModules() {
  const { packages }: LockFile = JSON.parse(
    readFileSync("node_modules/.package-lock.json", "utf8"),
  );
  return Object.entries(packages)
    .filter(([, { dev, devOptional, link }]) => !dev && !devOptional && !link)
    .map(([path]) => path)
    .filter((path) => existsSync(path));
}

/**
 * A read-only disk with this Node.js, Watercooler, and the agent that runs commands for the tests.
 */
export function appImage(work: string): string {
  const folder = join(work, "app");
  const program = join(folder, "watercooler");
  const { files = [] } = manifestOf(".");
  const included = files.filter((path) => !path.startsWith("!"));
  for (const path of ["package.json", ...included, ...productionModules()]) {
    cpSync(path, join(program, path), { recursive: true, dereference: true });
  }
  copyFileSync(process.execPath, join(folder, "node"));
  writeAgent(folder);
  cpSync(join(GUEST, "etc"), join(folder, "etc"), { recursive: true });
  for (const [from, to] of OWN_FILES) cpSync(from, join(folder, "etc", to));
  return packedImage(folder);
}

/**
 * A read-only disk with Node.js, the agent, the installer and Debian packages for it.
 */
export function packagesImage(
  work: string,
  packages: readonly string[],
  node = process.execPath,
): string {
  const folder = join(work, "app");
  const service = "virtual-pi-agent.service";
  const units = "etc/systemd/system";
  mkdirSync(join(folder, units, "multi-user.target.wants"), { recursive: true });
  for (const name of [service, `multi-user.target.wants/${service}`]) {
    cpSync(join(GUEST, units, name), join(folder, units, name), { verbatimSymlinks: true });
  }
  copyFileSync(node, join(folder, "node"));
  writeAgent(folder);
  for (const file of ["deploy/install.sh", ...packages]) {
    // apt skips a release whose files are no newer than those of the last one.
    cpSync(file, join(folder, basename(file)), { recursive: true, preserveTimestamps: true });
  }
  return packedImage(folder);
}

/** Turns a folder into a read-only disk, and removes the folder. */
function packedImage(folder: string) {
  const image = `${folder}.squashfs`;
  run("nice", ["mksquashfs", folder, image, "-all-root", ...UNCOMPRESSED]);
  rmSync(folder, { recursive: true });
  return image;
}

/** An empty writable disk. Its file grows with what is written. */
export function emptyDisk(work: string): string {
  const image = join(mkdtempSync(join(work, "disk-")), "disk.ext4");
  run("mkfs.ext4", ["-q", "-F", image, DISK_SIZE]);
  return image;
}

/** A drive with a partition for each of these disks, in their order. */
export function partitionedImage(work: string, disks: readonly string[]): string {
  const drive = join(work, "drive.img");
  let startMiB = 1;
  const partitions = [];
  for (const disk of disks) {
    const sizeMiB = Math.ceil(statSync(disk).size / 2 ** 20);
    run("dd", [`if=${disk}`, `of=${drive}`, "bs=1M", `seek=${startMiB}`, "conv=notrunc,sparse"]);
    partitions.push(`${startMiB}MiB,${sizeMiB}MiB`);
    startMiB += sizeMiB;
  }

  run("sfdisk", ["--quiet", drive], { input: partitions.join("\n"), stdio: "pipe" });
  return drive;
}

/** The initramfs: BusyBox, kernel modules in the order to load them, and the init script. */
export function bootImage({ cache, work, modules, guestBusybox }: BootParts): string {
  const tools = once(join(cache, "busybox"), (folder) => {
    run("dpkg-deb", ["-x", download("busybox-static", folder), folder]);
  });
  const folder = join(work, "boot");
  mkdirSync(join(folder, "modules"), { recursive: true });
  mkdirSync(join(folder, "bin"));
  const busybox = [join(tools, "bin/busybox"), join(tools, "usr/bin/busybox")].find(existsSync);
  if (busybox === undefined) throw new Error("The package busybox-static contains no BusyBox.");

  copyFileSync(guestBusybox ?? busybox, join(folder, "bin/busybox"));
  copyFileSync(join(GUEST, "init"), join(folder, "init"));
  chmodSync(join(folder, "init"), 0o755);
  modules.forEach((file, at) => {
    copyFileSync(file, join(folder, "modules", `${String(at).padStart(2, "0")}-${basename(file)}`));
  });
  const image = join(work, "boot.cpio");
  const pack = 'cd "$0" && find . | "$1" cpio -o -H newc >"$2" 2>/dev/null';
  run("sh", ["-c", pack, folder, busybox, image]);
  rmSync(folder, { recursive: true });
  return image;
}
