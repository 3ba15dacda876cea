// The catalogues on a Pi. The page gets them from `dashboard/browser/catalogue-files.ts`.
import { readdirSync, readFileSync } from "node:fs";
import { builtFile } from "../built-file.ts";

/** Tests read the sources, so that they see an edited text without a build. */
const FOLDER = builtFile(import.meta.url.endsWith(".ts") ? "../../src/locales" : "locales");

/** The catalogues of all languages, by a path that ends like "en/problems.json". */
export function catalogueFiles(): Record<string, object> {
  const paths = readdirSync(FOLDER, { recursive: true, encoding: "utf8" });
  const read = (path: string) => JSON.parse(readFileSync(`${FOLDER}/${path}`, "utf8"));

  return Object.fromEntries(
    paths.filter((path) => path.endsWith(".json")).map((path) => [path, read(path)]),
  );
}
