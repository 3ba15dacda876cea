// An ordinary user whose computer has Node.js, npm, Git and a shell, but no compiler. They can reach
// the npm registry while they install, but Watercooler itself only runs in a network namespace.

import assert from "node:assert/strict";
import { execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { TestContext } from "node:test";
import { promisify } from "node:util";
import { inRepository } from "../../support/repository.ts";
import { until } from "../../support/until.ts";

const AS_NOBODY = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"];
/** Git's own scripts need the last three. */
const PROGRAMS = ["sh", "git", "basename", "sed", "uname"];
/** npx builds a Git address again before it starts the program. */
const START_MS_MAX = 300_000;

const output = (program: string, ...args: string[]) =>
  execFileSync(program, args, { encoding: "utf8" }).trim();
const findProgram = (name: string) => fs.realpathSync(output("sh", "-c", `command -v ${name}`));

export class Newcomer {
  readonly home = fs.mkdtempSync(join(tmpdir(), "watercooler-newcomer-"));
  /** A Git repository whose only commit has our tracked files. */
  readonly repository = join(this.home, "repository");
  private readonly namespace = `watercooler-newcomer-${process.pid}`;

  constructor(context: TestContext) {
    context.after(() => {
      output("ip", "netns", "delete", this.namespace);
      fs.rmSync(this.home, { recursive: true });
    });
    output("ip", "netns", "add", this.namespace);
    output("ip", "-netns", this.namespace, "link", "set", "lo", "up");

    this.installPrograms();
    this.copyRepository();
    output("chown", "-hR", "nobody:", this.home);
  }

  private installPrograms(): void {
    const bin = join(this.home, "bin");
    // Node.js may be in a folder that only root can read.
    fs.cpSync(process.execPath, join(bin, "node"));
    fs.cpSync(dirname(dirname(findProgram("npm"))), join(this.home, "npm"), { recursive: true });
    for (const name of ["npm", "npx"]) fs.symlinkSync(`../npm/bin/${name}-cli.js`, join(bin, name));
    for (const name of PROGRAMS) fs.symlinkSync(findProgram(name), join(bin, name));

    const registry = output("npm", "config", "get", "registry");
    fs.writeFileSync(join(this.home, ".npmrc"), `registry=${registry}\nupdate-notifier=false\n`);
  }

  private copyRepository(): void {
    for (const path of output("git", "-C", inRepository("."), "ls-files").split("\n")) {
      fs.cpSync(inRepository(path), join(this.repository, path));
    }
    const git = ["-C", this.repository, "-c", "user.name=Test", "-c", "user.email=test@localhost"];
    for (const args of [["init"], ["add", "."], ["commit", "--message=Copy"]]) {
      execFileSync("git", [...git, ...args], { stdio: "ignore" });
    }
  }

  /** Returns the arguments that run a shell command as this user, in one of their folders. */
  private typing(command: string, folder: string): string[] {
    // The variables of "npm run" point to our own clone.
    const unset = Object.keys(process.env).filter((name) => /^npm_/i.test(name));
    const variables = [`HOME=${this.home}`, `PATH=${this.home}/bin`];
    const env = ["env", `--chdir=${folder}`, ...unset.map((name) => `--unset=${name}`)];
    return [...AS_NOBODY, ...env, ...variables, "sh", "-c", command];
  }

  private offline(command: string, folder: string): string[] {
    const typed = this.typing(`export npm_config_offline=true; ${command}`, folder);
    return ["ip", "netns", "exec", this.namespace, ...typed];
  }

  createFolder(name: string): string {
    const folder = join(this.home, name);
    fs.mkdirSync(folder);
    output("chown", "nobody:", folder);
    return folder;
  }

  /** Runs a command that may download packages, and returns its output. */
  install(command: string, folder = this.home): Promise<string> {
    return run(this.typing(command, folder));
  }

  /** Runs a command without a network, and returns its output. */
  run(command: string, folder: string): Promise<string> {
    return run(this.offline(command, folder));
  }

  /** Starts a command without a network, and returns its output once that matches `ready`. */
  async start(context: TestContext, command: string, folder: string, ready: RegExp) {
    const [program = "", ...args] = this.offline(`${command} 2>&1`, folder);
    const child = spawn(program, args, { detached: true });
    const ended = once(child, "close");
    context.after(async () => {
      // Ctrl-C goes to the whole process group.
      if (child.exitCode === null) process.kill(-Number(child.pid), "SIGINT");
      await ended;
    });

    let printed = "";
    child.stdout.on("data", (chunk) => {
      printed += chunk;
    });
    const isOver = () => ready.test(printed) || child.exitCode !== null;
    await until(`"${command}" is ready`, isOver, START_MS_MAX);
    assert.match(printed, ready);
    return printed;
  }

  /** Returns a page of the Watercooler that this user is running. */
  fetch(url: string): Promise<string> {
    return run(["ip", "netns", "exec", this.namespace, "curl", "--fail", "--silent", url]);
  }
}

async function run([program = "", ...args]: readonly string[]): Promise<string> {
  return (await promisify(execFile)(program, args, { maxBuffer: 2 ** 26 })).stdout;
}
