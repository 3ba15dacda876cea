import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { ROOT } from "../support/repository.ts";

/** Signing must work with these files alone, without node_modules. */
const FILES = ["deploy/release", "deploy/install.sh", "package.json", "CHANGELOG.md"];
/** The files in which set-up-releases fills in addresses. */
const WITH_ADDRESSES = ["README.md", "SECURITY.md", "docs/getting-started.md", "deploy/deb/files"];

/** The options that set-up-releases needs on its first run, besides the release address. */
export const FIRST_RUN = [
  ...["--maintainer", "Test <test@example.com>"],
  ...["--repository", "https://git.example/watercooler"],
];

/** Copies the files that the scripts of deploy/release need into a folder. */
export function copyReleaseFiles(folder: string): void {
  for (const path of [...FILES, ...WITH_ADDRESSES]) {
    cpSync(join(ROOT, path), join(folder, path), { recursive: true });
  }
}

/** An owner who publishes releases from a clone in a new folder, with a throwaway key. */
export class ReleaseOwner {
  readonly folder: string;

  constructor(folder: string) {
    this.folder = folder;
    copyReleaseFiles(folder);
  }

  /** Runs a script of deploy/release, and also returns failures. */
  attempt(script: "set-up" | "sign", ...args: readonly string[]) {
    const file = join(this.folder, `deploy/release/${script}.ts`);
    return spawnSync(process.execPath, [file, ...args], { env: this.env, encoding: "utf8" });
  }

  /** Signs into a new folder, as the workflow does. A web server of this process can answer. */
  async signInto(out: string): Promise<void> {
    const args = [join(this.folder, "deploy/release/sign.ts"), "--keep-published", "--out", out];
    await promisify(execFile)(process.execPath, args, { env: this.env });
  }

  private get env() {
    return { ...process.env, XDG_CONFIG_HOME: this.folder, RELEASE_KEY: "" };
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
