// "npm run tool -- test-board": builds the arm64 package. Then the test in test/system/board installs
// it on QEMU's model of a Raspberry Pi's own chip.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { MachineFiles } from "#test/system/hardware/machine";
import { buildRegisters } from "../../test/system/hardware/header.ts";
import { arm64Kernel, arm64Root, unpackQemu } from "./arm64.ts";
import { bootImage, emptyDisk, packagesImage, partitionedImage } from "./images.ts";
import { fakeNode, OLDER, testPackage } from "./packages.ts";
import { orExit, prepare, runTests } from "./tools.ts";

const MORE_TOOLS = {
  "aarch64-linux-gnu-g++": "g++-aarch64-linux-gnu",
  "mkfs.ext4": "e2fsprogs",
  sfdisk: "fdisk",
  socat: "socat",
};

const { cache, work } = prepare(MORE_TOOLS);

/** QEMU has no BME280, so a memory chip holds its registers. The smallest one has 512 bytes. */
function writeRegisters() {
  const file = join(work, "bme280");
  writeFileSync(file, Buffer.concat([buildRegisters(), buildRegisters()]));
  return file;
}

function make(): MachineFiles & { readonly version: string } {
  const { image, modules, deviceTree, busybox } = arm64Kernel(cache, "board");
  const deb = testPackage({ cache, work, arch: "arm64", version: OLDER });
  const root = arm64Root(cache);
  const app = packagesImage(work, [deb], join(fakeNode(cache, "arm64"), "bin/node"));
  const drive = partitionedImage(work, [root, app, emptyDisk(work)]);
  return {
    arch: "arm64",
    kernel: image,
    initramfs: bootImage({ cache, work, modules, guestBusybox: busybox }),
    root,
    app,
    board: { qemu: unpackQemu(cache), deviceTree, drive, registers: writeRegisters() },
    work,
    version: OLDER,
  };
}

runTests("board", { VIRTUAL_PI_BOARD: JSON.stringify(orExit(make)) });
