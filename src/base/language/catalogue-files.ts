// Loads the translation catalogues from disk on a Pi. In the browser, the dashboard uses
// `dashboard/browser/catalogue-files.ts` instead.

import { readdirSync, readFileSync } from "node:fs";
import { builtFile } from "../built-file.ts";

/**
 * `builtFile` resolves a path relative to `dist/app`. Tests run this file as TypeScript, and read
 * the catalogues in `src`, so that they see an edited text without a build.
 */
const FOLDER = builtFile(import.meta.url.endsWith(".ts") ? "../../src/locales" : "locales");

/** Reads the catalogues of all languages, keyed by paths such as "en/problems.json". */
export function catalogueFiles(): Record<string, object> {
  const paths = readdirSync(FOLDER, { recursive: true, encoding: "utf8" });
  const read = (path: string) => JSON.parse(readFileSync(`${FOLDER}/${path}`, "utf8"));

  return Object.fromEntries(
    paths.filter((path) => path.endsWith(".json")).map((path) => [path, read(path)]),
  );
}
