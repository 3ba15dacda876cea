// The second half of "npm run release": puts the packages into a folder that any web server can
// serve as a signed apt repository. This script sees the private key, so it uses no npm package.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { gzipSync } from "node:zlib";
import { describeFailure, stderrOf } from "./failure.ts";
import { COMPONENT, importKey, SOURCES, withGpg } from "./key.ts";

process.chdir(fileURLToPath(new URL("../..", import.meta.url)));

const HELP = `Usage: node deploy/release/sign.ts [options]

Signs the built packages, and puts them in a folder that any web server can serve as an apt
repository. "npm run release" builds the packages and then runs this script.

Options:
  --packages FOLDER  The folder with the built packages (default: dist/packages).
  --out FOLDER       The folder to publish (default: dist/release). Older packages in it are kept.
  --keep-published   Download the most recent published versions first, so that they stay available
                     when the folder starts out empty.
  -h, --help         Show this help.`;

const SUITE = "dists/stable";
const ARCHITECTURES = ["amd64", "arm64"];
/** A version has about 60 MB, and GitHub Pages serves up to 1 GB. */
const OLDER_MAX = 5;

interface Options {
  readonly out?: string;
  readonly packages?: string;
  readonly "keep-published"?: boolean;
}

/** Calls a program of apt, and returns its output. */
type Apt = (program: string, ...args: string[]) => string;

const sha256 = (content: Buffer) => createHash("sha256").update(content).digest("hex");

