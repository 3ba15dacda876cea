// node trim-packages.mjs REGISTRY: changes package.json and its lock file in a copy of the sources,
// so that "npm ci" downloads far less on a Pi. Versions and checksums stay.
import { readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";

const FOR_CHECKS_AND_TESTS = [
  "@biomejs/biome",
  "axe-core",
  "c8",
  "knip",
  "playwright-core",
  "tsx",
  "typescript",
];
const registry = process.argv[2].replace(/\/$/, "");

function change(file, edit) {
  const content = JSON.parse(readFileSync(file, "utf8"));
  edit(content);
  writeFileSync(file, JSON.stringify(content));
}

change("package.json", ({ devDependencies }) => {
  for (const name of FOR_CHECKS_AND_TESTS) delete devDependencies[name];
});

// Without the address of a package, npm first reads the list of all its versions.
change("package-lock.json", ({ packages }) => {
  for (const [path, one] of Object.entries(packages).filter(([, { integrity }]) => integrity)) {
    const name = one.name ?? path.split("node_modules/").at(-1);
    one.resolved ??= `${registry}/${name}/-/${basename(name)}-${one.version}.tgz`;
  }
});
