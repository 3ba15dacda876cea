// node trim-packages.ts REGISTRY: changes package.json and its lock file in a copy of the sources,
// so that "npm ci" downloads far less on a Pi. Versions and checksums stay.
import { readFileSync, writeFileSync } from "node:fs";
import type { LockFile, Manifest } from "../../scripts/bundle/manifest.ts";
import { addAddresses } from "./package-addresses.ts";

const FOR_CHECKS_AND_TESTS = [
  "@biomejs/biome",
  "axe-core",
  "knip",
  "playwright-core",
  "typescript",
];

const [registry] = process.argv.slice(2);
if (registry === undefined) throw new Error("Usage: node trim-packages.ts REGISTRY");

function change<Content>(file: string, edit: (content: Content) => void) {
  const content: Content = JSON.parse(readFileSync(file, "utf8"));
  edit(content);
  writeFileSync(file, JSON.stringify(content));
}

change("package.json", ({ devDependencies = {} }: Manifest) => {
  for (const name of FOR_CHECKS_AND_TESTS) delete devDependencies[name];
});

change("package-lock.json", (lock: LockFile) => addAddresses(lock, registry));
