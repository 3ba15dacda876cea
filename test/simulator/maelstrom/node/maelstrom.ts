import { randomInt } from "node:crypto";
import { createInterface } from "node:readline";
import { parseArgs } from "node:util";
import { SeededRandom } from "#base/random";
import { Server } from "./server.ts";
import { SETTINGS } from "./settings.ts";
import { WORKLOADS } from "./workloads.ts";

// One node of the mesh for jepsen-io's Maelstrom. `npm run tool -- maelstrom` runs it without Java.

const names = Object.keys(WORKLOADS).join(", ");
const USAGE = `Usage: node maelstrom.js <workload> [--setting messages|latency]

Runs one node of the mesh on standard input and output, for jepsen-io's Maelstrom.
Workloads: ${names}

Example:
  maelstrom test -w broadcast --bin "$(command -v node)" --node-count 25 --time-limit 20 \\
    --rate 100 --latency 100 -- "$PWD"/maelstrom.js broadcast --setting latency
`;
const USAGE_CODE = 2;

function fail(reason: string): never {
  process.stderr.write(`maelstrom: ${reason}. See --help.\n`);
  process.exit(USAGE_CODE);
}

function options(): { readonly workload: string; readonly setting: string } {
  try {
    const { positionals, values } = parseArgs({
      allowPositionals: true,
      options: {
        setting: { type: "string", default: "messages" },
        help: { type: "boolean", short: "h", default: false },
      },
    });
    if (values.help) {
      process.stdout.write(USAGE);
      process.exit(0);
    }
    return { workload: positionals.join(" "), setting: values.setting };
  } catch (error) {
    return fail((error as Error).message.split(".")[0] ?? "");
  }
}

function pickOwn<T>(from: Readonly<Record<string, T>>, name: string): T | undefined {
  return Object.hasOwn(from, name) ? from[name] : undefined;
}

const given = options();
const workload = pickOwn(WORKLOADS, given.workload) ?? fail(`the workload must be one of ${names}`);
const setting =
  pickOwn(SETTINGS, given.setting) ??
  fail(`--setting must be one of ${Object.keys(SETTINGS).join(", ")}`);
const timing = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  after: (spanMs: number, run: () => void) => {
    const timer = setTimeout(run, spanMs);
    return () => clearTimeout(timer);
  },
};
// A random seed, because a run on a real network can't be repeated anyway.
const random = new SeededRandom(randomInt(2 ** 48 - 1));
const write = (line: string) => void process.stdout.write(`${line}\n`);
const server = new Server({ workload, setting, timing, random, write });
process.stdout.on("error", () => process.exit(0));
const lines = createInterface({ input: process.stdin });
lines.on("line", (line) => server.line(line));
lines.on("close", () => process.exit(0));
