// node trim-packages.ts REGISTRY: changes package.json and its lock file in a copy of the sources,
// so that "npm ci" downloads far less on a Pi. Versions and checksums stay.
import { readFileSync, writeFileSync } from "node:fs";
import { addAddresses } from "./package-addresses.ts";

const FOR_CHECKS_AND_TESTS = [
  "@biomejs/biome",
  "axe-core",
  "knip",
  "playwright-core",
  "typescript",
];

function change(file, edit) {
  const content = JSON.parse(readFileSync(file, "utf8"));
  edit(content);
  writeFileSync(file, JSON.stringify(content));
}

change("package.json", ({ devDependencies }) => {
  for (const name of FOR_CHECKS_AND_TESTS) delete devDependencies[name];
});

change("package-lock.json", (lock) => addAddresses(lock, process.argv[2]));
