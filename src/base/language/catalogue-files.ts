// The catalogues on a Pi. The page gets them from `dashboard/browser/catalogue-files.ts`.
import { readdirSync, readFileSync } from "node:fs";
import { builtFile } from "../built-file.ts";

/** The catalogues of all languages, by a path that ends like "en/problems.json". */
export function catalogueFiles(): Record<string, object> {
  const paths = readdirSync(builtFile("locales"), { recursive: true, encoding: "utf8" });
  const read = (path: string) => JSON.parse(readFileSync(builtFile(`locales/${path}`), "utf8"));

  return Object.fromEntries(
    paths.filter((path) => path.endsWith(".json")).map((path) => [path, read(path)]),
  );
}
