// "npm run bench": bundles the programs that contain a node, as the daemon is, then measures.
import { spawnSync } from "node:child_process";
import { build } from "esbuild";
import { bundleOptions } from "./bundle/options.mjs";

// Compiling can take minutes, which the help does not need.
if (!process.argv.includes("--help")) {
  const args = ["scripts/setup.mjs", "--optimised-sqlite"];
  // With --json, the standard output has only the results.
  const setup = spawnSync(process.execPath, args, { stdio: ["ignore", process.stderr, "inherit"] });
  if (setup.status !== 0) process.exit(1);
}

await build({
  ...bundleOptions,
  entryPoints: ["bench/mesh/ours.ts", "bench/office/origins.ts"],
  entryNames: "[name]",
  outdir: "dist/bench/app",
});
await import("../dist/build/bench/main.js");
