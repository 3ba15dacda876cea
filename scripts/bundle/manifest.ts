import { readFileSync } from "node:fs";
import { join } from "node:path";

type Dependencies = Record<string, string>;

/** The parts of a package.json that our scripts read. */
export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly author?: string | { readonly name?: string };
  readonly license?: string | readonly string[];
  readonly files?: readonly string[];
  readonly dependencies?: Dependencies;
  readonly devDependencies?: Dependencies;
  readonly optionalDependencies?: Dependencies;
}

interface LockedPackage {
  /** Only a package that is installed under an alias has its name here. */
  readonly name?: string;
  readonly version: string;
  readonly integrity?: string;
  readonly dev?: boolean;
  readonly devOptional?: boolean;
  readonly link?: boolean;
  resolved?: string;
}

/** The parts of npm's lock file that our scripts use. It lists each package by its folder. */
export interface LockFile {
  readonly packages: Readonly<Record<string, LockedPackage>>;
}

export function manifestOf(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
}
