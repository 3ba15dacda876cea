// "npm run bench": builds everything, then measures in a network namespace, where no other program
// sends and multicast works. Without the permission to create a namespace it uses the normal
// loopback.
// "npm run bench -- in-process" runs the parts that need no network.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { build } from "esbuild";
import { bundleOptions } from "./bundle/options.mjs";

const RIVALS = "bench/rivals";
const ADDRESS = "10.77.0.1";
const LAN = [
  "ip link set lo up",
  // The second end is unused, but not every kernel has dummy interfaces.
  "ip link add lan type veth peer name end",
  "ip link set end up",
  `ip addr add ${ADDRESS}/24 dev lan`,
  "ip link set lan up multicast on",
  "ip route add default dev lan",
].join(" && ");

const IN_PROCESS = ["joins", "simulator", "flash", "frames", "devices"];
/** Needs neither the other systems nor a network. */
const OFFICE = "office";

const words = process.argv.slice(2);
const parts = words[0] === "in-process" ? IN_PROCESS : words.slice(0, 1);
const isInProcess = parts.every((part) => IN_PROCESS.includes(part)) && parts.length > 0;
const program = ["dist/build/bench/main.js", ...(isInProcess ? ["--help"] : words)];

if (parts[0] === "wireless") {
  const main = ["dist/build/bench/office/wireless.js", ...words.slice(1)];
  process.exit(spawnSync(process.execPath, main, { stdio: "inherit" }).status ?? 1);
}
if (parts[0] === OFFICE) {
  await build({
    ...bundleOptions,
    entryPoints: ["bench/office/origins.ts"],
    outdir: "dist/bench/app",
  });
  const main = ["dist/build/bench/office/main.js", ...words.slice(1)];
  process.exit(spawnSync(process.execPath, main, { stdio: "inherit" }).status ?? 1);
}
if ((!isInProcess || parts.includes("joins")) && !existsSync(`${RIVALS}/node_modules`)) {
  console.error("Installing the programs to compare with, once ...");
  const npm = ["install", "--no-audit", "--no-fund", "--no-package-lock", "--ignore-scripts"];
  const done = spawnSync("npm", [...npm, "--loglevel=error"], { cwd: RIVALS, stdio: "inherit" });
  if (done.status !== 0) process.exit(done.status ?? 1);
}
if (isInProcess && !words.includes("--help")) {
  for (const part of parts) {
    const main = ["dist/build/bench/in-process/main.js", part, ...words.slice(1)];
    const done = spawnSync(process.execPath, main, { stdio: "inherit" });
    if (done.status !== 0) process.exit(done.status ?? 1);
  }
  process.exit(0);
}
await build({
  ...bundleOptions,
  entryPoints: ["bench/peers/ours.ts"],
  outdir: "dist/bench/app",
});

const env = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin:/sbin` };
const isolated = (flags) => [
  "unshare",
  [flags, "--", "sh", "-c", `${LAN} && exec "$@"`, "sh", process.execPath, ...program],
];
const tries = process.getuid?.() === 0 ? ["-n"] : ["-rn"];
for (const flags of tries) {
  if (spawnSync("unshare", [flags, "sh", "-c", LAN], { env, stdio: "ignore" }).status !== 0)
    continue;
  const [command, args] = isolated(flags);
  const done = spawnSync(command, args, {
    env: { ...env, BENCH_ADDRESS: ADDRESS },
    stdio: "inherit",
  });
  process.exit(done.status ?? 1);
}
console.error("Can't create a network namespace, so the traffic of other programs is counted too.");
process.exit(spawnSync(process.execPath, program, { env, stdio: "inherit" }).status ?? 1);
