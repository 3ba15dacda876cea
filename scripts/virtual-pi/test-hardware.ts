// "npm run tool -- test-hardware": creates a virtual Pi from Debian's packages and our build, then runs the
// tests in test/system/hardware, which boot it in QEMU. The first run takes a few minutes longer and
// downloads about 250 MB; later runs use the cache.
import type { MachineFiles } from "#test/system/hardware/machine";
import { bumble } from "./bumble.ts";
import { appImage, bootImage, rootImage } from "./images.ts";
import { kernel } from "./kernel.ts";
import { orExit, prepare, runTests } from "./tools.ts";

const { cache, debian, work } = prepare({ python3: "python3-venv" });

function make(): MachineFiles & { readonly python: string } {
  const { image, release, modules } = kernel(cache);
  const root = rootImage(cache, debian);
  const initramfs = bootImage({ cache, work, modules });
  console.log(`A virtual Pi: Debian ${debian}, Linux ${release}, Node ${process.versions.node}`);
  return { kernel: image, initramfs, root, app: appImage(work), work, python: bumble(cache) };
}

runTests("hardware", { VIRTUAL_PI: JSON.stringify(orExit(make)) });
