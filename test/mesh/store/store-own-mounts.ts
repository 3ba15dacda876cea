import { spawnSync } from "node:child_process";
import { inRepository } from "../../support/repository.ts";

/** Why a test that mounts file systems can't run here; false if it can. */
export function mountsMissing(...tools: string[]): string | false {
  if (process.platform !== "linux" || process.getuid?.() !== 0) return "needs root on Linux";
  for (const tool of ["unshare", "mount", ...tools]) {
    if (spawnSync(tool, ["--version"]).error !== undefined) return `needs ${tool}`;
  }
  const tried = spawnSync("unshare", ["--mount", "mount", "-t", "tmpfs", "none", "/mnt"]);
  return tried.status === 0 ? false : "mounting is not allowed";
}

/**
 * Runs a script, given by its path in the repository, in its own mount namespace. When the script
 * ends in any way, the kernel removes its mounts and their loop devices.
 */
export function inOwnMounts(script: string, ...words: readonly string[]): string {
  const file = inRepository(script);
  const isolate = ["--mount", "--propagation", "private", "--kill-child"];
  const command = [...isolate, process.execPath, file, ...words];
  const { status, stdout, stderr } = spawnSync("unshare", command, { encoding: "utf8" });
  if (status === 0) return stdout;

  // The summary of a failed test only has the first lines, so they must be the script's own error.
  const errorAt = Math.max(0, stderr.search(/^\w*Error\b/m));
  throw new Error(`${script} failed: ${stderr.slice(errorAt)}`);
}
