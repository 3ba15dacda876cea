import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  copyFileSync,
  createReadStream,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { FIRST_RUN, ReleaseOwner } from "./release-owner.ts";

const TOOLS = ["gpg", "apt-get", "dpkg-deb", "dpkg-scanpackages"];
const missing = TOOLS.filter((tool) => spawnSync(tool, ["--version"]).error !== undefined);
const skip = missing.length === 0 ? false : `needs ${missing.join(", ")}`;

/** An empty package, because building a real one takes minutes. */
function addPackage(folder: string, name: string, version: string, arch: string): void {
  const stage = join(folder, "stage");
  mkdirSync(join(stage, "DEBIAN"), { recursive: true });
  const fields = [`Version: ${version}`, `Architecture: ${arch}`, "Maintainer: x <x@y.invalid>"];
  const control = [`Package: ${name}`, ...fields, "Description: x", ""].join("\n");
  writeFileSync(join(stage, "DEBIAN/control"), control);
  const file = join(folder, `${name}_${version}_${arch}.deb`);
  const made = spawnSync("dpkg-deb", ["--build", stage, file], { encoding: "utf8" });
  assert.equal(made.status, 0, made.stderr);
  rmSync(stage, { recursive: true });
}

function publish(owner: ReleaseOwner, version: string): string {
  const packages = join(owner.folder, "dist/packages");
  for (const arch of ["amd64", "arm64"]) addPackage(packages, "watercooler", version, arch);
  return owner.run("sign");
}

/**
 * Creates a fake Pi that runs the real apt, with all its files in this folder. Installations are
 * only recorded, not carried out.
 */
function aptPi(folder: string) {
  const etc = ["apt.conf.d", "preferences.d", "sources.list.d"].map((name) => `etc/apt/${name}`);
  for (const path of [...etc, "var/lib/apt/lists", "var/cache/apt/archives", "bin"]) {
    mkdirSync(join(folder, path), { recursive: true });
  }
  const settings = `Dir "${folder}"; Dir::State::status "/dev/null"; APT::Sandbox::User "root";
    APT::Architecture "arm64"; Acquire::Retries "0";`;
  writeFileSync(join(folder, "apt.conf"), settings);
  const answers = {
    dpkg: "arm64",
    id: "0",
    systemctl: "active",
    watercooler: "it runs",
    lslocks: "",
  };
  for (const [name, answer] of Object.entries(answers)) {
    writeFileSync(join(folder, "bin", name), `#!/bin/sh\necho ${answer}\n`, { mode: 0o755 });
  }
  const install = `for last; do :; done; touch "${folder}/installed-$(basename "$last")"`;
  const apt = `#!/bin/sh\n[ $1 = install ] || exec /usr/bin/apt-get "$@"\n${install}\n`;
  writeFileSync(join(folder, "bin/apt-get"), apt, { mode: 0o755 });
  const env = { PATH: `${folder}/bin:${process.env.PATH}`, APT_CONFIG: join(folder, "apt.conf") };
  return {
    source: join(folder, "etc/apt/sources.list.d/watercooler.sources"),
    pin: join(folder, "etc/apt/preferences.d/watercooler"),
    has: (version: string) =>
      existsSync(join(folder, `installed-watercooler_${version}_arm64.deb`)),
    // A strict umask has broken the installers of other projects.
    shell: (line: string) =>
      new Promise<{ ok: boolean; text: string }>((resolve) => {
        execFile("sh", ["-c", `umask 077; { ${line}; } 2>&1`], { env }, (error, text) =>
          resolve({ ok: error === null, text }),
        );
      }),
  };
}

