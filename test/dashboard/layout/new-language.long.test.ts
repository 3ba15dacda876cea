// Adds a pseudo-language to a copy of the project by following `src/locales/README.md`, and then
// runs `pseudo-tour.ts` in that copy.

import { execFileSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { inRepository } from "../../support/repository.ts";
import { skip } from "../chromium.ts";
import { PSEUDO_TAG, pseudoCatalogue } from "./pseudo-language.ts";

const COPIED = [
  "src",
  "firmware-bridge",
  "test",
  "scripts",
  "docs",
  "package.json",
  "tsconfig.json",
];
const TOUR = "test/dashboard/layout/pseudo-tour.ts";

function edit(path: string, change: (text: string) => string): void {
  writeFileSync(path, change(readFileSync(path, "utf8")));
}

function addLanguage(copy: string): void {
  const folder = join(copy, "src/locales", PSEUDO_TAG);
  cpSync(join(copy, "src/locales/en"), folder, { recursive: true });
  for (const file of readdirSync(folder)) {
    edit(join(folder, file), (text) => JSON.stringify(pseudoCatalogue(JSON.parse(text))));
  }

  edit(join(copy, "src/base/language/languages.ts"), (text) =>
    text.replace('en: "en",', `$&\n  "${PSEUDO_TAG}": "${PSEUDO_TAG}",`),
  );
}

test("adding a language only takes its catalogues and one line of code", { skip }, (context) => {
  const copy = mkdtempSync(join(tmpdir(), "watercooler-language-"));
  context.after(() => rmSync(copy, { recursive: true, force: true }));

  const original = (path: string) => inRepository(path);
  for (const path of COPIED) cpSync(original(path), join(copy, path), { recursive: true });
  mkdirSync(join(copy, "dist"));
  symlinkSync(original("node_modules"), join(copy, "node_modules"));

  // Unset NODE_TEST_CONTEXT, or the tour would report in the test runner's binary format.
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined };
  const run = (...args: string[]) =>
    execFileSync(process.execPath, args, { cwd: copy, env, stdio: "inherit" });

  addLanguage(copy);
  run("scripts/build.ts", "--low-memory");

  run(TOUR, ...process.argv.slice(2));
});
