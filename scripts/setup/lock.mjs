// Lets one setup at a time work in a clone. The lock is a listening socket, because the system
// closes it however the process ends, and because a waiting process notices that at once.
import { createHash } from "node:crypto";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { showProgress } from "./steps.mjs";

/**
 * The socket isn't in the clone, whose path may be too long for a socket or on a shared drive.
 * Linux has abstract sockets, which need no file at all.
 */
function addressOf(folder) {
  const name = `watercooler-setup-${createHash("sha256").update(folder).digest("hex")}`;

  // Some versions of Node.js pad an abstract name, so they only agree on one of the full length.
  return process.platform === "linux" ? `\0${name}`.padEnd(108, "-") : `/tmp/${name}`;
}

async function tryToListen(address) {
  const server = createServer((waiting) => waiting.on("error", () => {}).unref());

  try {
    await once(server.listen(address).unref(), "listening");
    return true;
  } catch (error) {
    if (error.code === "EADDRINUSE") return false;
    throw error;
  }
}

async function waitForHolder(address) {
  const socket = connect(address);

  try {
    await once(socket, "connect");
    await showProgress("waiting for another command to set up this folder", once(socket, "close"));
  } catch (error) {
    // A killed process leaves its socket file behind.
    if (error.code === "ECONNREFUSED" && address.startsWith("/")) rmSync(address, { force: true });
  }
}

/** Waits until no other setup is working in `folder`. The lock lasts until this process ends. */
export async function lockFolder(folder) {
  const address = addressOf(folder);
  while (!(await tryToListen(address))) await waitForHolder(address);
}
