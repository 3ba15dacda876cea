// Reads the licences of the packages that we ship, for the tarball and the Debian package.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type Manifest, manifestOf } from "./manifest.ts";

export interface LicensedPackage {
  readonly name: string;
  readonly holders: readonly string[];
  /** The licence under which we use the package. */
  readonly licence: string;
  /** The licence as the package states it, which can be a choice. */
  readonly offered: string;
  readonly text: string;
  readonly notice?: string;
}

type InlinedPackage = readonly [name: string, licence: string, ...holders: string[]];

const AJV = "Evgeny Poberezkin";
/** Packages that were copied into another one, without their licence files. */
const INLINED: Record<string, readonly InlinedPackage[]> = {
  "@modelcontextprotocol/server": [
    ["@cfworker/json-schema", "MIT", "the authors of @cfworker/json-schema"],
    ["ajv", "MIT", `2015-2021 ${AJV}`],
    ["ajv-formats", "MIT", `2020 ${AJV}`],
    ["content-type", "MIT", "2015 Douglas Christopher Wilson"],
    ["fast-deep-equal", "MIT", `2017 ${AJV}`],
    ["fast-uri", "BSD-3-Clause", "2011-2021 Gary Court", "2021-present The Fastify team"],
    ["json-schema-traverse", "MIT", `2017 ${AJV}`],
    ["json-schema-typed", "BSD-2-Clause", "2019-2025 Remy Rylan"],
  ],
};
/** No other package has the text of this licence. */
const BSD_2_CLAUSE = readFileSync(new URL("bsd-2-clause", import.meta.url), "utf8");
/** Matches a line that names a copyright holder. */
export const HOLDER = /^[\s*#>-]*((?:copyright\b|\(c\)|©).*\d{4}.*)$/gim;

/** A package's files with such names, as one text. */
function textOfFiles(folder: string, names: RegExp) {
  const files = readdirSync(folder)
    .filter((name) => names.test(name))
    .sort();
  return files.map((name) => readFileSync(join(folder, name), "utf8")).join("\n\n");
}

function authorOf({ author, name }: Manifest) {
  const holder = typeof author === "string" ? author : author?.name;
  return holder ?? `the authors of ${name}`;
}

/** A package's copyright holders, licence and licence text. */
function packageOf(folder: string): LicensedPackage {
  const manifest = manifestOf(folder);
  const text = textOfFiles(folder, /^(?:licen[cs]e|copying)/i);
  const holders = [...text.matchAll(HOLDER)].map(([, line = ""]) => line.trim().slice(0, 200));
  // Old packages give their choice of licences as a list.
  const stated = [manifest.license ?? "unknown"].flat().join(" OR ");
  const licence = stated.replace(/^\((.*)\)$/, "$1");
  return {
    name: manifest.name,
    holders: holders.length > 0 ? [...new Set(holders)] : [authorOf(manifest)],
    // If there is a choice, use MIT.
    licence: / OR /.test(licence) && /\bMIT\b/.test(licence) ? "MIT" : licence,
    offered: licence,
    text,
    // The sources of word lists must be named wherever the lists go.
    notice: textOfFiles(folder, /^notice/i).replaceAll("\r", ""),
  };
}

/** The packages inside a package. Their licences get the text that another package has for them. */
const inlinedIn = ({ name: outer }: LicensedPackage): LicensedPackage[] =>
  (INLINED[outer] ?? []).map(([name, licence, ...holders]) => ({
    name: `${outer}/node_modules/${name}`,
    holders,
    licence,
    offered: licence,
    text: licence === "BSD-2-Clause" ? BSD_2_CLAUSE : "",
  }));

/** Returns the licence of the package in each folder, and of the packages that were copied into it. */
export function readLicences(folders: readonly string[]): LicensedPackage[] {
  const packages = folders.map(packageOf).sort((one, other) => (one.name < other.name ? -1 : 1));
  return [...packages, ...packages.flatMap(inlinedIn)];
}
