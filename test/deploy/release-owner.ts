import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));
/** Signing must work with these files alone, without node_modules. */
const FILES = ["deploy/release", "deploy/install.sh", "package.json", "CHANGELOG.md"];

/** An owner who publishes releases from a clone in a new folder, with a throwaway key. */
export class ReleaseOwner {
  constructor(readonly folder: string) {
    for (const path of FILES) cpSync(join(ROOT, path), join(folder, path), { recursive: true });
  }

  /** Runs a script of deploy/release, and also returns failures. */
  attempt(script: "set-up" | "sign", ...args: readonly string[]) {
    const env = { ...process.env, XDG_CONFIG_HOME: this.folder, RELEASE_KEY: "" };
    const file = join(this.folder, `deploy/release/${script}.mjs`);
    return spawnSync(process.execPath, [file, ...args], { env, encoding: "utf8" });
  }

  /** Runs a script of deploy/release. Returns its output, and throws if it fails. */
  run(script: "set-up" | "sign", ...args: readonly string[]): string {
    const { status, stdout, stderr } = this.attempt(script, ...args);
    assert.equal(status, 0, stderr);
    return stdout;
  }

  get fingerprint(): string {
    const sources = readFileSync(join(this.folder, "deploy/watercooler.sources"), "utf8");
    return /^# Fingerprint: (\w{40})$/m.exec(sources)?.[1] ?? assert.fail(sources);
  }
}
