import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { inRepository } from "./repository.ts";
import { WAIT_MS_MAX } from "./until.ts";

export const PROGRAM = inRepository("bin/watercooler.js");

/** Makes the program name its commands as on an installed Pi. */
export const PACKAGE_HINTS = { WATERCOOLER_HINTS: "package" };

export interface Ended {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** A process of the program. */
export class Cli {
  stdout = "";
  stderr = "";
  readonly child: ChildProcess;
  readonly ended: Promise<Ended>;

  /** `prefix` is a command that runs the program, for example in a network namespace. */
  constructor(
    args: readonly string[],
    env: Readonly<Record<string, string>> = {},
    cwd = "/",
    prefix: readonly string[] = [],
  ) {
    const clean = { PATH: process.env.PATH ?? "", HOME: "/dev/null", ...PACKAGE_HINTS, ...env };
    const [command = "", ...words] = [...prefix, process.execPath, PROGRAM, ...args];
    this.child = spawn(command, words, { env: clean, cwd });
    this.child.stdout?.on("data", (chunk) => {
      this.stdout += chunk;
    });
    this.child.stderr?.on("data", (chunk) => {
      this.stderr += chunk;
    });
    this.ended = new Promise((resolve) => {
      this.child.once("close", (code, signal) => {
        const { stdout, stderr } = this;
        resolve({ code, signal, stdout, stderr });
      });
    });
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  /** Ends it like Ctrl-C. Returns the result and how long it took. */
  async interrupt(): Promise<Ended & { readonly tookMs: number }> {
    const startMs = performance.now();
    this.child.kill("SIGINT");
    const ended = await this.ended;
    return { ...ended, tookMs: performance.now() - startMs };
  }
}

/** Starts the program, and kills it when the test ends. */
export function start(
  context: TestContext,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
  cwd = "/",
): Cli {
  const cli = new Cli(args, env, cwd);
  context.after(async () => {
    cli.child.kill("SIGKILL");
    await cli.ended;
  });
  return cli;
}

/** Runs the program. If it does not end, it is killed and has no exit code. */
export async function run(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
  cwd = "/",
): Promise<Ended> {
  const cli = new Cli(args, env, cwd);
  const kill = setTimeout(() => cli.child.kill("SIGKILL"), WAIT_MS_MAX);
  const ended = await cli.ended;
  clearTimeout(kill);
  return ended;
}

/** Checks that it failed with this exit code and a single line. */
export function assertFailed(ended: Ended, code: number, expected: RegExp): void {
  assert.equal(ended.code, code, `${ended.stdout}${ended.stderr}`);
  assert.match(ended.stderr, /^watercooler: [^\n]+\n$/);
  assert.match(ended.stderr, expected);
  assertNoTrace(ended);
  assert.equal(ended.stdout, "");
}

const NO_LIMITS = { room: null, floor: null, building: null, expires_at: null };

/** An administrator's answer to `/v1/access`. */
export const ACCESS = {
  office: "did:key:z1",
  time: "2026-11-21T08:00:00.000Z",
  has_administrator: true,
  visitors: "use",
  you: { kind: "administrator", role: "admin", id: "1", name: "Ana", ...NO_LIMITS },
};

/** The answer to `/v1/nodes/self/status`. */
export const SELF = {
  id: "did:key:z1",
  name: "lab",
  room: "lab",
  version: "1.0.0",
  started_at: "2026-11-21T08:00:00.000Z",
  uptime_s: 60,
  addresses: [],
  office_url: null,
  language: null,
  temperature_unit: "C",
  time_zone: "UTC",
};

/** Checks that there is no stack trace in the output. */
export function assertNoTrace({ stdout, stderr }: Pick<Ended, "stdout" | "stderr">): void {
  assert.doesNotMatch(stdout + stderr, /^\s+at |\.[jt]s:\d+|Node\.js v\d|node:internal|Error:/m);
}

/** A temporary folder, deleted when the test ends. */
export function folder(context: TestContext): string {
  const path = mkdtempSync(join(tmpdir(), "watercooler-cli-"));
  context.after(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

/** Writes a configuration; JSON is YAML too. */
export function writeConfig(path: string, config: object | string): string {
  writeFileSync(path, typeof config === "string" ? config : JSON.stringify(config));
  return path;
}

export interface FakeNode {
  readonly url: string;
  readonly asked: readonly string[];
  readonly server: Server;
}

type Handler = (request: IncomingMessage, response: ServerResponse) => void;
export type Answers = Readonly<Record<string, unknown>>;

/** A server that answers each path with a document, or lets a handler answer. */
export async function fakeNode(context: TestContext, answers: Answers): Promise<FakeNode> {
  const asked: string[] = [];
  const server = createServer((request, response) => {
    const path = request.url ?? "";
    asked.push(path);
    const answer = answers[path] ?? answers["*"];
    if (typeof answer === "function") return (answer as Handler)(request, response);
    response.writeHead(answer === undefined ? 404 : 200, { "content-type": "application/json" });
    response.end(JSON.stringify(answer ?? { title: "Not Found", detail: "there is nothing here" }));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  context.after(() => {
    server.closeAllConnections();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}`, asked, server };
}

/** Answers with an error document (RFC 9457). */
export function refusing(status: number, detail: string): Handler {
  return (_, response) => {
    response.writeHead(status, { "content-type": "application/problem+json" });
    response.end(JSON.stringify({ type: "about:blank", status, title: "No", detail }));
  };
}

/** The processes whose command line contains a text. */
export function processesWith(text: string): readonly number[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name) && Number(name) !== process.pid)
    .filter((pid) => {
      try {
        return readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(text);
      } catch {
        return false;
      }
    })
    .map(Number);
}
