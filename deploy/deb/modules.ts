// Copies the packages that are not in the bundle, with their dependencies, but without sources and
// documentation.
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { builtinModules } from "node:module";
import { extname, join } from "node:path";
import { EXTERNAL } from "../../scripts/bundle/external-packages.ts";
import { besideBundle } from "../../scripts/bundle/shipped-packages.ts";

/** Types, source maps, sources and texts. The licences are in the copyright file. */
const DROPPED_ENDS = new Set([
  ...[".ts", ".mts", ".cts", ".map", ".tsbuildinfo", ".flow", ".md", ".markdown", ".txt", ".yml"],
  ...[".c", ".cc", ".cpp", ".h", ".hpp", ".gyp", ".gypi", ".mk", ".sh", ".png", ".svg", ".html"],
  ...[".tgz", ".patch", ".lock", ".umd", ".jst", ".node"],
]);
const DROPPED_FOLDERS = new Set([
  ...["node_modules", "deps", "test", "tests", "__tests__", "example", "examples", "benchmark"],
  ...["docs", "integration-test", "performance-test", "hardware", ".github", "prebuilds"],
]);
/** Files for other architectures or for browsers. */
const DROPPED_PLACES = /node_modules\/(?:i2c-bus\/build|epoll\/build)$/;
const DROPPED_FILES =
  /^(?:\.|index\.min\.js|test\.js|licen[cs]e|copying|changelog|readme|authors|history|makefile)/i;

function copyFiles(from: string, to: string) {
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const path = join(from, entry.name);
    if (entry.isDirectory()) {
      const isDropped = DROPPED_FOLDERS.has(entry.name) || DROPPED_PLACES.test(path);
      if (!isDropped) copyFiles(path, join(to, entry.name));
      continue;
    }
    const isManifest = entry.name === "package.json";
    if (DROPPED_ENDS.has(extname(entry.name)) || DROPPED_FILES.test(entry.name)) continue;
    if (!entry.isFile() || (entry.name.endsWith("-lock.json") && !isManifest)) continue;
    mkdirSync(to, { recursive: true });
    copyFileSync(path, join(to, entry.name));
  }
}

/** Copies the packages outside the bundle to `program`, without their native modules. */
export function copyModules(program: string): void {
  for (const folder of besideBundle()) copyFiles(folder, join(program, folder));
}

/** Throws if the bundle imports a package that is not in `program`. */
export function checkImports(program: string): void {
  const app = join(program, "dist/app");
  const bare = /(?:from|import|import\(|require\()\s*["'](@[\w.-]+\/[\w.-]+|[a-z][\w.-]*)/g;
  const builtin = new Set(builtinModules);
  for (const file of readdirSync(app).filter((name) => name.endsWith(".js"))) {
    for (const [, name = ""] of readFileSync(join(app, file), "utf8").matchAll(bare)) {
      if (builtin.has(name) || !EXTERNAL.includes(name)) continue;
      if (existsSync(join(program, "node_modules", name))) continue;
      throw new Error(`${file} imports "${name}", which is missing in the package`);
    }
  }
}
