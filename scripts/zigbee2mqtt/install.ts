// Installs Zigbee2MQTT into the cache, with a Node.js that is new enough for it.
import { execFileSync } from "node:child_process";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

const VERSION = "2.14.1";
const NODE = "24";
const CACHE = join(
  process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache"),
  "watercooler-zigbee2mqtt",
);

/** Returns a folder with `bin/node` and `node_modules`. Throws if the installation fails. */
export function installZigbee2mqtt(): string {
  const folder = join(CACHE, VERSION);
  const done = join(folder, "installed");
  if (existsSync(done)) return folder;
  console.log(`Installing Zigbee2MQTT ${VERSION} in ${folder} ...`);
  rmSync(folder, { recursive: true, force: true });
  const env = { ...process.env, PATH: `${join(folder, "bin")}:${process.env.PATH}` };
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { stdio: "inherit", env });
  const channel = ["--override-channels", "--channel", "conda-forge"];
  run("micromamba", "create", "-qy", "-p", folder, ...channel, `nodejs=${NODE}`);
  run("npm", "install", "--prefix", folder, "--ignore-scripts", `zigbee2mqtt@${VERSION}`);
  writeFileSync(done, "");
  return folder;
}
