import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import test from "node:test";
import { inRepository } from "../../support/repository.ts";
import { PICTURES } from "./list.ts";

const LISTED: readonly string[] = PICTURES.map(({ file }) => file);

test("docs/images has every listed screenshot, and no others", () => {
  const files = readdirSync(inRepository("docs/images")).filter((name) =>
    /\.(png|gif)$/.test(name),
  );
  assert.deepEqual(files.sort(), [...LISTED].sort());
});

test("every screenshot that the docs use is in the list, so it can be taken again", () => {
  const guides = readdirSync(inRepository("docs"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md"))
    .map((name) => `docs/${name}`);
  const used = ["README.md", ...guides].flatMap(
    (page) =>
      readFileSync(inRepository(page), "utf8").match(/(?<=\bimages\/)[\w./-]+\.(png|gif)/g) ?? [],
  );

  const unlisted = used.filter((file) => !LISTED.includes(file));
  assert.deepEqual(unlisted, []);
  assert.ok(used.includes("dashboard.png"));
});
