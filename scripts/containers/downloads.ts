// The two downloads of the installer that tests can't get from the Internet: the repository, and
// Node.js. test/system/updates/internet.ts serves them to the containers.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { nodeVersion } from "../../deploy/deb/runtime.ts";
import { once, tidy } from "../virtual-pi/kernel.ts";
import { fakeNode } from "../virtual-pi/packages.ts";
import type { Folders } from "../virtual-pi/tools.ts";

const NODE_VERSION = nodeVersion("amd64");
const NODE = `node-v${NODE_VERSION}-linux-x64`;
/** It has the same major version as the npm in the official archive. */
const NPM = "npm@11.19.1";
/** With this file, the installer would take a published package. */
const PUBLISHED = "deploy/watercooler.sources";

const run = (file: string, args: readonly string[], cwd?: string) =>
  execFileSync(file, args, { cwd, encoding: "utf8", stdio: "pipe" });

/** Creates an archive with the layout of the official one, from the fake Node.js and npm. */
function nodeArchive(cache: string) {
  const made = once(join(cache, `archive-${NODE}-${NPM}`), (folder) => {
    const root = join(folder, NODE);
    cpSync(fakeNode(cache, "amd64"), root, { recursive: true });

    const npm = join(root, "lib/node_modules/npm");
    const packed = run("npm", ["pack", "--silent", NPM], folder).trim();
    mkdirSync(npm, { recursive: true });
    run("tar", ["-xzf", packed, "--strip-components=1", "-C", npm], folder);
    run("ln", ["-s", "../lib/node_modules/npm/bin/npm-cli.js", "bin/npm"], root);

    run("tar", ["-I", "xz -0 -T0", "-cf", `${NODE}.tar.xz`, NODE], folder);
    rmSync(root, { recursive: true });
  });
  tidy(made, "archive-");
  return join(made, `${NODE}.tar.xz`);
}

/**
 * Creates a folder for each web server. The repository has a single commit with the files of this
 * working tree, including uncommitted changes. Only the checksum of Node.js is different.
 */
export function downloads({ cache, work }: Folders): string {
  const folder = join(work, "downloads");
  const archive = nodeArchive(cache);
  cpSync(archive, join(folder, `nodejs.org/dist/v${NODE_VERSION}/${NODE}.tar.xz`));

  const tree = join(work, "tree");
  const files = run("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"]);
  for (const path of files.split("\0").filter((one) => existsSync(one) && one !== PUBLISHED)) {
    cpSync(path, join(tree, path), { verbatimSymlinks: true });
  }
  const sum = createHash("sha256").update(readFileSync(archive)).digest("hex");
  writeFileSync(join(tree, "deploy/deb/node.sha256"), `${sum}  ${NODE}.tar.xz\n`);
  const repository = join(folder, "git.example/watercooler.git");
  mkdirSync(repository, { recursive: true });
  run("git", ["init", "--bare"], repository);
  const author = ["-c", "user.name=Test", "-c", "user.email=test@example.com"];
  const git = (...args: string[]) =>
    run("git", [...author, `--git-dir=${repository}`, ...args], tree);
  git("--work-tree=.", "add", "--all");
  git("--work-tree=.", "commit", "--message=Watercooler");
  // This also writes the lists with which a plain web server is enough.
  git("repack", "-ad");
  return folder;
}
