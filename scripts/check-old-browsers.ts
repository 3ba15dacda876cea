// Checks that the code that runs in a browser only uses what old tablets have. It is a step of
// `npm run check`.
//
// `tsc` can't do this alone, because it also checks every file from which the dashboard only imports
// types, and so would hold much of the server to the old library. We therefore ask a bundler which
// files really run in a browser, and ask the compiler about only those.

import { readFileSync } from "node:fs";
import { build } from "esbuild";
import { API, formatDiagnostics } from "typescript/async";

const CONFIG = "src/dashboard/tsconfig.old-browsers.json";
/** The compiler accepts these whatever its library is, because the types of Node.js declare them. */
const DISPOSAL = /^\s*(?:await )?using \w+|Symbol\.(?:asyncD|d)ispose|DisposableStack/m;

/** Returns the entry points, and all files of ours that they import at run time. */
async function findBrowserFiles(entryPoints: string[]): Promise<string[]> {
  const { metafile } = await build({
    entryPoints,
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "browser",
    // The build fails on syntax that can't be translated for this target, such as top-level `await`.
    target: "es2020",
    packages: "external",
    loader: { ".css": "empty", ".svg": "empty" },
    outdir: "unused",
    write: false,
    metafile: true,
  });
  return Object.keys(metafile.inputs).filter((path) => /\.tsx?$/.test(path));
}

const api = new API({ cwd: process.cwd() });
try {
  const { fileNames, options } = await api.parseConfigFile(CONFIG);
  const files = await findBrowserFiles(
    fileNames.filter((path) => !/\.(?:d|config)\.ts$/.test(path)),
  );
  const program = await api.createProgram(fileNames, options);
  const diagnostics = await program.getSemanticDiagnostics(files);
  const disposing = files.filter((path) => DISPOSAL.test(readFileSync(path, "utf8")));

  if (diagnostics.length > 0 || disposing.length > 0) {
    process.stderr.write(formatDiagnostics(diagnostics, program));
    for (const path of disposing) console.error(`${path}: Old browsers don't support "using".`);
    console.error(
      "These files also run on old tablets. Use an older feature, or add a polyfill to " +
        "src/dashboard/browser/old-browser.ts.",
    );
    process.exitCode = 1;
  }
} finally {
  await api.close();
}
