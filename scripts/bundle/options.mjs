import { EXTERNAL } from "./external-packages.mjs";

// Options for bundling the program, also used by the benchmark.

export const bundleOptions = {
  bundle: true,
  splitting: true,
  format: "esm",
  platform: "node",
  target: "node20",
  external: EXTERNAL,
  banner: {
    js: 'import{createRequire as __cr}from"node:module";const require=__cr(import.meta.url);',
  },
  minifyWhitespace: true,
  minifySyntax: true,
  // The package has no source maps, and they would not fit the memory of a small Pi.
  sourcemap: process.argv.includes("--low-memory") ? false : "linked",
  logLevel: "warning",
};
