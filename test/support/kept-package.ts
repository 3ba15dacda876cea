import { execFileSync, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Host, ip } from "./lan.ts";
import { inRepository } from "./repository.ts";

const MANIFEST = inRepository("package.json");

const hasTools = ["dpkg-deb", "curl"].every((tool) => spawnSync(tool, ["--version"]).status === 0);
export const skipWithoutDpkg = hasTools ? false : "dpkg-deb or curl is not installed";

/** The `prefix` of a node whose kept packages are in this folder. */
export const withUpdateFolder = (folder: string) => ["env", `WATERCOOLER_UPDATE_DATA=${folder}`];

/**
 * Keeps a real package of the running version in this folder, and returns its path. Its installer
 * only prints its arguments and the package's name.
 */
export function keepPackage(folder: string): string {
  const { version } = JSON.parse(readFileSync(MANIFEST, "utf8"));
  const arch = execFileSync("dpkg", ["--print-architecture"], { encoding: "utf8" }).trim();
  const stage = join(folder, "stage");
  const share = join(stage, "usr/share/watercooler");
  for (const path of [share, join(stage, "DEBIAN"), join(folder, "packages")]) {
    mkdirSync(path, { recursive: true });
    chmodSync(path, 0o755);
  }

  const control =
    `Package: watercooler\nVersion: ${version}\nArchitecture: ${arch}\n` +
    "Maintainer: Nobody <nobody@example.com>\nDescription: A fake\n";
  writeFileSync(join(stage, "DEBIAN/control"), control);
  writeFileSync(join(share, "install.sh"), 'echo "installs $(dpkg-deb -f "$1" Package): $*"\n');
  // Several parts of a stream, and another hash each time.
  writeFileSync(join(share, "filling"), randomBytes(300_000));

  const path = join(folder, "packages", `watercooler_${version}_${arch}.deb`);
  execFileSync("dpkg-deb", ["-Znone", "--root-owner-group", "--build", stage, path]);
  return path;
}

/** Runs the command of "Add a Pi" on a new Pi, and returns what the package's installer prints. */
export function runInstallCommand(pi: Host, command: string): string {
  writeFileSync(join(pi.folder, "sudo"), '#!/bin/sh\nexec "$@"\n', { mode: 0o755 });
  return String(ip("netns", "exec", pi.name, "sh", "-c", `PATH=${pi.folder}:$PATH; ${command}`));
}
