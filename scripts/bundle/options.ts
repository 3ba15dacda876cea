import { fileURLToPath } from "node:url";
import type { BuildOptions, Plugin } from "esbuild";
import { EXTERNAL } from "./external-packages.ts";

// Options for bundling the program, also used by the benchmark.

/** Only import statements get the stand-in, because `import()` would only see a default export. */
const replaceHttp: Plugin = {
  name: "replace-http",
  setup(build) {
    const path = fileURLToPath(new URL("http.cjs", import.meta.url));
    build.onResolve({ filter: /^(node:)?http$/ }, ({ kind }) =>
      kind === "import-statement" ? { path } : undefined,
    );
  },
};

export const bundleOptions = {
  bundle: true,
  splitting: true,
  format: "esm",
  platform: "node",
  target: "node26",
  // "imports" in package.json uses the first. esbuild only adds "module" if we name no conditions.
  conditions: ["server-bundle", "module"],
  external: EXTERNAL,
  plugins: [replaceHttp],
  banner: {
    js: 'import{createRequire as __cr}from"node:module";const require=__cr(import.meta.url);',
  },
  minifyWhitespace: true,
  minifySyntax: true,
  // The package has no source maps, and they would not fit the memory of a small Pi.
  sourcemap: process.argv.includes("--low-memory") ? false : "linked",
  logLevel: "warning",
} satisfies BuildOptions;
