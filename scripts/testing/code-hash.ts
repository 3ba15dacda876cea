// Identifies the code that a step has tested, so that its result never counts for other code.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, statSync } from "node:fs";

/** The files that can change a step's result, as Git's pathspecs. */
export type Scope = readonly string[];

const runGit = (...args: string[]) => execFileSync("git", args, { encoding: "utf8" });

/** Leaves out our own version, which changes with every release. */
function readDependencies(): string {
  if (!existsSync("package-lock.json")) return "";

  const { packages } = JSON.parse(readFileSync("package-lock.json", "utf8"));
  return JSON.stringify({ ...packages, "": undefined });
}

/**
 * Returns the SHA-256 of this Node.js's version, the dependencies, and the files in `scope`,
 * including uncommitted changes and new files. Throws outside a Git repository.
 */
export function hashCode(scope: Scope): string {
  const options = ["-z", "--cached", "--others", "--exclude-standard"];
  const paths = runGit("ls-files", ...options, "--", ...scope).split("\0");

  const hash = createHash("sha256").update(process.version).update(readDependencies());
  for (const path of paths.sort()) {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isFile()) hash.update(`${path}\0${stats.size}\0`).update(readFileSync(path));
  }
  return hash.digest("hex");
}

/** Returns the ID of the current commit, or undefined if the working tree differs from it. */
export function readCleanCommit(): string | undefined {
  if (runGit("status", "--porcelain") !== "") return undefined;
  return runGit("rev-parse", "--short", "HEAD").trim();
}
