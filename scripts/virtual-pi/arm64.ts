// Debian 13 for arm64, on which Raspberry Pi OS is based: its kernel and its disk. Both are cached.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { writeRoot } from "./images.ts";
import { inOrder, once, tidy } from "./kernel.ts";

const SUITE = "trixie";
const FILE_SYSTEMS = ["squashfs", "overlay", "crc32c_generic", "ext4"];
const KERNELS = {
  // A Pi 5 has memory pages of 16 KB. Programs that expect 4 KB crash there.
  generic: { name: "linux-image-arm64-16k", drivers: ["virtio_blk", "virtio_net"] },
  // These are the drivers for USB with its drive and network adapter, and for I2C. GPIO is built in.
  board: {
    name: "linux-image-arm64",
    drivers: [
      "phy-generic",
      "dwc2",
      "usb-storage",
      "sd_mod",
      "cdc_ether",
      "i2c-bcm2835",
      "i2c-dev",
    ],
  },
};
const DEVICE_TREE = "broadcom/bcm2837-rpi-zero-2-w.dtb";
const PACKAGES = "apt,mawk,systemd,systemd-sysv,udev,dbus,iproute2,unattended-upgrades";
/**
 * The packages are only unpacked, because their own scripts need many minutes in an emulator. This
 * does the few steps of them that the guest needs.
 */
const CONFIGURE = `set -e; cd "$1"
for deb in var/cache/apt/archives/*.deb; do
  dpkg-deb --field "$deb" && echo "Status: install ok installed" && echo
done >var/lib/dpkg/status
cp usr/share/base-passwd/passwd.master etc/passwd
cp usr/share/base-passwd/group.master etc/group
ln -s mawk usr/bin/awk
mkdir -p srv
touch etc/machine-id
echo 127.0.0.1 localhost virtual-pi >etc/hosts`;
const UNPACK = ["mmdebstrap", "--arch=arm64", "--variant=extract"];

const run = (file: string, args: readonly string[], cwd: string) =>
  execFileSync(file, args, { cwd, encoding: "utf8", stdio: "pipe" });

/**
 * Returns the kernel image for a "generic" machine or for the Pi's own "board", its modules in the
 * order to load them, the device tree of a Pi Zero 2 W, and BusyBox for the initramfs.
 */
export function arm64Kernel(cache: string, machine: keyof typeof KERNELS) {
  const { name, drivers } = KERNELS[machine];
  const root = once(join(cache, `arm64-${name}-${SUITE}`), (folder) => {
    console.log("Downloading Linux for arm64 ...");
    const include = `--include=${name},busybox-static`;
    run("nice", [...UNPACK, "--quiet", include, SUITE, "all.tar"], folder);
    const wanted = ["./boot", "./usr/lib/modules", "./usr/bin/busybox"];
    run("tar", ["-xf", "all.tar", "--wildcards", ...wanted, `*/${DEVICE_TREE}`], folder);
    rmSync(join(folder, "all.tar"));
    run("find", ["usr", "-name", "*.ko.xz", "-exec", "unxz", "{}", "+"], folder);
  });
  const image = readdirSync(join(root, "boot")).find((file) => file.startsWith("vmlinuz-"));
  if (image === undefined) throw new Error(`The package ${name} contains no kernel image.`);

  return {
    image: join(root, "boot", image),
    modules: inOrder(join(root, "usr"), [...drivers, ...FILE_SYSTEMS]),
    deviceTree: join(root, "usr/lib", image.replace("vmlinuz", "linux-image"), DEVICE_TREE),
    busybox: join(root, "usr/bin/busybox"),
  };
}

/**
 * Returns the command line that starts Debian 13's QEMU for arm64, even on an older Debian. Older
 * versions of QEMU don't have the Pi's I2C controller.
 */
export function unpackQemu(cache: string): string[] {
  const root = once(join(cache, `qemu-arm-${SUITE}`), (folder) => {
    console.log(`Downloading QEMU from Debian ${SUITE} ...`);
    const unpack = ["mmdebstrap", "--variant=extract", "--quiet", "--include=qemu-system-arm"];
    run("nice", [...unpack, SUITE, "all.tar"], folder);
    run("tar", ["-xf", "all.tar", "./usr/bin", "./usr/lib"], folder);
    rmSync(join(folder, "all.tar"));
  });
  const libraries = join(root, "usr/lib/x86_64-linux-gnu");
  const loader = [join(libraries, "ld-linux-x86-64.so.2"), "--library-path", libraries];
  return [...loader, join(root, "usr/bin/qemu-system-aarch64")];
}

/** A read-only disk with Debian. */
export function arm64Root(cache: string): string {
  const key = createHash("sha256")
    .update(PACKAGES + CONFIGURE)
    .digest("hex")
    .slice(0, 12);
  const made = once(join(cache, `arm64-root-${SUITE}-${key}`), (folder) => {
    console.log(`Creating a disk with Debian ${SUITE} for arm64 ...`);
    const include = ["--include=?essential", `--include=${PACKAGES}`];
    writeRoot(folder, [...UNPACK, ...include, `--extract-hook=${CONFIGURE}`, SUITE]);
  });
  tidy(made, "arm64-root-");
  return join(made, "root.squashfs");
}
