import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, fstatSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { TestContext } from "node:test";
import { fileURLToPath } from "node:url";
import { folder, PROGRAM } from "../../support/cli-harness.ts";
import { RUNTIME_ENV } from "../../support/service-unit.ts";
import { until } from "../../support/until.ts";

/**
 * Receives datagrams like systemd, and prints each as a line of JSON. Node.js has no sockets for
 * them.
 */
const RECEIVER = `
import json, socket, sys
receiver = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
receiver.bind(sys.argv[1])
print("null", flush=True)
while True:
    print(json.dumps(receiver.recv(65536).decode()), flush=True)
`;

/** A message from a node to systemd, with its time. */
export interface Heard {
  readonly atMs: number;
  readonly lines: readonly string[];
}

/** A real node that runs as under systemd: with a notification socket and without a terminal. */
export class ServedNode {
  readonly heard: Heard[] = [];
  readonly child: ChildProcess;
  readonly ended: Promise<number | null>;
  readonly config: string;
  private readonly faultFile: string;

  constructor(socket: string, config: string, faultFile: string, watchdogMs: number) {
    this.config = config;
    this.faultFile = faultFile;
    const fault = fileURLToPath(new URL("./service-fault.mjs", import.meta.url));
    const journal = openSync(this.logFile, "w");
    const { dev, ino } = fstatSync(journal);
    this.child = spawn(process.execPath, [PROGRAM, "up", "--config", config], {
      stdio: ["ignore", "ignore", journal],
      // Its own session, so that the terminal of the tests is not the node's.
      detached: true,
      env: {
        ...process.env,
        ...RUNTIME_ENV,
        JOURNAL_STREAM: `${dev}:${ino}`,
        NOTIFY_SOCKET: socket,
        WATCHDOG_USEC: String(watchdogMs * 1_000),
        FAULT_FILE: faultFile,
        NODE_OPTIONS: `${RUNTIME_ENV.NODE_OPTIONS} --import=${fault}`,
      },
    });
    closeSync(journal);
    this.ended = new Promise((resolve) => this.child.once("close", (code) => resolve(code)));
  }

  /** Its output to the journal. */
  get log(): string {
    return readFileSync(this.logFile, "utf8");
  }

  private get logFile(): string {
    return `${this.config}.log`;
  }

  /** Makes the node misbehave: "mute", "speak", "block MS", "leak-buffers MIB" or "fill-heap". */
  fault(what: string): void {
    writeFileSync(this.faultFile, what);
    this.child.kill("SIGUSR2");
  }

  count(line: string): number {
    return this.heard.filter(({ lines }) => lines.includes(line)).length;
  }

  /** The last STATUS= message. */
  get status(): string {
    const all = this.heard.flatMap(({ lines }) => lines);
    return all.findLast((line) => line.startsWith("STATUS=")) ?? "";
  }

  /** The URL of its API, from its messages to systemd. */
  get api(): string {
    const all = this.heard.flatMap(({ lines }) => lines);
    const serving = all.findLast((line) => line.startsWith("STATUS=Running at")) ?? "";
    return /http:\/\/[^/]+/.exec(serving)?.[0] ?? "";
  }

  /** Asks for a reload and waits until it is done. */
  async reload(): Promise<void> {
    const before = this.count("READY=1");
    this.child.kill("SIGHUP");
    await until(`the reload:\n${this.log}`, () => this.count("READY=1") > before);
  }
}

/** Starts a node with a configuration. Its messages are in `heard`. */
export async function serve(
  context: TestContext,
  config: object,
  watchdogMs: number,
): Promise<ServedNode> {
  const place = folder(context);
  const socket = join(place, "notify");
  const receiver = spawn("python3", ["-c", RECEIVER, socket], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const lines = createInterface({ input: receiver.stdout });
  let isBound = false;
  let node: ServedNode | undefined;
  lines.on("line", (line) => {
    const message = JSON.parse(line) as string | null;
    isBound = true;
    if (message !== null) node?.heard.push({ atMs: performance.now(), lines: message.split("\n") });
  });
  await until("the receiver is there", () => isBound);
  const path = join(place, "watercooler.yaml");
  writeFileSync(path, JSON.stringify({ data: join(place, "data"), ...config }));
  const made = new ServedNode(socket, path, join(place, "fault"), watchdogMs);
  node = made;
  context.after(async () => {
    made.child.kill("SIGKILL");
    await made.ended;
    receiver.kill("SIGKILL");
  });
  await until(`the node is ready:\n${made.log}`, () => {
    assert.equal(made.child.exitCode, null, made.log);
    return made.count("READY=1") > 0;
  });
  return made;
}
