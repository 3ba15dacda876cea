// "npm run bench": bundles the measured programs in the same way as the daemon, so that loading
// TypeScript adds nothing to their time or memory, and then runs the benchmark.
import { spawnSync } from "node:child_process";
import { build } from "esbuild";
import { bundleOptions } from "./bundle/options.ts";

// The help doesn't need a build.
if (!process.argv.includes("--help")) {
  const args = ["scripts/setup.js"];
  // With --json, the standard output has only the results.
  const setup = spawnSync(process.execPath, args, { stdio: ["ignore", process.stderr, "inherit"] });
  if (setup.status !== 0) process.exit(1);
}

await build({
  ...bundleOptions,
  entryPoints: [
    ...["ours", "tree", "mosquitto", "payload", "serve"].map((name) => `bench/mesh/${name}.ts`),
    "bench/office/origins.ts",
  ],
  entryNames: "[name]",
  outdir: "dist/bench",
});
await import("../bench/main.ts");
