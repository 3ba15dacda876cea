// Finds the files that the build generates, such as the OpenAPI description.

import { readFile } from "node:fs/promises";

/**
 * Returns the path of a file that the build puts beside the bundle in `dist/app`. Code that runs
 * from source uses the same files: `src/base` and `dist/app` are both two levels below the root.
 */
export function builtFile(path: string): string {
  const bundle = new URL("../../dist/app/", import.meta.url);
  return decodeURIComponent(new URL(path, bundle).pathname);
}

/** Reads a file in `dist/app` as text. */
export function readBuiltFile(path: string): Promise<string> {
  return readFile(builtFile(path), "utf8");
}
