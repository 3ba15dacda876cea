// Installs Bumble, Google's Bluetooth stack, into the cache. It is the virtual Pi's Bluetooth chip.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { once, tidy } from "./kernel.ts";

const VERSION = "0.0.236";

/** Returns the path of a Python that has Bumble. */
export function bumble(cache: string): string {
  const made = once(join(cache, `bumble-${VERSION}`), (folder) => {
    console.log(`Installing Bumble ${VERSION} ...`);
    execFileSync("python3", ["-m", "venv", folder]);
    execFileSync(join(folder, "bin/python"), ["-m", "pip", "install", "-q", `bumble==${VERSION}`]);
  });
  tidy(made, "bumble-");
  return join(made, "bin/python");
}
