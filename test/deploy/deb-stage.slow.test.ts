import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { gunzipSync } from "node:zlib";

const PROGRAM = "usr/lib/watercooler";
const MODULES = `${PROGRAM}/node_modules`;
const noMandoc = spawnSync("mandoc", { input: "" }).error !== undefined && "needs mandoc";

const runProgram = (file: string, ...args: readonly string[]) =>
  spawnSync(file, args, { encoding: "utf8" });

test("the Debian package is complete", async (t) => {
  const stage = mkdtempSync(join(tmpdir(), "watercooler-stage-"));
  t.after(() => rmSync(stage, { recursive: true, force: true }));
  execFileSync(process.execPath, ["deploy/deb/build.ts", "--stage", stage]);
  const inStage = (path: string) => join(stage, path);
  const unpacked = (path: string) => gunzipSync(readFileSync(inStage(path))).toString();
  const paths = readdirSync(stage, { recursive: true, encoding: "utf8" });
  const program = inStage(`${PROGRAM}/bin/watercooler.js`);

  await t.test("it contains the program, the systemd unit and their files", () => {
    const mode = (path: string) => (statSync(inStage(path)).mode & 0o777).toString(8);
    assert.equal(mode("usr/bin/watercooler"), "755");
    assert.equal(mode(`${PROGRAM}/turn-on-buses`), "755");
    assert.equal(mode("usr/share/watercooler/install.sh"), "755");
    assert.ok(!paths.includes("etc"), "a conffile can stop unattended-upgrades");
    for (const path of [
      "usr/lib/systemd/system/watercooler.service",
      "usr/lib/sysctl.d/60-watercooler.conf",
      "usr/lib/sysusers.d/watercooler.conf",
      "usr/lib/systemd/system/bluetooth.service.d/10-watercooler.conf",
      `${PROGRAM}/dist/dashboard/index.html`,
      `${PROGRAM}/dist/dashboard/manual/index.html`,
      `${PROGRAM}/dist/watercooler.schema.json`,
    ]) {
      assert.equal(mode(path), "644", path);
    }
    const { version } = JSON.parse(readFileSync("package.json", "utf8")) as { version: string };
    assert.equal(runProgram(process.execPath, program, "--version").stdout.trim(), version);
  });

  await t.test("its configuration is valid", () => {
    const config = inStage("usr/share/watercooler/watercooler.yaml");
    const { status, stderr } = runProgram(process.execPath, program, "doctor", "config", config);
    assert.equal(status, 0, stderr);

    // The commented-out examples must be valid too, because most users start from them.
    const text = readFileSync(config, "utf8").replace(/^#(?=[a-z ]+(?:$|[:-]))/gm, "");
    assert.match(text, /^node:\n {2}name: /m);
    const uncommented = inStage("bared.yaml");
    writeFileSync(uncommented, text);
    const checked = runProgram(process.execPath, program, "doctor", "config", uncommented);
    assert.equal(checked.status, 0, checked.stderr);
  });

  await t.test("its manual describes every command and every configuration key", () => {
    const commands = unpacked("usr/share/man/man1/watercooler.1.gz").replaceAll("\\-", "-");
    const { stdout } = runProgram(process.execPath, program, "--help");
    const [commandList = ""] = stdout.split("\nExample:");
    const names = [...commandList.matchAll(/^ {2}([a-z][\w-]*)/gm)].map(([, name]) => name);
    assert.ok(names.length > 20, stdout);
    for (const name of names.filter((command) => command !== "help")) {
      assert.match(commands, new RegExp(`^\\.SS "watercooler ${name}[ "]`, "m"), name);
    }

    const keys = unpacked("usr/share/man/man5/watercooler.yaml.5.gz");
    const schema = readFileSync(inStage(`${PROGRAM}/dist/watercooler.schema.json`), "utf8");
    const { properties } = JSON.parse(schema) as { properties: Record<string, object> };
    for (const key of Object.keys(properties))
      assert.match(keys, new RegExp(`^\\.SS "${key}"`, "m"));
  });

  await t.test("its man pages have no syntax errors", { skip: noMandoc }, () => {
    for (const page of ["man1/watercooler.1.gz", "man5/watercooler.yaml.5.gz"]) {
      const path = inStage(`usr/share/man/${page}`);
      const { status, stdout } = runProgram("mandoc", "-T", "lint", "-W", "error", path);
      assert.equal(status, 0, stdout);
    }
  });

  await t.test("its shell scripts have no syntax errors", () => {
    for (const name of ["preinst", "postinst", "prerm", "postrm", "watercooler.sh"]) {
      const { status, stderr } = runProgram("sh", "-n", `deploy/deb/files/${name}`);
      assert.equal(status, 0, stderr);
    }
    const completion = inStage("usr/share/bash-completion/completions/watercooler");
    assert.equal(runProgram("bash", "-n", completion).status, 0);
  });

  await t.test("it has only the npm packages that it needs, with their licenses", () => {
    const superfluous = paths.filter((path) => /\.(?:ts|map|c|cc|h|gyp|md)$/.test(path));
    assert.deepEqual(superfluous, []);
    for (const name of ["prebuild-install", "nan", "typescript", "@types"]) {
      assert.equal(existsSync(inStage(`${MODULES}/${name}`)), false, name);
    }

    const copyright = readFileSync(inStage("usr/share/doc/watercooler/copyright"), "utf8");
    const packages = paths.filter((path) => /node_modules\/(?:@[^/]+\/)?[^/@]+$/.test(path));
    assert.ok(packages.length > 10 && packages.length < 25, String(packages.length));
    for (const path of packages) {
      const name = path.slice(path.lastIndexOf("node_modules/") + "node_modules/".length);
      assert.ok(copyright.includes(`*/node_modules/${name}/*`), name);
    }

    // The MCP SDK contains copies of other packages, and names them in comments.
    const sdk = "node_modules/@modelcontextprotocol/server";
    const copies = runProgram(
      "grep",
      "-rhoP",
      "^//#region .*node_modules/\\K(@[^/]+/)?[^/]+",
      sdk,
    ).stdout;
    for (const name of new Set(copies.trim().split("\n"))) {
      assert.ok(copyright.includes(`*/${sdk}/node_modules/${name}/*`), name);
    }

    const named = new Set([...copyright.matchAll(/^License: (\S+)$/gm)].map(([, name]) => name));
    for (const name of named) assert.match(copyright, new RegExp(`^License: ${name}\\n `, "m"));

    // The bundle contains all packages without native code.
    const cwd = inStage(`${PROGRAM}/dist/app`);
    const parts = readdirSync(cwd).filter((name) => /-[A-Z\d]{8}\.js$/.test(name));
    assert.notDeepEqual(parts, []);
    const load = "for (const name of process.argv.slice(1)) await import(name);process.exit(0)";
    const script = ["--input-type=module", "-e", load, ...parts.map((name) => `./${name}`)];
    const loaded = spawnSync(process.execPath, script, { encoding: "utf8", cwd });
    assert.equal(loaded.status, 0, loaded.stderr);
  });
});
