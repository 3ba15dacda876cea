// "npm run tool -- NAME [options]": runs one of the tools that are seldom needed.
import { spawn, spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { TOOLS } from "./tool-list.ts";

const USAGE = [
  "Usage: npm run tool -- NAME [options]\n",
  ...Object.entries(TOOLS).map(([name, [about]]) => `  ${name.padEnd(21)}${about}`),
].join("\n");

const [name = "--help", ...options] = process.argv.slice(2);
if (name === "--help") {
  console.log(USAGE);
  process.exit(0);
}
if (!Object.hasOwn(TOOLS, name)) {
  console.error(`There is no tool "${name}". ${USAGE}`);
  process.exit(2);
}

process.chdir(fileURLToPath(new URL("..", import.meta.url)));
const setup = spawnSync(process.execPath, ["scripts/setup.js"], { stdio: "inherit" });
if (setup.status !== 0) process.exit(1);

const [, ...args] = TOOLS[name] ?? [];
const tool = spawn(process.execPath, [...args, ...options], { stdio: "inherit" });
// The tool cleans up before it ends. A terminal sends Ctrl-C to it directly.
process.on("SIGINT", () => {});
process.on("SIGTERM", () => tool.kill("SIGTERM"));
tool.once("exit", (code) => process.exit(code ?? 1));
