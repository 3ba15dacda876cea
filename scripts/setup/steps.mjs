// Runs the long steps of the setup. Several can run at the same time, so each writes its output to
// a log, and the terminal only shows which steps are still working.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { resolve } from "node:path";

const LOG_FOLDER = "dist/logs";
const PROGRESS_MS = 5_000;
const SHOWN_LINES_MAX = 25;

/** The advice for the common causes of a failure, by what they leave in a step's output. */
const CAUSES = [
  [/ENOSPC|No space left on device/, "The disk is full. Free about 1 GB, and try again."],
  [
    /EACCES|EPERM|EROFS/,
    "You aren't allowed to write to a file that is named above. If you ran npm with sudo " +
      "before, make yourself the owner of this folder and of ~/.npm again.",
  ],
  [
    /SIGKILL|Killed signal|out of memory|The service was stopped/,
    "The computer probably ran out of memory. Close other programs, and try again.",
  ],
  [
    /are in sync/,
    'package-lock.json doesn\'t match package.json. Run "npm install", and try again.',
  ],
  [
    /SELF_SIGNED_CERT|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|CERT_(HAS_EXPIRED|NOT_YET_VALID)/,
    "The server's certificate wasn't accepted. Check this computer's clock. If your network " +
      "inspects HTTPS, set NODE_EXTRA_CA_CERTS to the file with its certificate.",
  ],
  [
    /^(npm|gyp) .*(ENOTFOUND|EAI_AGAIN|ECONN[A-Z]+|ETIMEDOUT|E(NET|HOST)UNREACH)/m,
    "A download failed. Check your network connection and npm's proxy settings, and try again.",
  ],
];

const activities = new Set();
const children = new Set();
let progressTimer;

const capitalise = (text) => text[0].toUpperCase() + text.slice(1);

function printProgress() {
  const list = new Intl.ListFormat("en-GB").format(activities);
  console.log(`  Still ${list} (${Math.round(process.uptime())} s) ...`);
}

/** Announces an activity, such as "installing packages", and repeats it until `promise` settles. */
export async function showProgress(activity, promise) {
  console.log(`${capitalise(activity)} ...`);
  if (activities.size === 0) progressTimer = setInterval(printProgress, PROGRESS_MS);
  activities.add(activity);

  try {
    return await promise;
  } finally {
    activities.delete(activity);
    if (activities.size === 0) clearInterval(progressTimer);
  }
}

/**
 * Ends all steps, and then this process. After a gentler signal, npm would finish its downloads and
 * delete them again, while the next setup already has the lock.
 */
function stop(signal) {
  for (const child of children) child.kill("SIGKILL");
  process.kill(process.pid, signal);
}
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, stop);

/**
 * Runs `command`, a program followed by its arguments, and logs its output in dist/logs/NAME.log.
 * Resolves with `{ succeeded, activity, log, output }`, and throws if the program can't be started.
 */
export async function runStep({ name, activity, command: [program, ...args], env, cwd }) {
  const log = resolve(LOG_FOLDER, `${name}.log`);
  mkdirSync(LOG_FOLDER, { recursive: true });

  const file = openSync(log, "w");
  const child = spawn(program, args, { stdio: ["ignore", file, file], env, cwd });
  closeSync(file);

  children.add(child);
  const [code, signal] = await showProgress(activity, once(child, "exit"));
  children.delete(child);

  const ending = signal === null ? "" : `\nThe process was ended by ${signal}.`;
  return { succeeded: code === 0, activity, log, output: readFileSync(log, "utf8") + ending };
}

/** Returns the advice for an error message, or undefined if its cause isn't a common one. */
export function adviceFor(message) {
  return CAUSES.find(([sign]) => sign.test(message))?.[1];
}

/** Describes a failed step with the end of its output, the path of its log, and what to do next. */
export function describeFailure({ activity, log, output }, advice = adviceFor(output)) {
  // npm follows some errors with its whole help text, which would push the cause out of view.
  const [messages] = output.split(/^npm \S+ Clean install a project/m);
  const lines = messages.split("\n").filter((line) => !/^(npm (http|warn) |$)/i.test(line));

  return [
    ...lines.slice(-SHOWN_LINES_MAX),
    "",
    `${capitalise(activity)} failed. The full output is in ${log}.`,
    advice ?? "Fix the error above, and try again.",
  ].join("\n");
}
