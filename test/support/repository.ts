// Paths in the repository, for tests that read the project's files or start its programs.
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** The root folder of the repository, with a trailing slash. */
export const ROOT = fileURLToPath(new URL("../../", import.meta.url));

/** The absolute path of a file or folder, given its path from the root of the repository. */
export function inRepository(path: string): string {
  return join(ROOT, path);
}
