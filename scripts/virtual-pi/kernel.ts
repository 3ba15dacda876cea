// The kernel of the virtual Pi: Debian's, with two more modules. One is the kernel's GPIO
// simulator, which Debian does not build. The other is our I2C bus with a BME280.
import { type ExecFileSyncOptions, execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";

const OURS = "test/system/hardware/kernel";
/** Kernel modules that the machine needs. Their dependencies are added automatically. */
const WANTED = [
  "virtio_pci",
  "virtio_blk",
  "virtio_net",
  "virtio_console",
  "squashfs",
  "overlay",
  // ext4 needs this checksum, but does not list it as a dependency.
  "crc32c_generic",
  "ext4",
  "autofs4",
  "configfs",
  "i2c-dev",
  "industrialio",
  "bmp280-i2c",
  // An infrared transmitter and receiver that hear each other.
  "rc-loopback",
  // A Bluetooth chip on a serial port, as in a Pi.
  "hci_uart",
];
const BUILT = ["virtual_pi_gpio", "virtual_pi_i2c"];
/** The source files of the kernel's GPIO simulator. */
const SOURCES = ["drivers/gpio/gpio-sim.c", "drivers/gpio/gpiolib.h", "kernel/irq/irq_sim.c"];
/** An unfinished part older than this was abandoned. */
const PART_MS_MAX = 3_600_000;

const sh = (command: string, options: Pick<ExecFileSyncOptions, "cwd" | "stdio"> = {}) =>
  execFileSync("bash", ["--norc", "-euo", "pipefail", "-c", command], {
    encoding: "utf8",
    ...options,
  });

/** The dependencies of a package with matching names. Empty if apt does not know the package. */
function dependency(of: string, pattern: RegExp) {
  const out = sh(`apt-cache depends ${of} 2>/dev/null || true`);
  const found = [...out.matchAll(/Depends: (\S+)/g)].map(([, name = ""]) => name);
  return found.filter((name) => pattern.test(name));
}

/** Removes older versions of `kept` and abandoned parts. */
export function tidy(kept: string, prefix: string): void {
  for (const name of readdirSync(dirname(kept)).filter((found) => found.startsWith(prefix))) {
    const path = join(dirname(kept), name);
    const isBeingMade =
      name.includes(".part-") && Date.now() - statSync(path).mtimeMs < PART_MS_MAX;
    if (path !== kept && !isBeingMade) rmSync(path, { recursive: true, force: true });
  }
}

/** Downloads a package without installing it. Returns the file. */
export function download(name: string, into: string): string {
  mkdirSync(into, { recursive: true });
  sh(`apt-get -q -o APT::Sandbox::User=root download ${name}`, { cwd: into, stdio: "pipe" });
  const [file] = readdirSync(into).filter((found) => found.startsWith(`${name}_`));
  if (file === undefined) throw new Error(`apt-get download ${name} created no file`);
  return join(into, file);
}

/** Creates `made` with `make(folder)` unless it exists. Safe if several processes do it at once. */
export function once(made: string, make: (folder: string) => void): string {
  if (existsSync(made)) return made;
  const folder = mkdtempSync(`${made}.part-`);
  try {
    make(folder);
    renameSync(folder, made);
  } catch (error) {
    if (!existsSync(made)) throw error;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  return made;
}

function unpack(release: string, folder: string) {
  console.log(`Downloading Linux ${release} with headers and source ...`);
  if (process.getuid?.() === 0) sh("apt-get -q update", { stdio: "pipe" });
  const headers = `linux-headers-${release}`;
  const [source] = dependency("linux-source", /^linux-source-/);
  if (source === undefined) throw new Error("apt does not know the package linux-source.");

  const parts = [
    `linux-image-${release}`,
    headers,
    ...dependency(headers, /^linux-(headers-.*-common|kbuild-)/),
  ];
  const debs = join(folder, "debs");
  for (const part of parts) sh(`dpkg-deb -x ${download(part, debs)} ${folder}`);
  // The Makefile includes another package by its absolute path, but here it is not installed.
  const makefile = join(folder, "usr/src", headers, "Makefile");
  const absolute = /^include \/usr\/src\//;
  const relative = "include $(dir $(lastword $(MAKEFILE_LIST)))../";
  writeFileSync(makefile, readFileSync(makefile, "utf8").replace(absolute, relative));
  const tar = `./usr/src/${source}.tar.xz`;
  const files = SOURCES.map((path) => `${source}/${path}`).join(" ");
  const out = join(folder, "source");
  mkdirSync(out);
  sh(
    `dpkg-deb --fsys-tarfile ${download(source, debs)} | tar -xO ${tar} | ` +
      `tar -xJ -C ${out} --transform='s|.*/||' ${files}`,
  );
  rmSync(debs, { recursive: true });
}

/** The modules to load, each after its dependencies. */
export function inOrder(root: string, wanted: readonly string[]): string[] {
  const files = new Map(
    readdirSync(join(root, "lib/modules"), { recursive: true, encoding: "utf8" })
      .filter((path) => path.endsWith(".ko"))
      .map((path) => [nameOf(path), join(root, "lib/modules", path)]),
  );
  const order: string[] = [];
  const visit = (name: string) => {
    const file = files.get(nameOf(name));
    if (file === undefined) throw new Error(`This kernel has no module "${name}".`);
    const [, needs = ""] = /\0depends=([^\0]*)/.exec(readFileSync(file, "latin1")) ?? [];
    for (const needed of needs.split(",").filter(Boolean)) visit(needed);
    if (!order.includes(file)) order.push(file);
  };
  for (const name of wanted) visit(name);
  return order;
}

const nameOf = (path: string) => basename(path, ".ko").replaceAll("-", "_");

function build(root: string, release: string, folder: string) {
  for (const path of [join(root, "source"), OURS]) {
    for (const file of readdirSync(path)) copyFileSync(join(path, file), join(folder, file));
  }
  // The kernel does not export this function to modules, so replace it.
  const simulation = join(folder, "irq_sim.c");
  const include = "#include <linux/irq_sim.h>";
  const instead = "#define irq_to_desc(irq) irq_data_to_desc(irq_get_irq_data(irq))";
  writeFileSync(
    simulation,
    readFileSync(simulation, "utf8").replace(
      include,
      `${include}\n#include <linux/irqdesc.h>\n${instead}`,
    ),
  );
  const headers = join(root, "usr/src", `linux-headers-${release}`);
  const made = `nice make -C ${headers} M=${folder} modules`;
  sh(`${made} >${folder}/log 2>&1 || { cat ${folder}/log >&2; exit 1; }`);
}

/** The version of Debian's current kernel. */
function releaseNow() {
  const [image] = dependency("linux-image-amd64", /^linux-image-/);
  return image?.replace("linux-image-", "");
}

function updated(look: () => string | undefined) {
  if (process.getuid?.() === 0) sh("apt-get -q update", { stdio: "pipe" });
  return look();
}

/** The kernel image and its modules in the order to load them. Both are cached. */
export function kernel(cache: string) {
  const release = releaseNow() ?? updated(releaseNow);
  if (release === undefined)
    throw new Error("apt does not know linux-image-amd64. Run: sudo apt-get update");
  const root = once(join(cache, `linux-${release}`), (folder) => unpack(release, folder));
  const hash = createHash("sha256");
  for (const file of readdirSync(OURS).sort()) hash.update(readFileSync(join(OURS, file)));
  const own = join(cache, `modules-${release}-${hash.digest("hex").slice(0, 12)}`);
  once(own, (folder) => build(root, release, folder));
  tidy(root, "linux-");
  tidy(own, "modules-");
  const modules = [...inOrder(root, WANTED), ...BUILT.map((name) => join(own, `${name}.ko`))];
  return { image: join(root, "boot", `vmlinuz-${release}`), release, modules };
}
