// "npm run bench": bundles the programs that contain a node, as the daemon is, then measures.
import { build } from "esbuild";
import { bundleOptions } from "./bundle/options.mjs";

await build({
  ...bundleOptions,
  entryPoints: ["bench/mesh/ours.ts", "bench/office/origins.ts"],
  entryNames: "[name]",
  outdir: "dist/bench/app",
});
await import("../dist/build/bench/main.js");
