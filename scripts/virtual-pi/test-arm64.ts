// "npm run tool -- test-arm64": publishes two versions of the arm64 package with a throwaway key.
// Then the tests in test/system/arm64 install them on an emulated arm64 Debian 13.
import { join } from "node:path";
import type { InstallFiles } from "#test/system/install/installed-pi";
import { FIRST_RUN, ReleaseOwner } from "../../test/deploy/release-owner.ts";
import { arm64Kernel, arm64Root } from "./arm64.ts";
import { bootImage, emptyDisk, packagesImage } from "./images.ts";
import { fakeNode, NEWER, OLDER, testPackage } from "./packages.ts";
import { orExit, prepare, runTests } from "./tools.ts";

const MORE_TOOLS = {
  "aarch64-linux-gnu-g++": "g++-aarch64-linux-gnu",
  "qemu-system-aarch64": "qemu-system-arm",
  "mkfs.ext4": "e2fsprogs",
  "dpkg-scanpackages": "dpkg-dev",
  gpg: "gnupg",
};

const { cache, work } = prepare(MORE_TOOLS);

function make(): Omit<InstallFiles, "secondDisk" | "updates"> {
  const { image, modules, busybox } = arm64Kernel(cache, "generic");
  const versions = [OLDER, NEWER] as const;
  const owner = new ReleaseOwner(join(work, "owner"));
  owner.run("set-up", "http://127.0.0.1:8000/releases", "--allow-http", ...FIRST_RUN);
  const releases = versions.map((version) => {
    const packages = join(work, `packages-${version}`);
    const sources = join(owner.folder, "deploy/watercooler.sources");
    testPackage({ cache, work: packages, arch: "arm64", version, sources });
    owner.run("sign", "--packages", packages, "--out", join(work, version));
    return join(work, version);
  });
  return {
    arch: "arm64",
    kernel: image,
    initramfs: bootImage({ cache, work, modules, guestBusybox: busybox }),
    root: arm64Root(cache),
    app: packagesImage(work, releases, join(fakeNode(cache, "arm64"), "bin/node")),
    disk: emptyDisk(work),
    work,
    versions,
  };
}

runTests("arm64", { VIRTUAL_PI_ARM64: JSON.stringify(orExit(make)) });
