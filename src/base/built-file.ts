import { readFile } from "node:fs/promises";

/**
 * The path of a file that the build puts beside the bundle in `dist/app`. Tests run from
 * `dist/build` and use the same files.
 */
export function builtFile(path: string): string {
  const here = import.meta.url;
  const bundle = `${here.slice(0, here.lastIndexOf("/dist/"))}/dist/app/`;
  return decodeURIComponent(new URL(path, bundle).pathname);
}

/** The text of such a file. */
export function readBuiltFile(path: string): Promise<string> {
  return readFile(builtFile(path), "utf8");
}
