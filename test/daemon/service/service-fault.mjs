// @ts-check
// Simulates faults in a node. Tests load it with NODE_OPTIONS=--import=..., so the node has no code
// for it. At SIGUSR2, it executes the command in the file $FAULT_FILE. It is plain JavaScript,
// because Node.js needs about 14 MB to remove types, and those tests measure the node's memory.
import { readFileSync } from "node:fs";
import { Server } from "node:http";

let isMute = false;
/** @type {unknown[]} */
const leaked = [];
const { emit } = Server.prototype;
Object.defineProperty(Server.prototype, "emit", {
  /** @param {unknown[]} event */
  value: function muted(...event) {
    return isMute && event[0] === "request" ? true : Reflect.apply(emit, this, event);
  },
});

process.on("SIGUSR2", () => {
  const [fault, amount] = readFileSync(process.env.FAULT_FILE ?? "", "utf8")
    .trim()
    .split(" ");
  if (fault === "mute") isMute = true;
  if (fault === "speak") isMute = false;
  if (fault === "block") {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(amount));
  }
  if (fault === "leak-buffers") leaked.push(Buffer.alloc(Number(amount) * 2 ** 20, 1));
  while (fault === "fill-heap") leaked.push(Array(100_000).fill(0.5));
});