test("a release is signed, published and installed on a Pi", { skip }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-release-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const owner = new ReleaseOwner(join(folder, "owner"));
  const other = new ReleaseOwner(join(folder, "other"));
  const pi = aptPi(join(folder, "pi"));
  const out = ({ folder }: ReleaseOwner, path: string) => join(folder, "dist/release", path);
  const install = (from: ReleaseOwner, options = "") =>
    pi.shell(`cat ${out(from, "install.sh")} | sh -s -- ${options}`);

  let served = owner;
  const server = createServer(({ url = "" }, response) => {
    const file = out(served, decodeURIComponent(url));
    if (existsSync(file)) createReadStream(file).pipe(response);
    else response.writeHead(404).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  await t.test("the release address must use HTTPS, unless HTTP is explicitly allowed", () => {
    assert.match(owner.attempt("sign").stderr, /not been set up.* set-up-releases --help\n$/);
    assert.match(owner.attempt("set-up", url).stderr, /doesn't use HTTPS.*--allow-http/);
    owner.run("set-up", "https://example.com/watercooler", ...FIRST_RUN);
    const { fingerprint } = owner;
    owner.run("set-up", url, "--allow-http");
    assert.equal(owner.fingerprint, fingerprint, "a new address keeps the key");
  });

  await t.test("an address without a release is not left in apt's sources", async () => {
    const { ok, text } = await pi.shell(`sh ${owner.folder}/deploy/install.sh`);
    assert.match(text, /^install\.sh: http:\S+ can't be reached, or has no release/m);
    assert.equal(ok || existsSync(pi.source), false);
  });

  await t.test("the installer in a clone uses the published package", async () => {
    assert.ok(publish(owner, "1").includes(`curl -fsSL ${url}/install.sh | sudo sh`));
    assert.notEqual(readFileSync(out(owner, "CHANGES.md"), "utf8"), "");
    const sums = spawnSync("sha256sum", ["-c", "../SHA256SUMS"], { cwd: out(owner, "pool") });
    assert.equal(sums.status, 0, String(sums.stderr));
    const { ok, text } = await pi.shell(`sh ${owner.folder}/deploy/install.sh`);
    assert.ok(ok && pi.has("1"), text);
    // A real package would have installed these files.
    copyFileSync(join(owner.folder, "deploy/watercooler.sources"), pi.source);
    copyFileSync("deploy/deb/root/usr/share/watercooler/apt-preferences", pi.pin);
  });

  await t.test("the published installer upgrades, and apt ignores foreign packages", async () => {
    addPackage(out(owner, "pool"), "sudo", "99", "arm64");
    publish(owner, "2");
    assert.equal(readdirSync(out(owner, "pool")).length, 5, "older packages stay");
    const { ok, text } = await install(owner);
    assert.ok(ok && pi.has("2"), text);
    const policy = await pi.shell("apt-get update && apt-cache policy sudo");
    assert.match(policy.text, /Candidate: \(none\).* 99 -1/s);
  });

  await t.test("a release in an empty folder keeps the published, signed packages", async () => {
    rmSync(join(owner.folder, "dist/packages"), { recursive: true });
    addPackage(join(owner.folder, "dist/packages"), "watercooler", "2.1", "arm64");
    writeFileSync(out(owner, "pool/watercooler_1_amd64.deb"), "changed on the web server");
    await owner.signInto(join(folder, "next"));
    const names = readdirSync(join(folder, "next/pool")).map((name) => name.slice(12, -4));
    assert.deepEqual(names.sort(), ["1_arm64", "2.1_arm64", "2_arm64"]);
  });

  await t.test("a repository with another key is refused, and so is its installer", async () => {
    const trusted = readFileSync(pi.source, "utf8");
    other.run("set-up", url, "--allow-http", ...FIRST_RUN);
    publish(other, "3");
    served = other;
    assert.match((await install(owner)).text, /has no release that is signed with this key/);
    const { ok, text } = await install(other);
    assert.match(text, new RegExp(`${owner.fingerprint}\n.*${other.fingerprint}\n.*--replace-key`));
    assert.equal(ok || pi.has("3"), false);
    assert.equal(readFileSync(pi.source, "utf8"), trusted);
  });

  await t.test("--replace-key shows both keys, and trusts the new one", async () => {
    const { ok, text } = await install(other, "--replace-key");
    assert.ok(ok && pi.has("3"), text);
    assert.match(text, new RegExp(`${owner.fingerprint}\n.*${other.fingerprint}\n`));
  });

  await t.test("an owner can't sign with another key, or create one by mistake", () => {
    const key = "watercooler/release-key.asc";
    writeFileSync(join(owner.folder, key), readFileSync(join(other.folder, key)));
    assert.match(owner.attempt("sign").stderr, new RegExp(`trust the key ${owner.fingerprint}`));
    rmSync(join(owner.folder, key));
    assert.match(owner.attempt("set-up", "https://example.com").stderr, /signing key is missing/);
  });
});
