// Identifies the code that a step has tested, so that its result never counts for other code.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";

/** These files only test or describe the product. Any other file counts as product code. */
const NOT_PRODUCT = [
  ...["test", "bench", "docs", "*.md", ".ci", ".github"],
  ...["scripts/testing", "scripts/containers", "scripts/virtual-pi"],
];
const PATHSPECS = { everything: [], product: NOT_PRODUCT.map((path) => `:(exclude)${path}`) };

const runGit = (...args) => execFileSync("git", args, { encoding: "utf8" });

/**
 * Returns the SHA-256 of the working tree, including uncommitted changes and new files. `scope` is
 * "product" or "everything". Throws outside a Git repository.
 */
export function hashCode(scope) {
  const options = ["-z", "--cached", "--others", "--exclude-standard"];
  const paths = runGit("ls-files", ...options, "--", ...PATHSPECS[scope]).split("\0");

  const hash = createHash("sha256");
  for (const path of paths.sort()) {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isFile()) hash.update(`${path}\0${stats.size}\0`).update(readFileSync(path));
  }
  return hash.digest("hex");
}

/** Returns the ID of the current commit, or undefined if the working tree differs from it. */
export function readCleanCommit() {
  if (runGit("status", "--porcelain") !== "") return undefined;
  return runGit("rev-parse", "--short", "HEAD").trim();
}
