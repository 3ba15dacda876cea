// "npm run tool -- test-install": builds two versions of the Debian package, then runs the tests in
// test/system/install, which install one on a virtual Pi and upgrade to the other. Another
// virtual Pi loses power during updates.
import type { InstallFiles } from "#test/system/install/installed-pi";
import { bootImage, emptyDisk, packagesImage, rootImage } from "./images.ts";
import { kernel } from "./kernel.ts";
import { NEWER, OLDER, testPackage } from "./packages.ts";
import { orExit, prepare, runTests } from "./tools.ts";

const MORE_TOOLS = {
  "g++": "g++",
  "mkfs.ext4": "e2fsprogs",
  "dpkg-scanpackages": "dpkg-dev",
  gpg: "gnupg",
  lintian: "lintian",
  socat: "socat",
};
/** Raspberry Pi OS Lite comes with these. */
const LITE = ["ca-certificates", "curl", "g++", "sudo", "xz-utils"];

const { cache, debian, work } = prepare(MORE_TOOLS);

const build = (version: string, compression: "none" | "gzip") =>
  testPackage({ cache, work, arch: "amd64", version, compression });

function make() {
  const { image, release, modules } = kernel(cache);
  const root = rootImage(cache, debian);
  const initramfs = bootImage({ cache, work, modules });
  // lintian refuses a package without compression.
  const amd64 = [build(OLDER, "gzip"), build(NEWER, "none")] as const;
  console.log(`A virtual Pi: Debian ${debian}, Linux ${release}`);
  const machine = { kernel: image, initramfs, root, app: packagesImage(work, amd64), work };
  const lite = rootImage(cache, debian, LITE, "lite");
  const updates = { built: amd64[1], root: lite, disk: emptyDisk(work) };
  const disks = { disk: emptyDisk(work), secondDisk: emptyDisk(work) };
  const given: InstallFiles = { ...machine, ...disks, versions: [OLDER, NEWER], updates };
  return {
    VIRTUAL_PI_INSTALL: JSON.stringify(given),
    PACKAGE_AMD64: amd64[0],
  };
}

runTests("install", orExit(make));
