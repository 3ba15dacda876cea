// This test must also pass in a repository whose maintainer has already run the command.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { folder } from "../support/cli-harness.ts";
import { ROOT } from "../support/repository.ts";
import { ReleaseOwner } from "./release-owner.ts";

const skip = spawnSync("gpg", ["--version"]).error === undefined ? false : "needs gpg";

const SOURCES = "deploy/watercooler.sources";
const SAVED = "deploy/release/addresses.json";
const INSTALL_PAGES = ["README.md", "docs/getting-started.md"];
/** These files have to name the placeholders in order to find them. */
const DEFINITIONS = ["deploy/release/addresses.ts", "test/deploy/set-up-releases.slow.test.ts"];
const PLACEHOLDER = /\b(?:REPOSITORY|RELEASE_URL|OWNER)\b|[@/][\w.-]+\.invalid\b/;
/** Tests have constants with the names above, and invalid hosts of their own. */
const PLACEHOLDER_IN_TESTS = /watercooler\.invalid|RELEASE_URL|clone REPOSITORY/;

function copyTrackedFiles(target: string): readonly string[] {
  const paths = execFileSync("git", ["ls-files", "-z"], { cwd: ROOT, encoding: "utf8" })
    .split("\0")
    .filter((path) => path !== SOURCES)
    .filter((path) => statSync(join(ROOT, path), { throwIfNoEntry: false })?.isFile());
  for (const path of paths) cpSync(join(ROOT, path), join(target, path));
  return paths;
}

test("set-up-releases fills in the release addresses in a copy of the repository", {
  skip,
}, async (t) => {
  const owner = new ReleaseOwner(folder(t));
  const paths = [...new Set([...copyTrackedFiles(owner.folder), SOURCES, SAVED])];
  const read = (path: string) => readFileSync(join(owner.folder, path), "utf8");
  const filesMatching = (pattern: RegExp) =>
    paths.filter((path) => !DEFINITIONS.includes(path) && pattern.test(read(path)));
  const first = ["https://first-owner.github.io/wc/", "--maintainer", "Zoë $& <zoe@first.example>"];

  await t.test("no placeholder is left in any file", () => {
    owner.run("set-up", ...first, "--repository", "https://github.com/first-owner/wc");

    const outsideTests = filesMatching(PLACEHOLDER).filter((path) => !path.startsWith("test/"));
    assert.deepEqual([...outsideTests, ...filesMatching(PLACEHOLDER_IN_TESTS)], []);
    assert.match(read("deploy/deb/files/control"), /^Maintainer: Zoë \$& <zoe@first\.example>$/m);
    assert.match(read("SECURITY.md"), /<zoe@first\.example>/);
  });

  await t.test("the one-line install replaces the build from a clone", () => {
    const line = "curl -fsSL https://first-owner.github.io/wc/install.sh | sudo sh\n";
    for (const page of INSTALL_PAGES) {
      assert.ok(read(page).includes(line), page);
      assert.doesNotMatch(read(page), /git archive/, page);
    }
  });

  await t.test("a second run changes nothing", () => {
    assert.match(owner.run("set-up", ...first), /nothing was changed/);
  });

  await t.test("each address can be changed later, even in a reworded guide", () => {
    const { fingerprint } = owner;
    const guide = "1. Run:\n\n   <!-- install:start -->\n   Anything\n   <!-- install:end -->\n";
    writeFileSync(join(owner.folder, "docs/new.md"), `${guide}2. git clone REPOSITORY\n`);

    owner.run("set-up", "--maintainer", "Rui <rui@second.example>");
    owner.run("set-up", "https://second-owner.github.io/wc");

    assert.deepEqual(filesMatching(/first-owner|first\.example|Zoë \$/), []);
    assert.match(read("docs/new.md"), /^ {3}curl -fsSL https:\/\/second-owner\.github\.io\/wc\//m);
    assert.match(read("docs/new.md"), /git clone https:\/\/github\.com\/second-owner\/wc$/m);
    assert.equal(owner.fingerprint, fingerprint);
  });

  await t.test("a mistake is explained, and changes nothing", () => {
    const refusal = (...args: readonly string[]) => owner.attempt("set-up", ...args).stderr;
    writeFileSync(join(owner.folder, "README.md"), "# Watercooler\n");
    assert.match(refusal(...first), /README\.md needs a line with <!-- install:start -->/);
    assert.deepEqual(filesMatching(/first-owner/), []);

    rmSync(join(owner.folder, SAVED));
    assert.match(refusal(), /Specify the address at which/);
    assert.match(refusal("https://a.example/$(id)"), /isn't a plain web address/);
    assert.match(refusal("https://a.example"), /--maintainer/);
    assert.match(refusal("https://a.example", ...first.slice(1)), /--repository URL/);
    assert.match(refusal("--nonsense"), /--nonsense.*--help/s);
    assert.match(owner.run("set-up", "--help"), /^Usage: /);
  });
});
