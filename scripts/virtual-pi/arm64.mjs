// Debian 13 for arm64, on which Raspberry Pi OS is based: its kernel and its disk. Both are cached.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { writeRoot } from "./images.mjs";
import { inOrder, once, tidy } from "./kernel.mjs";

const SUITE = "trixie";
/** A Pi 5 has memory pages of 16 KB. Programs that expect 4 KB crash there. */
const KERNEL = "linux-image-arm64-16k";
const MODULES = ["virtio_blk", "virtio_net", "squashfs", "overlay", "crc32c_generic", "ext4"];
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

const run = (file, args, cwd) => execFileSync(file, args, { cwd, encoding: "utf8", stdio: "pipe" });

/** The kernel image, its modules in the order to load them, and BusyBox for the initramfs. */
export function arm64Kernel(cache) {
  const root = once(join(cache, `arm64-linux-${SUITE}`), (folder) => {
    console.log("Downloading Linux for arm64 ...");
    const include = `--include=${KERNEL},busybox-static`;
    run("nice", [...UNPACK, "--quiet", include, SUITE, "all.tar"], folder);
    const wanted = ["./boot", "./usr/lib/modules", "./usr/bin/busybox"];
    run("tar", ["-xf", "all.tar", ...wanted], folder);
    rmSync(join(folder, "all.tar"));
    run("find", ["usr", "-name", "*.ko.xz", "-exec", "unxz", "{}", "+"], folder);
  });
  const image = readdirSync(join(root, "boot")).find((name) => name.startsWith("vmlinuz-"));
  return {
    image: join(root, "boot", image),
    modules: inOrder(join(root, "usr"), MODULES),
    busybox: join(root, "usr/bin/busybox"),
  };
}

/** A read-only disk with Debian. */
export function arm64Root(cache) {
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
