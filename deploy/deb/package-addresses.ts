import { basename } from "node:path";
import type { LockFile } from "../../scripts/bundle/manifest.ts";

/**
 * Adds each package's download address at `registry` to the content of a lock file. Our lock file
 * names no registry, and without an address, npm first downloads the list of all the package's
 * versions. That nearly doubles the time of an installation. Versions and checksums stay the same.
 */
export function addAddresses({ packages }: LockFile, registry: string): void {
  const base = registry.replace(/\/$/, "");

  for (const [path, entry] of Object.entries(packages)) {
    if (entry.integrity === undefined) continue;

    const name = entry.name ?? path.replace(/.*node_modules\//, "");
    entry.resolved ??= `${base}/${name}/-/${basename(name)}-${entry.version}.tgz`;
  }
}
