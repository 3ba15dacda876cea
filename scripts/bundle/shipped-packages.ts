// Lists the npm packages that reach users, in the bundle or beside it.
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { EXTERNAL } from "./external-packages.ts";
import { manifestOf } from "./manifest.ts";

/** Packages that are needed for compiling only. */
const NOT_LOADED = /^(?:nan|node-addon-api|typescript|@types\/.*)$/;
/** Every other package in package.json counts as shipped, so a new library can't be forgotten. */
const NOT_SHIPPED = [
  "@biomejs/biome",
  "axe-core",
  "esbuild",
  "fast-check",
  "github-slugger",
  "knip",
  "marked",
  "playwright-core",
  "vite",
];

/** The folder of the package `name`, as Node.js finds it from `from`, or undefined. */
function resolve(name: string, from: string) {
  for (let at = from; ; at = dirname(at)) {
    const folder = join(at, "node_modules", name);
    if (existsSync(join(folder, "package.json"))) return folder;
    if (at === "." || at === "/") return undefined;
  }
}

/** The folders of these packages and of all their dependencies, sorted. */
function closure(names: readonly string[]) {
  const found = new Set<string>();
  const visit = (name: string, from: string, need: "needed" | "optional") => {
    if (NOT_LOADED.test(name)) return;
    const folder = resolve(name, from);
    if (folder === undefined && need === "optional") return;
    if (folder === undefined) {
      throw new Error(`${from} needs the package "${name}", which is not installed`);
    }
    if (found.has(folder)) return;
    found.add(folder);
    const { dependencies = {}, optionalDependencies = {} } = manifestOf(folder);
    for (const needed of Object.keys(dependencies)) {
      visit(needed, folder, needed in optionalDependencies ? "optional" : "needed");
    }
    for (const needed of Object.keys(optionalDependencies)) visit(needed, folder, "optional");
  };
  for (const name of names) visit(name, ".", "needed");
  return [...found].sort();
}

/** The project's direct dependencies that we ship. Those in the bundle are devDependencies. */
function direct() {
  const { dependencies, devDependencies, optionalDependencies } = manifestOf(".");
  const names = Object.keys({ ...dependencies, ...devDependencies, ...optionalDependencies });
  return names.filter((name) => !NOT_SHIPPED.includes(name));
}

/** The folders of all packages outside the bundle. */
export const besideBundle = () => closure(direct().filter((name) => EXTERNAL.includes(name)));

/** The folders of all packages that we ship, inside and outside the bundle. */
export const allBundled = () => closure(direct());
