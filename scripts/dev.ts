// "npm run dev": runs the demo office behind Vite's development server. Vite reloads the dashboard
// in the open browser, and this script rebuilds and restarts the demo when server code changes.
// Arguments are passed to the demo, as in "npm run dev -- --nodes 2".
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { createLogger, createServer, type Plugin } from "vite";
import type { DemoDocument } from "#demo/schemas";
import { liveManual } from "./manual/dev-server.ts";

const ROOT = fileURLToPath(new URL("..", import.meta.url));
const SOURCES = ["src", "firmware-bridge/src"].map((folder) => join(ROOT, folder));
const DASHBOARD = join(ROOT, "src/dashboard/");
/** The paths that a Pi answers. Vite serves everything else. */
const API_PATHS = "^/(v1/|mcp|metrics|openapi\\.json|manifest\\.json)";
/** Editors and git change several files at once, and one restart is enough for all of them. */
const DEBOUNCE_MS = 200;

/** The part of the output of "watercooler demo --json" that this script needs. */
interface RunningDemo extends Pick<DemoDocument, "administrator"> {
  readonly dashboard: string;
}

const stopping = new AbortController();
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => stopping.abort());

/** Starts a script with Node.js. The script is asked to stop when this process is. */
function startNode(args: readonly string[], stdout: "pipe" | "inherit") {
  const child = spawn(process.execPath, args, { cwd: ROOT, stdio: ["ignore", stdout, "inherit"] });
  const stop = () => child.kill("SIGINT");
  stopping.signal.addEventListener("abort", stop);

  const ended = once(child, "exit").then(() => {
    stopping.signal.removeEventListener("abort", stop);
    return child.exitCode;
  });
  return { output: child.stdout, stop, ended };
}

/** Starts the demo. `ready` resolves with its JSON document, or with undefined if it fails. */
function startDemo(moreArgs: readonly string[]) {
  const args = ["bin/watercooler.js", "demo", ...process.argv.slice(2), ...moreArgs, "--json"];
  const { output, stop, ended } = startNode(args, "pipe");
  assert.ok(output);

  const ready = new Promise<RunningDemo | undefined>((resolve) => {
    let text = "";
    const lines = createInterface({ input: output });
    lines.on("line", (line) => {
      text += line;
      if (line === "}") resolve(JSON.parse(text));
    });
    lines.on("close", () => resolve(undefined));
  });
  return { ready, stop, ended };
}

/** The built dashboard lists its files so that a browser can cache them. Here there are none. */
const emptyFileList: Plugin = {
  name: "empty-file-list",
  configureServer({ middlewares }) {
    middlewares.use("/files.json", (_, response) => response.end("[]"));
  },
};

/** While the demo restarts, Vite would print a stack trace for every request of the dashboard. */
function loggerWithoutProxyErrors() {
  const logger = createLogger("info", { allowClearScreen: false });
  const { error } = logger;
  logger.error = (message, options) => {
    if (!/proxy (socket )?error/.test(message)) error(message, options);
  };
  return logger;
}

async function startVite(target: string) {
  const vite = await createServer({
    configFile: join(DASHBOARD, "vite.config.ts"),
    plugins: [emptyFileList, liveManual],
    oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
    customLogger: loggerWithoutProxyErrors(),
    server: {
      // By default, Vite would let pages on other ports of localhost read the API.
      cors: false,
      // The proxy keeps the browser's Host and Origin headers. So the Pi sees a page and its API
      // at one address on this machine, and applies its usual checks.
      proxy: { [API_PATHS]: { target, ws: true } },
    },
  });
  return vite.listen();
}

function isServerCode(path: string) {
  const isSource = SOURCES.some((folder) => path.startsWith(folder));
  return isSource && !path.startsWith(DASHBOARD) && /\.(ts|json)$/.test(path);
}

if (process.argv.includes("--help")) {
  console.log("Runs the demo office with live reloading. It takes the options of the demo.\n");
  process.exit(await startNode(["bin/watercooler.js", "demo", "--help"], "inherit").ended);
}

console.log("Starting the demo office ...");
let demo = startDemo([]);
const office = await demo.ready;
if (office === undefined) process.exit((await demo.ended) ?? 1);

const vite = await startVite(office.dashboard);
const { name, password } = office.administrator;
const { port } = new URL(office.dashboard);
console.log(`
  Dashboard   ${vite.resolvedUrls?.local[0]}
  Sign in     as ${name}, with the password "${password}"

Changes in src/dashboard appear in the browser. Changes to server code restart the demo with fresh
data. Press Ctrl-C to stop.`);

async function restartDemo() {
  console.log("Server code changed. Restarting the demo ...");
  const exitCode = await startNode(["scripts/build.ts", "--server-only"], "inherit").ended;
  if (stopping.signal.aborted) return;
  if (exitCode !== 0) {
    console.error("The build failed, so the previous code is still running. Fix the error above.");
    return;
  }

  demo.stop();
  await demo.ended;
  if (stopping.signal.aborted) return;

  demo = startDemo(["--port", port]);
  const isRunning = (await demo.ready) !== undefined;
  if (isRunning) console.log("The demo is running again. If you were signed in, sign in again.");
  else if (!stopping.signal.aborted) console.error("The demo failed. Fix the error above.");
}

let restarts = Promise.resolve();
let isRestartQueued = false;
vite.watcher.add(SOURCES);
vite.watcher.on("all", (_, path) => {
  if (!isServerCode(path) || isRestartQueued) return;

  isRestartQueued = true;
  restarts = restarts.then(async () => {
    await sleep(DEBOUNCE_MS);
    isRestartQueued = false;
    if (!stopping.signal.aborted) await restartDemo();
  });
});

if (!stopping.signal.aborted) await once(stopping.signal, "abort");
await Promise.all([vite.close(), restarts]);
await demo.ended;
