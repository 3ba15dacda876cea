// Writes the notices that the licences of the bundled packages require us to pass on.
import { writeFileSync } from "node:fs";
import { type LicensedPackage, readLicences } from "./licences.ts";
import { allBundled } from "./shipped-packages.ts";

const INTRODUCTION =
  "Watercooler contains or installs the following packages. If a package comes without the text " +
  "of its licence, see that of another package with the same licence.";
const SEPARATOR = `\n\n${"-".repeat(80)}\n\n`;

function describePackage({ name, offered, holders, text, notice = "" }: LicensedPackage) {
  const parts = [`${name} (${offered})`, text || holders.join("\n"), notice];
  return parts.join("\n\n").trim();
}

export function writeNotices(file: string): void {
  const notices = new Set(readLicences(allBundled()).map(describePackage));
  writeFileSync(file, `${[INTRODUCTION, ...notices].join(SEPARATOR)}\n`);
}