/** The lines of CHANGELOG.md about a version, or about what is not released yet. */
function changesOf(version: string) {
  const sections = readFileSync("CHANGELOG.md", "utf8").split(/^## /m).slice(1);
  const section =
    sections.find((text) => text.split(/\s/, 1)[0] === version) ??
    sections.find((text) => text.startsWith("Unreleased\n"));
  if (section === undefined) {
    throw new Error(`CHANGELOG.md has no section "## ${version}". Add one, then try again.`);
  }
  return `${section.slice(section.indexOf("\n")).trim()}\n`;
}

/** Writes the lists of packages, by architecture. Returns their sums, as the Release file has them. */
function writeLists(out: string) {
  return ARCHITECTURES.flatMap((arch) => {
    const args = ["--multiversion", "--arch", arch, "pool"];
    const list = execFileSync("dpkg-scanpackages", args, {
      cwd: out,
      stdio: ["ignore", "pipe", "ignore"],
    });
    const folder = `${COMPONENT}/binary-${arch}`;
    mkdirSync(join(out, SUITE, folder), { recursive: true });
    const files = { Packages: list, "Packages.gz": gzipSync(list, { level: 9 }) };
    return Object.entries(files).map(([name, content]) => {
      writeFileSync(join(out, SUITE, folder, name), content);
      // While the folder is being copied, apt finds the lists of the release before under their sums.
      const sums = join(out, SUITE, folder, "by-hash/SHA256");
      mkdirSync(sums, { recursive: true });
      writeFileSync(join(sums, sha256(content)), content);
      return ` ${sha256(content)} ${content.length} ${folder}/${name}`;
    });
  });
}

/**
 * The description of the repository, which apt checks first. It has no Valid-Until: after a long
 * time without a release, "apt update" would fail on every Pi. apt still ignores a description that
 * is older than the one it has, and HTTPS keeps others from holding back a new one.
 */
function releaseFile(sums: readonly string[]) {
  return [
    "Origin: Watercooler",
    "Label: Watercooler",
    "Suite: stable",
    "Codename: stable",
    `Date: ${new Date().toUTCString()}`,
    `Architectures: ${ARCHITECTURES.join(" ")}`,
    `Components: ${COMPONENT}`,
    "Acquire-By-Hash: yes",
    "SHA256:",
    ...sums,
    "",
  ].join("\n");
}

/**
 * Runs `use` with a function that calls a program of apt, and the folder that apt downloads to. That
 * apt knows only this source and architecture. Throws if it does not accept the source.
 */
function withApt(source: string, arch: string, use: (apt: Apt, downloads: string) => void) {
  const dir = mkdtempSync(join(tmpdir(), "wc-apt-"));
  const options = [
    ...[`Dir::State=${dir}/state`, `Dir::State::status=${dir}/status`, `Dir::Cache=${dir}/cache`],
    ...[`Dir::Etc=${dir}/etc`, `Dir::Etc::sourcelist=${dir}/local.sources`],
    ...[`APT::Architecture=${arch}`, `APT::Architectures=${arch}`, "APT::Sandbox::User=root"],
  ].flatMap((option) => ["-o", option]);
  const apt: Apt = (program, ...args) =>
    execFileSync(program, [...options, ...args], { cwd: dir, encoding: "utf8", stdio: "pipe" });

  try {
    const folders = ["state/lists/partial", "cache/archives/partial", "etc/preferences.d"];
    for (const folder of folders) mkdirSync(join(dir, folder), { recursive: true });
    writeFileSync(join(dir, "status"), "");
    writeFileSync(join(dir, "local.sources"), source);
    apt("apt-get", "update", "--error-on=any");
    use(apt, dir);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

/** Lets apt check the signature and the lists, and fetch the newest package of each architecture. */
function checkWithApt(out: string, sources: string) {
  const source = sources.replace(/^URIs: .*/m, `URIs: ${pathToFileURL(out)}`);
  const debs = readdirSync(join(out, "pool")).join();
  for (const arch of ARCHITECTURES.filter((name) => debs.includes(`_${name}.deb`))) {
    withApt(source, arch, (apt) => apt("apt-get", "download", "watercooler"));
    console.log(`Checked that apt accepts the repository and the ${arch} package.`);
  }
}

/**
 * Fetches the last published versions into the pool. apt checks them against our signature, so the
 * web server can't get a package of its own signed. The first release finds nothing.
 */
function fetchPublished(pool: string, sources: string) {
  for (const arch of ARCHITECTURES) {
    try {
      withApt(sources, arch, (apt, downloads) => {
        // apt lists the newest first.
        const versions = [...apt("apt-cache", "madison", "watercooler").matchAll(/\| +(\S+) \|/g)];
        const wanted = versions.slice(0, OLDER_MAX).map(([, version]) => `watercooler=${version}`);
        for (const one of wanted) apt("apt-get", "download", one);
        copyPackages(downloads, pool);
      });
    } catch (error) {
      const reason = stderrOf(error) || "None have been published yet.";
      console.log(`No earlier ${arch} packages were downloaded. ${reason}`);
    }
  }
}

function copyPackages(from: string, pool: string) {
  const names = existsSync(from) ? readdirSync(from) : [];
  const debs = names.filter((name) => /^watercooler_.*\.deb$/.test(name));
  if (debs.length === 0) {
    throw new Error(`There are no packages in ${from}. To build them, run: npm run release`);
  }
  mkdirSync(pool, { recursive: true });
  for (const name of debs) copyFileSync(join(from, name), join(pool, name));
}

function publish({ out = "dist/release", packages = "dist/packages", ...options }: Options) {
  if (!existsSync(SOURCES)) {
    throw new Error(
      "Releases have not been set up yet. To learn how, run: npm run tool -- set-up-releases --help",
    );
  }
  const sources = readFileSync(SOURCES, "utf8");
  const changes = changesOf(JSON.parse(readFileSync("package.json", "utf8")).version);
  const pool = join(out, "pool");
  if (options["keep-published"]) fetchPublished(pool, sources);
  withGpg((gpg) => {
    importKey(gpg);
    copyPackages(packages, pool);
    writeFileSync(
      join(out, SUITE, "InRelease"),
      gpg(["--clearsign"], releaseFile(writeLists(out))),
    );
  });
  checkWithApt(out, sources);
  const script = readFileSync("deploy/install.sh", "utf8");
  writeFileSync(
    join(out, "install.sh"),
    script.replace(/^PUBLISHED=$/m, `PUBLISHED='${sources.trim()}'`),
  );
  writeFileSync(join(out, "CHANGES.md"), changes);
  const debs = readdirSync(pool).sort();
  const sums = debs.map((name) => `${sha256(readFileSync(join(pool, name)))}  ${name}\n`);
  writeFileSync(join(out, "SHA256SUMS"), sums.join(""));
  const [, url] = /^URIs: (.*)/m.exec(sources) ?? [];
  console.log(
    `\nThe release is ready. Publish the contents of ${out} at ${url}.\n` +
      "You can then install Watercooler on a Pi with this command:\n\n" +
      `    curl -fsSL ${url}/install.sh | sudo sh\n`,
  );
}

try {
  const text = { type: "string" } as const;
  const options = { out: text, packages: text, "keep-published": { type: "boolean" } } as const;
  const { values } = parseArgs({ options: { ...options, help: { type: "boolean", short: "h" } } });
  if (values.help) console.log(HELP);
  else publish(values);
} catch (error) {
  console.error(`The release could not be created. ${describeFailure(error)}`);
  process.exit(1);
}
